// Searches all retained logs. The link holds the search, which runs only when it is submitted, because nodes read their disks for it.
import { type ReactNode, useEffect, useState } from "react";
import { toPrintable } from "../../../../format/printable.ts";
import { logLinesMax } from "../../../../view-model/log-limits.ts";
import type { Outcome, SearchReport, SearchRequest } from "../../../../view-model/session.ts";
import { FailureNotice } from "../components/answer.tsx";
import { Card } from "../components/layout.tsx";
import { Empty, Loading, Notice } from "../components/states.tsx";
import { formatDate, plural } from "../components/text.tsx";
import { useLive } from "../data/live.ts";
import { LogBuffer, type NumberedLine } from "../data/log-buffer.ts";
import { collectFile, rangeLabels, toTimeRange } from "../data/log-search.ts";
import { setParameters, useLocation } from "../location.ts";
import { LogContainerSelect } from "./containers.tsx";
import { Lines } from "./log-lines.tsx";

const textCharactersMax = 256;

export function LogSearch({
  select,
  ...source
}: Pick<SearchRequest, "kind" | "id" | "container"> & { select: ReactNode }) {
  const current = useLocation();
  const { query } = current;
  const [attempt, setAttempt] = useState(0);
  const search = (values: Readonly<Record<string, string>>): void => {
    setParameters(current, values);
    setAttempt(attempt + 1);
  };
  const tools = (
    <>
      {select}
      <LogContainerSelect id={source.id} />
      <button
        type="button"
        className="button"
        onClick={() => search({ range: "", from: "", to: "" })}
      >
        Live log
      </button>
    </>
  );
  return (
    <Card title="Log search" tools={tools}>
      <SearchForm query={query} onSubmit={search} />
      <Results
        key={`${attempt} ${query}`}
        initial={{ ...source, text: query.get("q") ?? "", ...toTimeRange(query, Date.now()) }}
      />
    </Card>
  );
}

/** A link holds times in UTC, so that it means the same to a colleague. The fields show local time. */
function readFields(query: URLSearchParams) {
  const toLocal = (name: string): string => {
    const date = new Date(query.get(name) ?? "");
    return (
      new Date(date.getTime() - date.getTimezoneOffset() * 60_000).toJSON()?.slice(0, 16) ?? ""
    );
  };
  return {
    q: query.get("q") ?? "",
    range: query.get("range") ?? "",
    from: toLocal("from"),
    to: toLocal("to"),
  };
}

interface FormProps {
  readonly query: URLSearchParams;
  readonly onSubmit: (values: Readonly<Record<string, string>>) => void;
}

function SearchForm({ query, onSubmit }: FormProps) {
  const [fields, setFields] = useState(() => readFields(query));
  useEffect(() => setFields(readFields(query)), [query]);
  const isCustom = fields.range === "custom";
  const toUtc = (local: string): string => (isCustom && new Date(local).toJSON()) || "";
  const bind = (name: keyof typeof fields) => ({
    className: "field",
    value: fields[name],
    onChange: ({ target }: { target: { value: string } }) =>
      setFields({ ...fields, [name]: target.value }),
  });
  return (
    <form
      className="row card-body log-search"
      onSubmit={(event) => {
        event.preventDefault();
        onSubmit({ ...fields, from: toUtc(fields.from), to: toUtc(fields.to) });
      }}
    >
      <input
        {...bind("q")}
        type="search"
        aria-label="Text to find"
        placeholder="Text to find"
        maxLength={textCharactersMax}
      />
      <select {...bind("range")} aria-label="Time range">
        {Object.entries(rangeLabels).map(([range, label]) => (
          <option key={range} value={range}>
            {label}
          </option>
        ))}
      </select>
      {isCustom && (
        <>
          <label className="row">
            From <input {...bind("from")} type="datetime-local" />
          </label>
          <label className="row">
            To <input {...bind("to")} type="datetime-local" min={fields.from} />
          </label>
        </>
      )}
      <button type="submit" className="button primary">
        Search
      </button>
    </form>
  );
}

function Results({ initial }: { initial: SearchRequest }) {
  // A relative time range must not move with each render.
  const [request] = useState(initial);
  const { end, isTruncated, lines } = useSearch(request);
  const download = useDownload(request);
  const [isAtEnd, setAtEnd] = useState(true);
  if (end === undefined) return <Loading>Searching…</Loading>;
  const isComplete = end.ok && end.value.gaps.length === 0;
  const count = plural(lines.length, "line");
  return (
    <>
      <Incomplete title="Some logs were not searched" outcome={end} />
      <Incomplete title="The downloaded file is incomplete" outcome={download.end} />
      <div className="caption row">
        <p className="grow" role="status">
          <strong>{isTruncated ? `Showing only the newest ${count}` : count}</strong>{" "}
          {describeSearch(request)}
        </p>
        <button
          type="button"
          className="button"
          disabled={lines.length === 0}
          onClick={download.toggle}
        >
          {download.isRunning ? "Cancel download" : "Download"}
        </button>
      </div>
      {lines.length > 0 && (
        <Lines
          lines={lines}
          terms={[request.text]}
          showsDates
          isFollowing={isAtEnd}
          onScrollUp={() => setAtEnd(false)}
        />
      )}
      {lines.length === 0 && isComplete && <Empty icon="search" title="No matching lines" />}
    </>
  );
}

function describeSearch({ kind, since, text, until }: SearchRequest): string {
  return [
    text && `with “${toPrintable(text)}” (ignoring case)`,
    since && `from ${formatDate(since)}`,
    until && `until ${formatDate(until)}`,
    kind === "task"
      ? "in this task's retained log"
      : "in the retained logs of current and removed tasks",
  ]
    .filter(Boolean)
    .join(" ");
}

function Incomplete({
  title,
  outcome,
}: {
  title: string;
  outcome: Outcome<SearchReport> | undefined;
}) {
  if (outcome?.ok === false) return <FailureNotice failure={outcome.failure} />;
  if (!outcome?.value.gaps.length) return null;
  return (
    <Notice tone="warning">
      <strong>{title}</strong>
      {outcome.value.gaps.map((gap) => (
        <p key={gap}>{gap}</p>
      ))}
    </Notice>
  );
}

interface Found {
  readonly lines: readonly NumberedLine[];
  readonly isTruncated?: boolean;
  readonly end?: Outcome<SearchReport>;
}

function useSearch(request: SearchRequest): Found {
  const { session } = useLive();
  const [found, setFound] = useState<Found>({ lines: [] });
  useEffect(() => {
    const buffer = new LogBuffer();
    // The additional line shows whether a single task has more.
    return session.searchLogs(
      { ...request, tail: logLinesMax + 1 },
      {
        onData: (lines) => buffer.add(lines),
        onEnd: (end) => setFound({ end, lines: buffer.lines, isTruncated: buffer.isTruncated }),
      },
    );
  }, [session, request]);
  return found;
}

function useDownload(request: SearchRequest) {
  const { session, mirror } = useLive();
  const [isRunning, setRunning] = useState(false);
  const [end, setEnd] = useState<Outcome<SearchReport>>();
  useEffect(() => {
    if (!isRunning) return;
    const name = mirror[`${request.kind}s`].rows.get(request.id)?.name ?? request.id;
    return collectFile(session, request, (outcome) => {
      setRunning(false);
      if (!outcome.ok) return setEnd(outcome);
      const { gaps, parts } = outcome.value;
      setEnd({ ok: true, value: { gaps } });
      const href = URL.createObjectURL(new Blob([...parts], { type: "application/octet-stream" }));
      Object.assign(document.createElement("a"), { href, download: `${name}.log` }).click();
      URL.revokeObjectURL(href);
    });
  }, [session, mirror, request, isRunning]);
  return { end, isRunning, toggle: () => setRunning(!isRunning) };
}
