// What the pages of rules and sinks share.

import { Switch } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useLocation } from "wouter";
import { segment } from "../../address";
import { get, path, put } from "../../api";
import { useText } from "../../i18n";
import { ActButton, useAct } from "../../parts/basics";
import { useViewer } from "../../session";
import type { Resource } from "../../types";

/** Stands in an address for a rule or resource that does not exist yet. No ID has a control character. */
export const NEW = "\tnew";
/** The queries that a change to a rule or a resource makes stale. */
export const KEYS = [["rules"], ["resources"], ["sinks"]];

export function useResources() {
  return useQuery({ queryKey: ["resources"], queryFn: () => get<Resource[]>("resources") });
}

/** A list that is the same for as long as the node runs. */
export function useFixedList<Item>(target: string) {
  return useQuery({ queryKey: [target], queryFn: () => get<Item[]>(target), staleTime: Infinity });
}

/** What an editor starts from. It is not cached: saving an old copy would undo later changes. */
export function useStored<Item>(kind: "rules" | "resources", id: string) {
  return useQuery({
    queryKey: ["stored", kind, id],
    queryFn: () => get<Item>(path(kind, id)),
    enabled: id !== NEW,
    gcTime: 0,
    refetchOnReconnect: false,
  });
}

export function NewButton({ page, label }: { page: string; label: string }) {
  const [, navigate] = useLocation();
  return <ActButton onClick={() => navigate(`${page}/${segment(NEW)}`)}>{label}</ActButton>;
}

export function EnabledSwitch({
  kind,
  item,
}: {
  kind: "rules" | "resources";
  item: { id: string; enabled: boolean; configured: boolean };
}) {
  const t = useText();
  const viewer = useViewer();
  const { act } = useAct(KEYS);
  return (
    <Switch
      aria-label={`${t("users.enabled")} ${item.id}`}
      checked={item.enabled}
      disabled={viewer || item.configured}
      onChange={(event) => {
        const enabled = event.currentTarget.checked;
        void act(() => put(path(kind, item.id), { enabled }));
      }}
    />
  );
}
