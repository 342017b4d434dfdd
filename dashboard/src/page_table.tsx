// All pages, in the order of the menu. A row makes both the address and the menu's entry.

import {
  Archive,
  Ban,
  Bell,
  Cable,
  CircleUser,
  Clock,
  Database,
  History,
  LayoutDashboard,
  ListChecks,
  ListOrdered,
  ListTree,
  type LucideIcon,
  Network,
  Route as RouteIcon,
  Rss,
  Search,
  Send,
  Settings as SettingsIcon,
  ShieldCheck,
  Users as UsersIcon,
  Workflow,
  Wrench,
} from "lucide-react";
import { type ComponentType, lazy, type ReactNode } from "react";
import type { TextKey } from "./i18n";
import { Access } from "./pages/access";
import { Acl } from "./pages/acl/acl";
import { Alarms } from "./pages/alarms";
import { Backups } from "./pages/backups";
import { Banned } from "./pages/banned";
import { ClientDetail } from "./pages/client_detail";
import { Clients } from "./pages/clients";
import { RuleEditor } from "./pages/integration/rule_editor";
import { Rules } from "./pages/integration/rules";
import { SinkEditor } from "./pages/integration/sink_editor";
import { Sinks } from "./pages/integration/sinks";
import { Listeners } from "./pages/listeners";
import { Delayed, Retained } from "./pages/messages";
import { NodeDetail } from "./pages/node_detail";
import { Nodes } from "./pages/nodes";
import { Overview } from "./pages/overview";
import { Queues } from "./pages/queues/queues";
import { Settings } from "./pages/settings";
import { Streams } from "./pages/streams/streams";
import { Subscriptions } from "./pages/subscriptions";
import { Topics } from "./pages/topics";
import { Trace } from "./pages/trace";
import { TopicTreePage } from "./pages/tree/topic_tree";
import { Users } from "./pages/users";
import { useViewer } from "./session";

const Tools = lazy(() => import("./pages/tools"));

interface PageRow {
  to: string;
  text: TextKey;
  icon: LucideIcon;
  view: ComponentType<object>;
  /** The page shows secrets: a viewer does not have it. */
  secret?: boolean;
  /** The page of one item, at `<to>/<name>`. */
  detail?: (name: string) => ReactNode;
}

const pageGroups: { title?: TextKey; pages: PageRow[] }[] = [
  {
    pages: [
      { to: "/", text: "nav.overview", icon: LayoutDashboard, view: Overview },
      {
        to: "/nodes",
        text: "nav.nodes",
        icon: Network,
        view: Nodes,
        detail: (node) => <NodeDetail node={node} />,
      },
      { to: "/alarms", text: "nav.alarms", icon: Bell, view: Alarms },
    ],
  },
  {
    title: "nav.group.messages",
    pages: [
      {
        to: "/clients",
        text: "nav.clients",
        icon: UsersIcon,
        view: Clients,
        detail: (id) => <ClientDetail id={id} />,
      },
      { to: "/subscriptions", text: "nav.subscriptions", icon: Rss, view: Subscriptions },
      { to: "/tree", text: "nav.tree", icon: ListTree, view: TopicTreePage },
      { to: "/topics", text: "nav.topics", icon: RouteIcon, view: Topics },
      { to: "/queues", text: "nav.queues", icon: ListOrdered, view: Queues },
      { to: "/streams", text: "nav.streams", icon: History, view: Streams },
      { to: "/retained", text: "nav.retained", icon: Database, view: Retained },
      { to: "/delayed", text: "nav.delayed", icon: Clock, view: Delayed },
      { to: "/tools", text: "nav.tools", icon: Wrench, view: Tools },
    ],
  },
  {
    title: "nav.group.integration",
    pages: [
      {
        to: "/rules",
        text: "nav.rules",
        icon: Workflow,
        view: Rules,
        detail: (id) => <RuleEditor id={id} />,
      },
      { to: "/sinks", text: "nav.sinks", icon: Send, view: Sinks, detail: (id) => <SinkEditor id={id} /> },
    ],
  },
  {
    title: "nav.group.manage",
    pages: [
      { to: "/listeners", text: "nav.listeners", icon: Cable, view: Listeners },
      { to: "/access", text: "nav.access", icon: ShieldCheck, view: Access },
      { to: "/acl", text: "nav.acl", icon: ListChecks, view: Acl },
      { to: "/banned", text: "nav.banned", icon: Ban, view: Banned },
      { to: "/users", text: "nav.users", icon: CircleUser, view: Users },
      { to: "/settings", text: "nav.settings", icon: SettingsIcon, view: Settings },
      { to: "/backups", text: "nav.backups", icon: Archive, view: Backups, secret: true },
      { to: "/trace", text: "nav.trace", icon: Search, view: Trace },
    ],
  },
];

/** The pages of whoever is logged in. */
export function usePageGroups() {
  const viewer = useViewer();
  return pageGroups.map((group) => ({
    ...group,
    pages: group.pages.filter((page) => !(viewer && page.secret)),
  }));
}
