// What a statement selects from, and a sample input that matches it. The statement may be incomplete.

import type { RuleEvent } from "../../types";

/** Comments, quoted texts, and names with their path, so that `payload.from` is not a keyword. */
const TOKEN = /--.*|"[^"]*"?|'[^']*'?|[\w.$@]+/g;
export const PUBLISH_EVENT = "$events/message_publish";

function tokensAfterFrom(sql: string): string[] | undefined {
  const tokens = (sql.match(TOKEN) ?? []).filter((token) => !token.startsWith("--"));
  const from = tokens.findIndex((token) => /^from$/i.test(token));
  return from < 0 ? undefined : tokens.slice(from + 1);
}

const isWhere = (token: string) => /^where$/i.test(token);

export function endsInFrom(sql: string): boolean {
  return tokensAfterFrom(sql)?.some(isWhere) === false;
}

/** The topic filters and event names of FROM. */
export function sourcesOf(sql: string): string[] {
  const tokens = tokensAfterFrom(sql) ?? [];
  const end = tokens.findIndex(isWhere);
  return (end < 0 ? tokens : tokens.slice(0, end))
    .map((token) => token.replace(/^["']|["']$/g, ""))
    .filter(Boolean);
}

const isFilter = (source: string) => !/^\$(events|bridges)\//.test(source);

/** The API lists EMQ X 4's names, such as `$events/client_connected` for EMQX 5's `$events/client/connected`. */
function eventKey(name: string): string {
  if (name.startsWith("$bridges/")) return "$bridges";
  return name.replace("/auth/", "/client/").replace("/message/delivery_", "/delivery_").replaceAll("/", "_");
}

export function eventsOf(sources: string[], events: RuleEvent[]): RuleEvent[] {
  const keys = sources.map((source) => eventKey(isFilter(source) ? PUBLISH_EVENT : source));
  return keys.flatMap((key) => events.filter(({ event }) => eventKey(event) === key));
}

function matches(filter: string, topic: string): boolean {
  if (topic.startsWith("$") && !filter.startsWith("$")) return false;
  const wanted = filter.split("/");
  const levels = topic.split("/");
  const fits = wanted.at(-1) === "#" ? levels.length >= wanted.length - 1 : levels.length === wanted.length;
  return fits && wanted.every((level, index) => ["+", "#", levels[index]].includes(level));
}

/** The JSON text `input`, with another topic if no source matches its own. */
export function withMatchingTopic(input: string, sources: string[]): string {
  const filters = sources.filter(isFilter);
  try {
    const columns = JSON.parse(input);
    if (!filters[0] || filters.some((filter) => matches(filter, String(columns.topic)))) return input;
    return JSON.stringify({ ...columns, topic: filters[0].replace(/[+#]/g, "1") }, null, 2);
  } catch {
    // The live test reports malformed input.
    return input;
  }
}
