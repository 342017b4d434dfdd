// The overview's warning about anonymous access, under the same conditions as that of `meshmq_ctl status`.

import { useQuery } from "@tanstack/react-query";
import { Link } from "wouter";
import { get } from "../api";
import { useText } from "../i18n";
import { Note } from "../parts/basics";
import type { AccessChain, AccessZone, ConfigRow } from "../types";

const LISTENER = /^listener\.(tcp|ssl|ws|wss)\.[^.]+$/;
const LOOPBACK = /^(127\.[\d.]+|\[?::1\]?|localhost):\d+$/;

function openListeners(rows: ConfigRow[], zones: AccessZone[]): string[] {
  const values = new Map(rows.map(({ key, value }) => [key, value]));
  const isOpen = ({ key, value }: ConfigRow) => {
    const option = (name: string) => values.get(`${key}.${name}`) ?? "";
    const authenticatedByTls = option("certfile")
      ? /^(true|on)$/.test(option("fail_if_no_peer_cert"))
      : option("psk_file") !== "";
    const zone = zones.find(({ name }) => name === (option("zone") || "external"));
    return /\d$/.test(value) && !LOOPBACK.test(value) && !authenticatedByTls && zone?.allow_anonymous;
  };
  return rows.filter((row) => LISTENER.test(row.key) && isOpen(row)).map(({ key }) => key);
}

/** `node` is the one that serves the dashboard. */
export function OpenAccess({ node }: { node: string }) {
  const t = useText();
  const { data: listeners } = useQuery({
    queryKey: ["configs", "open listeners", node],
    queryFn: async () => {
      const [settings, chains] = await Promise.all([
        get<ConfigRow[]>("configs", { _prefix: "listener." }),
        get<AccessChain[]>("access/chain"),
      ]);
      return openListeners(settings.data, chains.data.find((chain) => chain.node === node)?.zones ?? []);
    },
    gcTime: 0,
    staleTime: 0,
    refetchOnWindowFocus: true,
  });
  if (!listeners?.length) return null;
  return (
    <Note tone="warn">
      {t("overview.anonymous", { listeners: listeners.join(", ") })}{" "}
      <Link to="/settings" style={{ color: "inherit" }}>
        {t("overview.anonymousRemedy")}
      </Link>
    </Note>
  );
}
