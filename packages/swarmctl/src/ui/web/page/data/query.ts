import { useEffect, useRef, useState, useSyncExternalStore } from "react";
import {
  type QueryName,
  type QueryRequest,
  type QueryResult,
  queryTable,
} from "../../../../view-model/queries.ts";
import type { Failure } from "../../../../view-model/session.ts";
import { useLive, useMirror } from "./live.ts";

/** Both are absent while loading. After a failed refresh, `value` is the last good result. */
export interface Answer<Value> {
  readonly value?: Value | undefined;
  readonly failure?: Failure;
}

/** Groups the changes of a version, so that a burst of them repeats a query only once. */
const versionDelayMs = 500;

function subscribeToVisibility(listener: () => void): () => void {
  document.addEventListener("visibilitychange", listener);
  return () => document.removeEventListener("visibilitychange", listener);
}

/**
 * Repeats a query while the tab is visible and connected. Without a request, it asks nothing.
 * A change of `version` repeats it early, and the last answer stays until the next one arrives.
 */
export function useQuery<Name extends QueryName>(
  name: Name,
  request: QueryRequest<Name> | undefined,
  delayMs: number = queryTable[name].refreshMs,
  version = "",
): Answer<QueryResult<Name>> {
  const { session } = useLive();
  const isLive = useMirror(({ connection }) => connection.state === "live");
  const isVisible = useSyncExternalStore(subscribeToVisibility, () => !document.hidden);
  const json = request && JSON.stringify(request);
  const [answer, setAnswer] = useState<Answer<QueryResult<Name>> & { readonly json?: string }>({});
  const hurry = useRef<() => void>(undefined);
  // biome-ignore lint/correctness/useExhaustiveDependencies: each version asks again.
  useEffect(() => hurry.current?.(), [version]);
  useEffect(() => {
    if (json === undefined || !isLive || !isVisible) return;
    let isCanceled = false;
    let timer: number | undefined;
    let isOutdated = false;
    const schedule = (ms: number): void => {
      clearTimeout(timer);
      timer = window.setTimeout(() => void ask(), isOutdated ? versionDelayMs : ms);
    };
    hurry.current = () => {
      if (isOutdated) return;
      isOutdated = true;
      // Without a timer, a request is in flight, and its answer schedules the next one.
      if (timer !== undefined) schedule(delayMs);
    };
    const ask = async (): Promise<void> => {
      timer = undefined;
      isOutdated = false;
      const outcome = await session.query(name, JSON.parse(json));
      if (isCanceled) return;
      setAnswer((last) =>
        outcome.ok
          ? { json, value: outcome.value }
          : { json, value: last.json === json ? last.value : undefined, failure: outcome.failure },
      );
      schedule(outcome.ok ? delayMs : Math.min(delayMs, queryTable.usage.refreshMs));
    };
    void ask();
    return () => {
      isCanceled = true;
      hurry.current = undefined;
      clearTimeout(timer);
    };
  }, [session, name, json, delayMs, isLive, isVisible]);
  return answer.json === json ? answer : {};
}
