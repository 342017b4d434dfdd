// Which stream keeps a topic, its past messages, and the numbers in them.

import { useQuery } from "@tanstack/react-query";
import { type Answer, callV5, path } from "../../api";
import type { Reading } from "../../parts/value_chart";
import { numbersIn } from "../../payload";
import type { Stream, StreamMessage, StreamPage } from "../../types";

/** Only the newest messages of a range are kept. */
const KEPT = { messages: 10_000, payloadLength: 4096 };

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

export type PastMessage = StreamMessage & Reading;

interface Past {
  messages: PastMessage[];
  total: number;
  next: number;
  loading: boolean;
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
        seconds: one.ts / 1e6,
        numbers: numbersIn(one.payload_encoding === "plain" ? one.payload : ""),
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
