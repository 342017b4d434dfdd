// The editor of a rule's statement. It is loaded on demand, because CodeMirror is large.

import {
  acceptCompletion,
  autocompletion,
  type Completion,
  type CompletionContext,
  type CompletionResult,
} from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { SQLDialect } from "@codemirror/lang-sql";
import { bracketMatching, syntaxHighlighting, syntaxTree } from "@codemirror/language";
import { EditorState } from "@codemirror/state";
import { EditorView, keymap, lineNumbers } from "@codemirror/view";
import { classHighlighter } from "@lezer/highlight";
import { useEffect, useRef } from "react";
import type { RuleEvent } from "../../types";
import "./sql_editor.css";
import functions from "./sql_functions.json";
import { endsInFrom, eventsOf, PUBLISH_EVENT, sourcesOf } from "./sql_sources";

const KEYWORDS = "SELECT FOREACH DO INCASE FROM WHERE AS CASE WHEN THEN ELSE END AND OR NOT IN DIV";
const dialect = SQLDialect.define({ keywords: KEYWORDS.toLowerCase() });
const words: Completion[] = [
  ...KEYWORDS.split(" ").map((label) => ({ label, boost: 1 })),
  ...Object.entries(functions).map(([label, parameters]) => ({
    label,
    detail: `(${parameters})`,
    apply: parameters === "" ? `${label}()` : `${label}(`,
  })),
];

function completeEvent(context: CompletionContext, events: RuleEvent[]): CompletionResult | null {
  const typed = context.matchBefore(/"\$[\w/]*/);
  if (!typed || !endsInFrom(context.state.sliceDoc(0, context.pos))) return null;
  const quote = /^\S*"/.test(context.state.sliceDoc(context.pos)) ? "" : '"';
  const names = events
    .map(({ event }) => event)
    .filter((name) => name.startsWith("$events/") && name !== PUBLISH_EVENT);
  return { from: typed.from + 1, options: names.map((label) => ({ label, apply: label + quote })) };
}

function complete(context: CompletionContext, events: RuleEvent[]): CompletionResult | null {
  const { name } = syntaxTree(context.state).resolveInner(context.pos, -1);
  if (name === "QuotedIdentifier") return completeEvent(context, events);
  const typed = context.matchBefore(/[\w.]+/);
  // Aliases and the members of a payload are the user's own names.
  const own = context.matchBefore(/\bas\s+\w*/i) || /^\d|\./.test(typed?.text ?? "");
  if (name === "String" || name === "LineComment" || own || (!typed && !context.explicit)) return null;
  const sources = sourcesOf(context.state.doc.toString());
  const columns = new Set(
    eventsOf(sources.length > 0 ? sources : ["#"], events).flatMap((one) => one.columns),
  );
  const options = [...[...columns].map((label) => ({ label, boost: 2 })), ...words];
  return { from: typed?.from ?? context.pos, options, validFor: /^\w*$/ };
}

interface Props {
  /** Read when the editor is created; from then on the editor owns the text. */
  value: string;
  events: RuleEvent[];
  readOnly: boolean;
  onChange: (sql: string) => void;
}

export default function SqlEditor(props: Props) {
  const holder = useRef<HTMLDivElement>(null);
  const latest = useRef(props);
  latest.current = props;
  const { readOnly } = props;
  useEffect(() => {
    if (!holder.current) return;
    const view = new EditorView({
      parent: holder.current,
      doc: latest.current.value,
      extensions: [
        dialect,
        syntaxHighlighting(classHighlighter),
        lineNumbers(),
        bracketMatching(),
        history(),
        readOnly
          ? []
          : autocompletion({ icons: false, override: [(at) => complete(at, latest.current.events)] }),
        keymap.of([{ key: "Tab", run: acceptCompletion }, ...defaultKeymap, ...historyKeymap]),
        EditorState.readOnly.of(readOnly),
        EditorView.lineWrapping,
        EditorView.contentAttributes.of({ "aria-label": "SQL" }),
        EditorView.updateListener.of(({ docChanged, state }) => {
          if (docChanged) latest.current.onChange(state.doc.toString());
        }),
      ],
    });
    return () => view.destroy();
  }, [readOnly]);
  return <div ref={holder} className="sql-editor" />;
}
