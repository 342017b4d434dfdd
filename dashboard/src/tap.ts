// Follows what is published in the cluster, through the management API and with the rights of the login.

import { useEffect, useEffectEvent, useState } from "react";
import { ApiError, get, path } from "./api";
import type { RetainedMessage, TapBatch, TapSample } from "./types";

const INTERVAL_MS = 1000;
const PAGE_ROWS = 10_000;
/** One for each tab, so that another page or filter replaces the tap instead of opening a second one. */
const TAP_ID = crypto.getRandomValues(new Uint32Array(2)).join("-");

/** `at` is missing for a message from the retained table. */
export type Message = Omit<TapSample, "at"> & { at?: number };

export interface TapStatus {
  /** Messages that are published from now on will be seen. */
  open: boolean;
  error?: unknown;
  /** The nodes that contribute nothing, by cause. */
  missing?: Record<"refused" | "unsupported" | "unanswered", string[]>;
  /** These two stay set, because what was missed does not come later. */
  sampled?: boolean;
  interrupted?: boolean;
}

function nextStatus(old: TapStatus, batches: TapBatch[], unanswered: string[]): TapStatus {
  const nodes = (state: string) => batches.filter((one) => one.state === state).map((one) => one.node);
  return {
    open: true,
    missing: { refused: nodes("refused"), unsupported: nodes("unsupported"), unanswered },
    sampled: old.sampled || (old.open && nodes("sampled").length > 0),
    interrupted: old.interrupted || (old.open && (!!old.error || nodes("opened").length > 0)),
  };
}

/** Calls `receive` about once a second, oldest message first. For another filter, mount the caller anew. */
export function useTap(
  filter: string,
  per: "topic" | "message",
  receive: (messages: Message[], seconds: number) => void,
): TapStatus {
  const [status, setStatus] = useState<TapStatus>({ open: false });
  const deliver = useEffectEvent(receive);
  useEffect(() => {
    let stopped = false;
    let previous: number | undefined;
    const read = async () => {
      if (stopped) return;
      const begun = performance.now();
      try {
        const { data, meta } = await get<TapBatch[]>(path("taps", TAP_ID), { topic: filter, per });
        if (stopped) return;
        const samples = data.flatMap((batch) => batch.samples).sort((a, b) => a.at - b.at);
        // The first response can only contain what an earlier page has left.
        if (previous !== undefined) deliver(samples, (begun - previous) / 1000);
        previous = begun;
        setStatus((old) => nextStatus(old, data, meta.unanswered ?? []));
      } catch (error) {
        setStatus((old) => ({ ...old, error }));
        const invalidRequest = error instanceof ApiError && error.status === 200;
        if (invalidRequest) return;
      }
      // A slow cluster is asked less often.
      const spent = performance.now() - begun;
      setTimeout(read, Math.max(INTERVAL_MS - spent, Math.min(spent, INTERVAL_MS)));
    };
    void read();
    return () => {
      stopped = true;
    };
  }, [filter, per]);
  return status;
}

interface RetainedStatus {
  state: "loading" | "complete" | "truncated";
  error?: unknown;
}

/** Loads up to `most` retained messages once the tap is open, so that no change falls between the two. */
export function useRetained(
  filter: string,
  { open }: TapStatus,
  most: number,
  receive: (messages: Message[]) => void,
): RetainedStatus {
  const [status, setStatus] = useState<RetainedStatus>({ state: "loading" });
  const deliver = useEffectEvent(receive);
  useEffect(() => {
    let stopped = !open;
    const load = async () => {
      const query = { topic: filter, preview: true, _limit: Math.min(most, PAGE_ROWS) };
      for (let page = 1, loaded = 0; !stopped; page += 1) {
        const { data, meta } = await get<RetainedMessage[]>("retained", { ...query, _page: page });
        if (stopped) return;
        deliver(data.map(({ publish_at, ...row }) => ({ ...row, count: 0, retain: true })));
        loaded += data.length;
        if (data.length === 0 || loaded >= (meta.count ?? 0)) return setStatus({ state: "complete" });
        if (loaded >= most) return setStatus({ state: "truncated" });
      }
    };
    load().catch((error) => setStatus({ state: "complete", error }));
    return () => {
      stopped = true;
    };
  }, [filter, open, most]);
  return status;
}
