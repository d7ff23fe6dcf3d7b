import { memo, type ReactNode, useEffect, useMemo, useState } from "react";
import { stripColors } from "../../../../format/printable.ts";
import { chooseTail, logLinesMax } from "../../../../view-model/log-limits.ts";
import type { LogRequest, Outcome } from "../../../../view-model/session.ts";
import type { ServiceSummary } from "../../../../view-model/summaries.ts";
import { FailureNotice } from "../components/answer.tsx";
import { Card, Search } from "../components/layout.tsx";
import { Empty } from "../components/states.tsx";
import { plural } from "../components/text.tsx";
import { useLive, useMirror, useRows } from "../data/live.ts";
import { LogBuffer, type NumberedLine } from "../data/log-buffer.ts";
import { filterRows } from "../data/order.ts";
import { setParameters, useLocation, useParameter } from "../location.ts";
import { LogContainerSelect } from "./containers.tsx";
import { Lines } from "./log-lines.tsx";
import { LogSearch } from "./log-search.tsx";

type LogSource = Omit<LogRequest, "tail">;

export const Logs = memo(function Logs({ kind, id }: LogSource) {
  const { query } = useLocation();
  const members = useRows("services").filter(({ stack }) => kind === "stack" && stack === id);
  const chosen = members.find(({ name }) => name === query.get("service"));
  const source = chosen ? ({ kind: "service", id: chosen.id } as const) : { kind, id };
  const runId = useMirror((mirror) => mirror.resolveRun(source.id));
  const container = query.get("container") || undefined;
  const select = kind === "stack" && <ServiceSelect services={members} />;
  if (query.has("range")) return <LogSearch {...source} container={container} select={select} />;
  // A stream follows the services that exist when it opens.
  const followed = source.kind === "stack" ? members.map((it) => it.id).join() : runId;
  return (
    <LiveLog {...source} id={runId} container={container} followed={followed} select={select} />
  );
});

function ServiceSelect({ services }: { services: readonly ServiceSummary[] }) {
  const current = useLocation();
  return (
    <select
      className="field"
      aria-label="Service"
      value={current.query.get("service") ?? ""}
      onChange={({ target }) => setParameters(current, { service: target.value, container: "" })}
    >
      <option value="">All services</option>
      {services.map(({ name, ownerId }) => ownerId === "" && <option key={name}>{name}</option>)}
    </select>
  );
}

function LiveLog({ select, ...source }: LogSource & { followed: string; select: ReactNode }) {
  const [, setRange] = useParameter("range");
  const { lines, end, reconnect } = useLog(source);
  const [filter, setFilter] = useParameter("q");
  // A paused view keeps its own lines, so that they do not move while the buffer drops old ones.
  const [paused, setPaused] = useState<readonly NumberedLine[]>();
  // biome-ignore lint/correctness/useExhaustiveDependencies: the paused lines belong to one source.
  useEffect(() => setPaused(undefined), [source.id, source.container]);
  const all = paused ?? lines;
  const shown = useMemo(
    () => filterRows(all, filter, ({ task, text }) => `${task} ${stripColors(text)}`),
    [all, filter],
  );
  const terms = useMemo(() => filter.split(/\s+/), [filter]);
  const tools = (
    <>
      {select}
      <LogContainerSelect id={source.id} />
      <Search label="Filter lines" value={filter} onChange={setFilter} />
      <button
        type="button"
        className="button"
        aria-pressed={!paused}
        onClick={() => setPaused(paused ? undefined : lines)}
      >
        Follow
      </button>
      <button type="button" className="button" onClick={() => setRange("all")}>
        Search all logs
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
        <Empty
          icon="events"
          title={all.length === 0 ? "No output yet" : "No match in the recent lines"}
        >
          Select <b>Search all logs</b> to include earlier lines and removed tasks.
        </Empty>
      ) : (
        <Lines
          lines={shown}
          terms={terms}
          isFollowing={!paused}
          onScrollUp={() => setPaused(all)}
        />
      )}
      <p className="caption">
        {plural(shown.length, "line")}
        {filter && ` · Filtered only the ${plural(all.length, "recent line")}`}
        {all.length === logLinesMax && " · Older lines were dropped"}
        {paused && " · Paused"}
        {end?.ok && " · End of log"}
      </p>
    </Card>
  );
}

function useLog({ kind, id, container, followed }: LogSource & { followed: string }) {
  const { session, mirror } = useLive();
  const isLive = useMirror(({ connection }) => connection.state === "live");
  const [lines, setLines] = useState<readonly NumberedLine[]>([]);
  const [end, setEnd] = useState<Outcome<null>>();
  const [attempt, setAttempt] = useState(0);
  // biome-ignore lint/correctness/useExhaustiveDependencies: each attempt opens a new stream.
  useEffect(() => {
    if (!isLive) return;
    setEnd(undefined);
    setLines([]);
    const buffer = new LogBuffer();
    const tail = chooseTail(mirror, ...followed.split(","));
    let frame = 0;
    const stop = session.followLogs(
      { kind, id, container, tail },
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
  }, [session, mirror, kind, id, container, followed, isLive, attempt]);
  return { lines, end, reconnect: () => setAttempt(attempt + 1) };
}
