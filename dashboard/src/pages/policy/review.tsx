// The clients and subscriptions that the access policy no longer allows, and the button that removes them.

import { useQuery } from "@tanstack/react-query";
import { callOwn } from "../../api";
import { useServerText, useText } from "../../i18n";
import { ConfirmButton, Note, useAct } from "../../parts/basics";
import type { AccessFindings } from "../../types";

const KEY = ["review"];

export function Review() {
  const t = useText();
  const serverText = useServerText();
  const { act } = useAct([KEY]);
  // A review visits every session, so it is not polled.
  const { data } = useQuery({
    queryKey: KEY,
    queryFn: () => callOwn<AccessFindings[]>("GET", "access/review"),
    refetchInterval: false,
    refetchOnWindowFocus: false,
  });
  const found = data?.filter((one) => one.clients + one.subscriptions > 0) ?? [];
  if (found.length === 0) return null;
  return (
    <Note tone="warn">
      {found.map(({ node, clients, subscriptions, examples }) => (
        <div key={node}>
          {t("policy.found", { node, clients, subscriptions })}
          <ul>
            {examples.slice(0, 5).map((line) => (
              <li key={line}>{serverText(line)}</li>
            ))}
          </ul>
        </div>
      ))}
      <ConfirmButton
        label={t("policy.revoke")}
        help={t("policy.revokeHelp")}
        onConfirm={() =>
          act(async () => {
            const failed = (await callOwn<AccessFindings[]>("POST", "access/revoke")).find(
              ({ error }) => error,
            );
            if (failed) throw new Error(`${failed.node}: ${failed.error}`);
          })
        }
      />
    </Note>
  );
}
