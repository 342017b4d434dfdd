// Whom an edit would cut off, and what the preview could not check.

import { callOwn } from "../../api";
import { useErrorText, useServerText, useText } from "../../i18n";
import { Note } from "../../parts/basics";
import type { AccessFindings } from "../../types";

export interface AccessPreview {
  nodes: AccessFindings[];
  /** Why the request failed. */
  failure?: unknown;
}

export const requestPreview = (command: string[]): Promise<AccessPreview> =>
  callOwn<AccessFindings[]>("POST", "access/preview", { command }).then(
    (nodes) => ({ nodes }),
    (failure) => ({ nodes: [], failure }),
  );

export const isIncomplete = ({ nodes }: AccessPreview) =>
  nodes.length === 0 || nodes.some(({ error, unchecked }) => error || unchecked > 0);

export const needsConsent = (preview: AccessPreview) =>
  isIncomplete(preview) || preview.nodes.some(({ clients, subscriptions }) => clients + subscriptions > 0);

export function Preview({ preview }: { preview: AccessPreview }) {
  const t = useText();
  const serverText = useServerText();
  const errorText = useErrorText();
  return (
    <Note tone="warn">
      {isIncomplete(preview) && <strong>{t("policy.incomplete")}</strong>}
      {preview.failure !== undefined && <div>{errorText(preview.failure)}</div>}
      {preview.nodes.map(({ node, clients, subscriptions, unchecked, examples, error }) => (
        <div key={node}>
          {error
            ? `${node}: ${serverText(error)}`
            : t("policy.preview", { node, clients, subscriptions, unchecked })}
          <ul className="problems">
            {examples.slice(0, 5).map((line) => (
              <li key={line}>{serverText(line)}</li>
            ))}
          </ul>
        </div>
      ))}
    </Note>
  );
}
