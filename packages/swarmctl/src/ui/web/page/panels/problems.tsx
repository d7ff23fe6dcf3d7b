// An incident is one card: the effect, the cause with the application's last log lines, and what to do.

import { excerptsMax, keepCause } from "@swarmkit/spec/text";
import Anser from "anser";
import { memo, useId, useState } from "react";
import type { Part } from "../../../../view-model/advice/reword.ts";
import type { ViewMirror } from "../../../../view-model/mirror.ts";
import type { Problem } from "../../../../view-model/summaries.ts";
import { Parts, Reasons, Sentence, toSentence, useAdvice } from "../components/advice.tsx";
import { Icon } from "../components/icon.tsx";
import { Time } from "../components/text.tsx";
import { useLive, useMirror, useRows } from "../data/live.ts";
import { bySeverity } from "../data/order.ts";
import { useQuery } from "../data/query.ts";
import { href, stackHref, useLocation } from "../location.ts";
import { ActionButton, RetryMoves } from "./actions.tsx";

const moreProblemsMax = 50;
/** With more, the button would not fit on a phone's first screen. */
const logLinesMax = 4;

interface Scope {
  /** A service or node. */
  readonly id?: string;
  readonly stack?: string;
}

/** Without a scope, it shows all problems. Renders nothing if there is none. */
export function Incidents(scope: Scope) {
  const { mirror } = useLive();
  useMirror(({ services }) => services.version);
  const problems = useRows("problems", bySeverity).filter((it) => concerns(it, scope, mirror));
  const [limit, setLimit] = useState(excerptsMax);
  if (problems.length === 0) return null;
  return (
    <section className="stack" aria-label="Problems">
      {problems.slice(0, limit).map((problem, index) => (
        <Incident key={problem.id} problem={problem} showsLog={index < excerptsMax} />
      ))}
      {problems.length > limit && (
        <button type="button" className="button" onClick={() => setLimit(limit + moreProblemsMax)}>
          Show more ({problems.length - limit} hidden)
        </button>
      )}
    </section>
  );
}

/** The problem of a cron job's run or of a hook is also its owner's. */
function concerns({ kind, name, objectId }: Problem, { id, stack }: Scope, mirror: ViewMirror) {
  const service = mirror.services.rows.get(objectId);
  if (id !== undefined) return objectId === id || service?.ownerId === id;
  const owner = mirror.services.rows.get(service?.ownerId ?? "") ?? service;
  return stack === undefined || (kind === "stack" ? name : owner?.stack) === stack;
}

const Incident = memo(function Incident(props: { problem: Problem; showsLog: boolean }) {
  const { problem, showsLog } = props;
  const { changedAt, kind, name, objectId, reasons, severity, title } = problem;
  const titleId = useId();
  const advise = useAdvice();
  // The rows that the advice links to can arrive after the problem.
  useMirror(({ nodes, services }) => nodes.rows.size + services.rows.size);
  const remedies = reasons.map((it) =>
    it.remedy ? advise(toSentence(it.remedy, true), it.action) : [],
  );
  const main = Math.max(
    0,
    remedies.findIndex((parts) => parts.some(isButton)),
  );
  const parts = remedies[main] ?? [];
  const button = parts.find(isButton);
  const why = reasons[main]?.why ?? title;
  const others = reasons.filter((_, index) => index !== main);
  // "Use Roll back." would only repeat the button.
  const isObvious =
    parts.length === 3 && parts[0]?.text === "Use " && parts[2]?.text === "." && button;
  return (
    <article className="card incident" data-tone={severity} aria-labelledby={titleId}>
      <header>
        <Icon name="alert" tone={severity} />
        <h2 id={titleId}>
          <span className="visually-hidden">{severity}: </span>
          {title}
        </h2>
        {changedAt > 0 && <Time at={changedAt} />}
      </header>
      {why !== title && (
        <p className="muted">
          <Sentence text={why} />
        </p>
      )}
      <LastLines problem={problem} isAsked={showsLog} />
      {parts.length > 0 && !isObvious && (
        <p>
          <Parts parts={parts.map((it) => (isButton(it) ? { kind: "name", text: it.text } : it))} />
        </p>
      )}
      <div className="row">
        {button && <ActionButton action={button.action} of={name} isPrimary isReady />}
        {kind === "node" && problem.id === objectId && <RetryMoves nodeId={objectId} />}
        <Links problem={problem} />
      </div>
      {others.length > 0 && (
        // Without a button, the way out may be among the other causes.
        <details open={!button}>
          <summary className="muted">
            {others.length === 1 ? "1 more cause" : `${others.length} more causes`}
          </summary>
          <Reasons reasons={others} />
        </details>
      )}
    </article>
  );
});

function isButton(part: Part): part is Part & { kind: "button" } {
  return part.kind === "button";
}

/** Omits a link to the screen that is open. */
function Links({ problem: { kind, name, objectId } }: { problem: Problem }) {
  const { id, section } = useLocation();
  const table = kind === "node" ? "nodes" : "services";
  const row = useMirror((mirror) =>
    kind === "stack" ? mirror.stacks.rows.get(name) : mirror[table].rows.get(objectId),
  );
  // Only a task that has reached a node can have logs.
  const hasLogs = useMirror((mirror) =>
    [...mirror.tasksOfService(mirror.resolveRun(objectId)).values()].some((it) => it.nodeId !== ""),
  );
  if (row === undefined) return null;
  const isOpen = section === (kind === "stack" ? "stacks" : table) && id !== "";
  return (
    <>
      {hasLogs && (
        <a
          className="button"
          href={href(table, objectId, "logs")}
          aria-label={`Logs of ${row.name}`}
        >
          Logs
        </a>
      )}
      {!isOpen && (
        <a className="onward" href={kind === "stack" ? stackHref(name) : href(table, objectId)}>
          {row.name}
        </a>
      )}
    </>
  );
}

/** Each excerpt is a request to a node, so a long list asks only for the first few. */
function LastLines({ problem, isAsked }: { problem: Problem; isAsked: boolean }) {
  const { logLines, taskId } = problem;
  const isLive = isAsked && taskId !== "" && logLines === undefined;
  const { value } = useQuery("excerpt", isLive ? { taskId } : undefined);
  // The previous crash stays until the next one has loaded, so that a crash loop does not make the page jump.
  const [loaded, setLoaded] = useState<readonly string[]>([]);
  if (value?.lines.length && value.lines !== loaded) setLoaded(value.lines);
  const lines = logLines ?? (isLive ? loaded : []);
  if (lines.length === 0) return null;
  return (
    <figure className="last-lines" aria-label="Last log lines">
      {keepCause(lines, logLinesMax).map((line, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: lines can repeat, and have no state.
        <samp key={index}>{Anser.ansiToText(line)}</samp>
      ))}
    </figure>
  );
}
