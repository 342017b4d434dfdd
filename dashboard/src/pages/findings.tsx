// The findings of `meshmq_ctl doctor`, and the support bundle.

import { Button } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { callOwn, download } from "../api";
import { useServerText, useText } from "../i18n";
import { ActButton, ErrorNote, Tag, useAct } from "../parts/basics";
import type { Finding } from "../types";

/** A check visits every connection of the cluster. */
const FRESH_MS = 60_000;
const TONES = { serious: "bad", warning: "warn", advice: "plain" } as const;

function FindingRow({ finding }: { finding: Finding }) {
  const t = useText();
  const serverText = useServerText();
  return (
    <div style={{ overflowWrap: "anywhere" }}>
      <Tag tone={TONES[finding.severity]}>{t(`findings.${finding.severity}`)}</Tag>{" "}
      {serverText(finding.message)}
      <div className="hint">
        {serverText(finding.remedy)} <span className="mono">({finding.nodes.join(", ")})</span>
      </div>
    </div>
  );
}

function BundleButton() {
  const t = useText();
  const { act, busy } = useAct([]);
  const save = () => download("../v5/meshmq/support_bundle", "meshmq-support.tar.gz", "POST");
  return (
    <ActButton size="xs" variant="default" loading={busy} onClick={() => void act(save, "")}>
      {t("findings.bundle")}
    </ActButton>
  );
}

export function useCheckup() {
  return useQuery({
    queryKey: ["findings"],
    queryFn: () => callOwn<{ findings: Finding[]; last_backup_age?: number }>("GET", "findings"),
    gcTime: 0,
    staleTime: 0,
    refetchInterval: FRESH_MS,
    refetchOnWindowFocus: true,
  });
}

/** Shows the serious findings, and the others on request. */
export function Findings() {
  const t = useText();
  const [expanded, setExpanded] = useState(false);
  const { data, error } = useCheckup();
  const all = data?.findings ?? [];
  const serious = all.filter(({ severity }) => severity === "serious");
  return (
    <section className="card stack" aria-label={t("findings.title")}>
      <div className="row" style={{ flexWrap: "wrap" }}>
        <h2 className="card-title">{t("findings.title")}</h2>
        {data && !error && serious.length === 0 && <Tag tone="good">{t("findings.none")}</Tag>}
        <span style={{ flex: 1 }} />
        {all.length > serious.length && (
          <Button size="xs" variant="default" aria-expanded={expanded} onClick={() => setExpanded(!expanded)}>
            {t("findings.others", { count: all.length - serious.length })}
          </Button>
        )}
        <BundleButton />
      </div>
      {error && <ErrorNote error={error} />}
      {(expanded ? all : serious).map((finding) => (
        <FindingRow key={`${finding.id} ${finding.message} ${finding.nodes}`} finding={finding} />
      ))}
    </section>
  );
}
