// Asks before the user leaves an editor that has unsaved changes.

import { useLayoutEffect, useState } from "react";
import { useText } from "../i18n";

/** Set while the page's editor has unsaved changes. */
let question: string | null = null;

// Registered on import, so that it runs before the router's listener. A hashchange cannot be cancelled, only undone.
addEventListener("hashchange", ({ oldURL, newURL }) => {
  if (question !== null && oldURL !== newURL && !confirm(question)) history.pushState(null, "", oldURL);
});
addEventListener("beforeunload", (event) => {
  if (question !== null) event.preventDefault();
});

function allowLeaving(): void {
  question = null;
}

/** Guards the page while `draft` differs from its first value. Call the result after saving. */
export function useLeaveGuard(draft: unknown): () => void {
  const t = useText();
  const current = JSON.stringify(draft);
  const [initial] = useState(current);
  useLayoutEffect(() => {
    if (current !== initial) question = t("common.discardChanges");
    return allowLeaving;
  }, [current, initial, t]);
  return allowLeaving;
}
