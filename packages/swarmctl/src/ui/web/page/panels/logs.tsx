import { useVirtualizer } from "@tanstack/react-virtual";
import Anser from "anser";
import { memo, useEffect, useLayoutEffect, useMemo, useRef, useState } from "react";
import { chooseTail, logLinesMax } from "../../../model/log-limits.ts";
import type { LogRequest, Outcome } from "../../../model/session.ts";
import { FailureNotice } from "../components/answer.tsx";
import { Card, Search } from "../components/layout.tsx";
import { Empty } from "../components/states.tsx";
import { formatDate, plural } from "../components/text.tsx";
import { useLive, useMirror } from "../data/live.ts";
import { LogBuffer, type NumberedLine } from "../data/log-buffer.ts";
import { filterRows } from "../data/order.ts";
import { useParameter } from "../location.ts";

const lineHeightPx = 20;
const clock = new Intl.DateTimeFormat(undefined, { timeStyle: "medium", hourCycle: "h23" });

type LogSource = Omit<LogRequest, "tail">;

export const Logs = memo(function Logs(source: LogSource) {
  const { lines, end, reconnect } = useLog(source);
  const [filter, setFilter] = useParameter("q");
  // A paused view keeps its own lines, so that they do not move while the buffer drops old ones.
  const [paused, setPaused] = useState<readonly NumberedLine[]>();
  const all = paused ?? lines;
  const shown = useMemo(
    () => filterRows(all, filter, ({ task, text }) => `${task} ${text}`),
    [all, filter],
  );
  const tools = (
    <>
      <Search label="Filter lines" value={filter} onChange={setFilter} />
      <button
        type="button"
        className="button"
        aria-pressed={!paused}
        onClick={() => setPaused(paused ? undefined : lines)}
      >
        Follow
      </button>
      {end && (
        <button type="button" className="button" onClick={reconnect}>
          Reconnect
        </button>
      )}
    </>
  );
  return (
    <Card title="Logs" tools={tools}>
      {end?.ok === false && <FailureNotice failure={end.failure} />}
      {shown.length === 0 ? (
        <Empty icon="events" title={all.length === 0 ? "No output yet" : "No matching lines"} />
      ) : (
        <Lines lines={shown} isFollowing={!paused} onScrollUp={() => setPaused(all)} />
      )}
      <p className="caption">
        {plural(shown.length, "line")}
        {all.length === logLinesMax && " · Older lines were dropped"}
        {paused && " · Paused"}
        {end?.ok && " · End of log"}
      </p>
    </Card>
  );
});

function useLog({ kind, id }: LogSource) {
  const { session, mirror } = useLive();
  const isLive = useMirror(({ connection }) => connection.state === "live");
  const [lines, setLines] = useState<readonly NumberedLine[]>([]);
  const [end, setEnd] = useState<Outcome<null>>();
  const [attempt, setAttempt] = useState(0);
  // biome-ignore lint/correctness/useExhaustiveDependencies: each attempt opens a new stream.
  useEffect(() => {
    if (!isLive) return;
    setEnd(undefined);
    const buffer = new LogBuffer();
    const tail = chooseTail(mirror, id);
    let frame = 0;
    const stop = session.followLogs(
      { kind, id, tail },
      {
        onData: (added) => {
          buffer.add(added);
          cancelAnimationFrame(frame);
          frame = requestAnimationFrame(() => setLines(buffer.lines));
        },
        onEnd: setEnd,
      },
    );
    return () => {
      cancelAnimationFrame(frame);
      stop();
    };
  }, [session, mirror, kind, id, isLive, attempt]);
  return { lines, end, reconnect: () => setAttempt(attempt + 1) };
}

function Lines({
  lines,
  isFollowing,
  onScrollUp,
}: {
  lines: readonly NumberedLine[];
  isFollowing: boolean;
  onScrollUp: () => void;
}) {
  const scroller = useRef<HTMLDivElement>(null);
  const followedTop = useRef(0);
  // Rows are keyed by position, because the virtualizer remembers the height of every key it has seen.
  const virtualizer = useVirtualizer({
    count: lines.length,
    getScrollElement: () => scroller.current,
    estimateSize: () => lineHeightPx,
    overscan: 10,
  });
  // While following, a correction of the scroll position would be mistaken for the user scrolling up.
  virtualizer.shouldAdjustScrollPositionOnItemSizeChange = isFollowing ? () => false : undefined;
  const height = virtualizer.getTotalSize();
  useLayoutEffect(() => {
    if (!isFollowing || scroller.current === null) return;
    scroller.current.scrollTop = height;
    followedTop.current = scroller.current.scrollTop;
  }, [isFollowing, height]);
  const onScroll = ({ scrollTop, scrollHeight, clientHeight }: HTMLElement): void => {
    if (scrollTop < Math.min(followedTop.current, scrollHeight - clientHeight) - lineHeightPx)
      onScrollUp();
  };
  return (
    <div
      // biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users must be able to scroll the log.
      tabIndex={0}
      className="log"
      ref={scroller}
      role="log"
      aria-live="off"
      aria-label="Log lines"
      onScroll={({ currentTarget }) => onScroll(currentTarget)}
    >
      <div style={{ height, position: "relative", overflow: "clip" }}>
        {virtualizer.getVirtualItems().map(({ index, start }) => {
          const line = lines[index];
          return (
            line && (
              <div
                key={index}
                className="log-line"
                ref={virtualizer.measureElement}
                data-index={index}
                data-stream={line.stream}
                style={{ translate: `0 ${start}px` }}
              >
                <Line line={line} />
              </div>
            )
          );
        })}
      </div>
    </div>
  );
}

/** Only the basic foreground colors apply, so that a program cannot hide text or create links. */
const Line = memo(function Line({ line: { at, task, text } }: { line: NumberedLine }) {
  const parts = Anser.ansiToJson(text, { use_classes: true, remove_empty: true });
  return (
    <>
      <span title={formatDate(at)}>{clock.format(at)}</span>
      <span>{task}</span>
      <samp>
        {parts.map(({ content, fg }, index) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: the parts have no identity or state.
          <span key={index} className={fg?.replace("bright-", "")}>
            {content}
          </span>
        ))}
      </samp>
    </>
  );
});
