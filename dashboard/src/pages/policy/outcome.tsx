// Saves or tests settings, and keeps errors and warnings next to the form.

import { useState } from "react";
import { callOwn } from "../../api";
import { useErrorText, useServerText } from "../../i18n";
import { Note, type Tone, useAct } from "../../parts/basics";
import type { ConfigChange } from "../../types";
import { POLICY_KEYS, type Values } from "./groups";

export function useOutcome() {
  const errorText = useErrorText();
  const serverText = useServerText();
  const { attempt, busy } = useAct(POLICY_KEYS);
  const [[tone, lines], show] = useState<[Tone, string[]]>(["plain", []]);
  const run = (work: () => Promise<void>, success?: string) => {
    show(["plain", []]);
    return attempt(work, success).catch((error) => show(["bad", [errorText(error)]]));
  };
  /** `done` is called unless there is something to read. */
  const save = (request: () => Promise<ConfigChange[]>, done?: () => void) =>
    run(async () => {
      const warnings = (await request()).flatMap(({ message }) => message.split("warning: ").slice(1));
      show(["warn", [...new Set(warnings)]]);
      if (warnings.length === 0) done?.();
    });
  const test = (body: { group: string; changes: Values }) =>
    run(async () => show(["good", [await callOwn<string>("POST", "configs/test", body)]]), "");
  const notes = lines.map((line) => (
    <Note key={line} tone={tone}>
      {serverText(line)}
    </Note>
  ));
  return { notes, busy, save, test };
}
