// An incident is one card: the effect, the cause with the application's last log lines, and what to do.

import { excerptsMax, keepCause } from "@swarmkit/spec/text";
import Anser from "anser";
import { memo, useId, useState } from "react";
import {
  asksToRepeat,
  findCauses,
  hasFailedHook,
  type Incident,
  rewordRepeat,
  toFinish,
  toIncidents,
} from "../../../../view-model/advice/incidents.ts";
import type { Part } from "../../../../view-model/advice/reword.ts";
import type { ViewMirror } from "../../../../view-model/mirror.ts";
import type { Problem } from "../../../../view-model/summaries.ts";
import { Parts, Reasons, Sentence, toSentence, useAdvice } from "../components/advice.tsx";
import { Icon } from "../components/icon.tsx";
import { Time } from "../components/text.tsx";
import { useLive, useMirror, useRight, useRows } from "../data/live.ts";
import { bySeverity } from "../data/order.ts";
import { useQuery } from "../data/query.ts";
import { href, stackHref, useLocation } from "../location.ts";
import { ActionButton, RetryMoves } from "./actions.tsx";

const moreProblemsMax = 50;
/** More would push the cause off the screen. */
const effectsMax = 3;
/** With more, the button would not fit on a phone's first screen. */
const logLinesMax = 4;

interface Scope {
  /** A service or node. */
  readonly id?: string;
  readonly stack?: string;
}

/** Without a scope, it shows all problems. Renders nothing if the scope has no problems. */
export function Incidents(scope: Scope) {
  const { mirror } = useLive();
  useMirror(({ services }) => services.version);
  const problems = useRows("problems", bySeverity);
  // A string, so that only a change of the groups renders the cards again.
  const causes = useMirror(() => findCauses(problems, mirror).join("\n"));
  const incidents = toIncidents(problems, causes.split("\n"), (it) => concerns(it, scope, mirror));
  const [limit, setLimit] = useState(excerptsMax);
  if (incidents.length === 0) return null;
  return (
    <section className="stack" aria-label="Problems">
      {incidents.slice(0, limit).map((incident, index) => (
        <IncidentCard key={incident.cause.id} {...incident} showsLog={index < excerptsMax} />
      ))}
      {incidents.length > limit && (
        <button type="button" className="button" onClick={() => setLimit(limit + moreProblemsMax)}>
          Show more ({incidents.length - limit} hidden)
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

const IncidentCard = memo(function IncidentCard(props: Incident & { showsLog: boolean }) {
  const { cause, effects, showsLog } = props;
  const { changedAt, severity, title } = cause;
  const titleId = useId();
  const age = changedAt > 0 && <Time at={changedAt} />;
  const shown = effects.slice(0, effectsMax);
  const rest = effects.slice(effectsMax);
  const toEffect = (it: Problem) => <Effect key={it.id} problem={it} />;
  return (
    <article className="card incident" data-tone={severity} aria-labelledby={titleId}>
      <header>
        <Icon name="alert" tone={severity} />
        <h2 id={titleId}>
          <span className="visually-hidden">{severity}: </span>
          {shown.length === 0 ? title : describeIncident(cause, effects)}
        </h2>
        {shown.length === 0 && age}
      </header>
      {shown.map(toEffect)}
      {rest.length > 0 && (
        <details>
          <summary className="muted">{rest.length} more</summary>
          {rest.map(toEffect)}
        </details>
      )}
      {shown.length > 0 && (
        <div className="row">
          <h3>{title}</h3>
          {age}
        </div>
      )}
      <Cause problem={cause} showsLog={showsLog} hasEffects={shown.length > 0} />
    </article>
  );
});

function describeIncident({ title }: Problem, effects: readonly Problem[]): string {
  const names = [...new Set(effects.map(({ name }) => name))];
  const subject = names.length > 2 ? `${names.length} services` : names.join(" and ");
  return `${subject} ${names.length > 1 ? "are" : "is"} affected: ${title.charAt(0).toLowerCase()}${title.slice(1)}`;
}

function Effect({ problem }: { problem: Problem }) {
  return (
    <div className="effect">
      <h3>{problem.title}</h3>
      <Reasons reasons={problem.reasons} />
      <div className="row">
        <Links problem={problem} />
      </div>
    </div>
  );
}

function Cause(props: { problem: Problem; showsLog: boolean; hasEffects: boolean }) {
  const { hasEffects, problem, showsLog } = props;
  const { kind, name, objectId, reasons, title } = problem;
  const advise = useAdvice();
  // The rows that the advice links to can arrive after the problem.
  useMirror(({ nodes, services }) => nodes.rows.size + services.rows.size);
  const { editable, finish, toOwnWords } = useWayForward(problem);
  const remedies = reasons.map((it) =>
    it.remedy ? advise(toSentence(toOwnWords(it.remedy), true), it.action, it.wayBack) : [],
  );
  const main = Math.max(
    0,
    remedies.findIndex((parts) => parts.some(isButton)),
  );
  const parts = remedies[main] ?? [];
  const buttons = parts.filter(isButton);
  const why = reasons[main]?.why ?? title;
  const others = reasons.filter((_, index) => index !== main);
  // "Use Promote, or use Roll back." would only repeat the buttons.
  const isObvious = parts.every((it) => isButton(it) || /^(?:Use |, or use |\.)$/.test(it.text));
  return (
    <>
      {why !== title && (
        <p className="muted">
          <Sentence text={why} />
        </p>
      )}
      <LastLines problem={problem} isAsked={showsLog} />
      {!isObvious && (
        <p>
          <Parts parts={parts.map((it) => (isButton(it) ? { kind: "name", text: it.text } : it))} />
        </p>
      )}
      <div className="row">
        {finish && <ActionButton action={finish} of={name} isPrimary isReady />}
        {[...Map.groupBy(buttons, ({ text }) => text)].map(
          ([text, [it]], index) =>
            it && (
              <ActionButton
                key={text}
                action={it.action}
                of={name}
                isPrimary={index === 0 && !finish}
                isReady
              />
            ),
        )}
        {editable && (
          <a
            className="button"
            href={`${stackHref(editable)}/edit`}
            aria-label={`Edit ${editable}`}
          >
            Edit
          </a>
        )}
        {kind === "node" && problem.id === objectId && <RetryMoves nodeId={objectId} />}
        <Links problem={problem} />
      </div>
      {others.length > 0 && (
        // Without a button, the way out may be among the other causes.
        <details open={buttons.length === 0 && !hasEffects}>
          <summary className="muted">
            {others.length === 1 ? "1 more cause" : `${others.length} more causes`}
          </summary>
          <Reasons reasons={others} />
        </details>
      )}
    </>
  );
}

/** Only another deployment gets past an interruption or a failed hook. */
function useWayForward(problem: Problem) {
  const { name, objectId, reasons } = problem;
  const mayDeploy = useRight("services");
  const isInterrupted = mayDeploy && reasons.some(({ remedy }) => asksToRepeat(remedy));
  const stack = useMirror(({ services }) => services.rows.get(objectId)?.stack);
  const { value } = useQuery("project", isInterrupted ? { stack: name } : undefined);
  const finish = isInterrupted && value ? toFinish(name, value) : undefined;
  const hookStack = mayDeploy && hasFailedHook(problem) && stack;
  return {
    finish,
    editable: isInterrupted ? !finish && name : hookStack,
    toOwnWords: (remedy: string) => rewordRepeat(remedy, finish !== undefined),
  };
}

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
