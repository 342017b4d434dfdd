// Which stream keeps a topic, its past messages, and the numbers in them.

import { useQuery } from "@tanstack/react-query";
import { type Answer, callV5, path } from "../../api";
import type { Stream, StreamMessage, StreamPage } from "../../types";

/** Only the newest messages of a range are kept. */
const KEPT = { messages: 10_000, payloadLength: 4096 };
const FIELDS = { count: 50, depth: 4 };

export function useStreams() {
  return useQuery({
    queryKey: ["streams"],
    queryFn: async () => (await callV5<Answer<Stream[]>>("GET", "streams", { query: { limit: 1000 } })).data,
    refetchInterval: 5000,
  });
}

/** Whether `outer` matches every topic that `inner` does. */
export function covers(outer: string, inner: string): boolean {
  const levels = inner.split("/");
  for (const wanted of outer.split("/")) {
    if (wanted === "#") return true;
    const level = levels.shift();
    if (level === undefined || level === "#" || (wanted !== "+" && wanted !== level)) return false;
  }
  return levels.length === 0;
}

export function unusedName(filter: string, streams: Stream[]): string {
  const base = filter.match(/\w+/g)?.join("-").slice(0, 100) ?? "history";
  let name = base;
  for (let n = 2; streams.some((one) => one.name === name); n++) name = `${base}-${n}`;
  return name;
}

export interface PastMessage extends StreamMessage {
  /** The payload's numbers, by the path of their JSON field; the empty path is the whole payload. */
  numbers: Map<string, number>;
}

interface Past {
  messages: PastMessage[];
  total: number;
  next: number;
  loading: boolean;
}

function numbersIn({ payload, payload_encoding }: StreamMessage): Map<string, number> {
  const numbers = new Map<string, number>();
  const visit = (value: unknown, keys: string[]) => {
    if (numbers.size >= FIELDS.count || keys.length > FIELDS.depth) return;
    if (typeof value === "number" && Number.isFinite(value)) numbers.set(keys.join("."), value);
    if (typeof value !== "object" || value === null) return;
    for (const [key, member] of Object.entries(value)) visit(member, [...keys, key]);
  };
  try {
    if (payload_encoding === "plain") visit(JSON.parse(payload), []);
  } catch {
    // Other text has no numbers to chart.
  }
  return numbers;
}

function shortened(payload: string): string {
  if (payload.length <= KEPT.payloadLength) return payload;
  // A mere slice would keep the whole string alive.
  return [...payload.slice(0, KEPT.payloadLength), "…"].join("");
}

/** Reads the range page by page, and then follows its end. */
export function usePast(stream: string, topic: string, since: string) {
  return useQuery<Past>({
    queryKey: ["past", stream, topic, since],
    gcTime: 0,
    structuralSharing: false,
    refetchInterval: ({ state }) => (state.data?.loading && !state.error ? 50 : 2000),
    queryFn: async ({ client, queryKey }) => {
      const known = client.getQueryData<Past>(queryKey);
      const query = { topic, since: known?.next ?? since, limit: 5000 };
      const page = await callV5<StreamPage>("GET", path("stream", stream, "messages"), { query });
      const added = page.data.map((one) => ({
        ...one,
        payload: shortened(one.payload),
        numbers: numbersIn(one),
      }));
      return {
        messages: [...(known?.messages ?? []), ...added].slice(-KEPT.messages),
        total: (known?.total ?? 0) + added.length,
        next: page.next,
        loading: page.hasnext,
      };
    },
  });
}
