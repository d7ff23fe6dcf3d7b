import { useVirtualizer } from "@tanstack/react-virtual";
import Anser from "anser";
import { memo, useLayoutEffect, useRef } from "react";
import { formatDate } from "../components/text.tsx";
import type { NumberedLine } from "../data/log-buffer.ts";

const lineHeightPx = 20;
const clock = new Intl.DateTimeFormat(undefined, { timeStyle: "medium", hourCycle: "h23" });
const calendar = new Intl.DateTimeFormat(undefined, {
  dateStyle: "short",
  timeStyle: "medium",
  hourCycle: "h23",
});

export function Lines({
  lines,
  isFollowing,
  onScrollUp,
  showsDates = false,
}: {
  lines: readonly NumberedLine[];
  isFollowing: boolean;
  onScrollUp: () => void;
  showsDates?: boolean;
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
                <Line line={line} format={showsDates ? calendar : clock} />
              </div>
            )
          );
        })}
      </div>
    </div>
  );
}

/** Only the basic foreground colors apply, so that a program cannot hide text or create links. */
const Line = memo(function Line({
  line: { at, task, text },
  format,
}: {
  line: NumberedLine;
  format: Intl.DateTimeFormat;
}) {
  const parts = Anser.ansiToJson(text, { use_classes: true, remove_empty: true });
  return (
    <>
      <span title={formatDate(at)}>{format.format(at)}</span>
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
