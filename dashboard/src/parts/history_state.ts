// State that belongs to the browser's history entry, so that Back and Reload restore it.

import { useEffect, useState } from "react";

export function useHistoryState<Value>(key: string, initial: Value) {
  const [value, setValue] = useState<Value>(() => history.state?.[key] ?? initial);
  useEffect(() => {
    try {
      history.replaceState({ ...history.state, [key]: value }, "");
    } catch {
      // Safari limits the rate of replaceState(). The page works without the saved value.
    }
  }, [key, value]);
  return [value, setValue] as const;
}
