import { useEffect, useState, useSyncExternalStore } from "react";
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

function subscribeToVisibility(listener: () => void): () => void {
  document.addEventListener("visibilitychange", listener);
  return () => document.removeEventListener("visibilitychange", listener);
}

/** Repeats a query while the tab is visible and connected. Without a request, it asks nothing. */
export function useQuery<Name extends QueryName>(
  name: Name,
  request: QueryRequest<Name> | undefined,
  delayMs: number = queryTable[name].refreshMs,
): Answer<QueryResult<Name>> {
  const { session } = useLive();
  const isLive = useMirror(({ connection }) => connection.state === "live");
  const isVisible = useSyncExternalStore(subscribeToVisibility, () => !document.hidden);
  const json = request && JSON.stringify(request);
  const [answer, setAnswer] = useState<Answer<QueryResult<Name>> & { readonly json?: string }>({});
  useEffect(() => {
    if (json === undefined || !isLive || !isVisible) return;
    let isCanceled = false;
    let timer: number | undefined;
    const ask = async (): Promise<void> => {
      const outcome = await session.query(name, JSON.parse(json));
      if (isCanceled) return;
      setAnswer((last) =>
        outcome.ok
          ? { json, value: outcome.value }
          : { json, value: last.json === json ? last.value : undefined, failure: outcome.failure },
      );
      timer = window.setTimeout(
        () => void ask(),
        outcome.ok ? delayMs : Math.min(delayMs, queryTable.usage.refreshMs),
      );
    };
    void ask();
    return () => {
      isCanceled = true;
      clearTimeout(timer);
    };
  }, [session, name, json, delayMs, isLive, isVisible]);
  return answer.json === json ? answer : {};
}
