// Events, revisions and the `inspect` text of an object.
import { memo, useState } from "react";
import type { Action } from "../../../../view-model/actions.ts";
import type { EventSummary } from "../../../../view-model/areas/admin.ts";
import type { RevisionSummary } from "../../../../view-model/areas/inventory.ts";
import type { ObjectReference, QueryRequest, QueryResult } from "../../../../view-model/queries.ts";
import { Answered } from "../components/answer.tsx";
import { Card } from "../components/layout.tsx";
import { Empty } from "../components/states.tsx";
import { Badge, capitalize, OutcomeBadge } from "../components/status.tsx";
import { plural, Reference, Time } from "../components/text.tsx";
import { filterRows } from "../data/order.ts";
import { type Answer, useQuery } from "../data/query.ts";
import { ActionButton } from "./actions.tsx";

const eventsMax = 200;

export const EventList = memo(function EventList({
  filter = "",
  limit = eventsMax,
  ...request
}: QueryRequest<"events"> & { filter?: string; limit?: number }) {
  const [showsAll, setShowsAll] = useState(false);
  return (
    <Answered answer={useQuery("events", request)}>
      {({ rows }) => {
        const found = filterRows(
          rows,
          filter,
          ({ action, author, kind, message, name, sentence: { after, before, detail } }) =>
            `${before}${name}${after} ${detail} ${kind} ${action} ${message} ${author}`,
        );
        if (found.length === 0)
          return <Empty icon="events" title={filter ? "No matching events" : "No recent events"} />;
        const notable = foldEvents(found);
        const isComplete = showsAll || notable.length === 0;
        const shown = (isComplete ? found : notable).slice(0, limit);
        const byKey = new Map(shown.map((event) => [JSON.stringify(event), event]));
        const foldedCount = found.length - notable.length;
        return (
          <>
            <ol className="entries">
              {[...byKey].map(([key, event]) => (
                <EventEntry key={key} {...event} />
              ))}
            </ol>
            {limit === eventsMax && foldedCount > 0 && notable.length > 0 && (
              <label className="caption row">
                <input
                  type="checkbox"
                  checked={showsAll}
                  onChange={({ target }) => setShowsAll(target.checked)}
                />
                Show {plural(foldedCount, "routine event")}
              </label>
            )}
          </>
        );
      }}
    </Answered>
  );
});

/** A task's failure is recorded again with each later change of the task. */
function foldEvents(events: readonly EventSummary[]): readonly EventSummary[] {
  const latest = new Map<string, string>();
  return events.filter(({ kind, objectId, sentence }) => {
    if (sentence.isRoutine) return false;
    const isRepeated = kind === "task" && latest.get(objectId) === sentence.after;
    latest.set(objectId, sentence.after);
    return !isRepeated;
  });
}

const EventEntry = memo(function EventEntry({ at, kind, objectId, name, sentence }: EventSummary) {
  const hasScreen = kind === "service" || kind === "node" || kind === "task";
  return (
    <li className="sentence">
      <div>
        <p>
          {sentence.before}
          <b>{hasScreen ? <Reference to={`${kind}s`} id={objectId} fallback={name} /> : name}</b>
          {sentence.after}
        </p>
        {sentence.detail && <p className="muted">{sentence.detail}</p>}
      </div>
      <Time at={at} />
    </li>
  );
});

export function History({ serviceId }: { serviceId: string }) {
  return (
    <Revisions
      answer={useQuery("history", { serviceId })}
      toAction={(revision) => ({ kind: "rollback", serviceId, revision })}
    />
  );
}

export function StackHistory({ stack }: { stack: string }) {
  return (
    <Revisions
      answer={useQuery("deployments", { stack })}
      toAction={(revision) => ({ kind: "rollback-stack", stack, revision })}
    />
  );
}

interface RevisionsProps {
  readonly answer: Answer<QueryResult<"history">>;
  readonly toAction: (revision: number) => Action;
}

function Revisions({ answer, toAction }: RevisionsProps) {
  return (
    <Card title="History">
      <Answered answer={answer}>
        {({ rows }) =>
          rows.length === 0 ? (
            <Empty icon="jobs" title="No revisions" />
          ) : (
            <ol className="entries">
              {rows.map((row) => (
                <Revision key={row.number} row={row} action={toAction(row.number)} />
              ))}
            </ol>
          )
        }
      </Answered>
    </Card>
  );
}

function Revision({ row, action }: { row: RevisionSummary; action: Action }) {
  const { author, cause, changes, createdAt, isCurrent, number, obstacle, outcome } = row;
  return (
    <li className="managed">
      <div>
        <div className="row">
          <h3>Revision {number}</h3>
          <OutcomeBadge outcome={outcome} />
          {isCurrent && <Badge tone="busy" label="current" />}
        </div>
        <p className="muted">
          {capitalize(cause)} · <Time at={createdAt} />
          {author && ` by ${author}`}
        </p>
        <pre>{changes}</pre>
        {obstacle && !isCurrent && <p className="muted">Cannot be restored: {obstacle}</p>}
      </div>
      {!isCurrent && !obstacle && <ActionButton action={action} label={`Roll back to ${number}`} />}
    </li>
  );
}

export function Inspect(reference: ObjectReference) {
  return (
    <Card title="Inspect">
      <Answered answer={useQuery("describe", reference)}>
        {({ text }) => (
          // biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users must be able to scroll the text.
          <pre className="card-body inspect" tabIndex={0}>
            {text}
          </pre>
        )}
      </Answered>
    </Card>
  );
}
