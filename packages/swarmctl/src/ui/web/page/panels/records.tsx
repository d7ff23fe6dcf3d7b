// Events, revisions and the `inspect` text of an object.
import { memo } from "react";
import type { Action } from "../../../../view-model/actions.ts";
import type { EventSummary } from "../../../../view-model/areas/admin.ts";
import type { ObjectReference, QueryRequest, QueryResult } from "../../../../view-model/queries.ts";
import { Answered } from "../components/answer.tsx";
import { Card } from "../components/layout.tsx";
import { Empty } from "../components/states.tsx";
import { Badge } from "../components/status.tsx";
import { Reference, Time } from "../components/text.tsx";
import { filterRows } from "../data/order.ts";
import { type Answer, useQuery } from "../data/query.ts";
import { ActionButton } from "./actions.tsx";

const eventsMax = 200;

export const EventList = memo(function EventList({
  filter = "",
  limit = eventsMax,
  ...request
}: QueryRequest<"events"> & { filter?: string; limit?: number }) {
  return (
    <Answered answer={useQuery("events", request)}>
      {({ rows }) => {
        const shown = filterRows(
          rows,
          filter,
          ({ kind, name, action, message, author }) =>
            `${kind} ${name} ${action} ${message} ${author}`,
        ).slice(0, limit);
        if (shown.length === 0)
          return <Empty icon="events" title={filter ? "No matching events" : "No recent events"} />;
        const byKey = new Map(shown.map((event) => [JSON.stringify(event), event]));
        return (
          <ol className="entries">
            {[...byKey].map(([key, event]) => (
              <EventEntry key={key} {...event} />
            ))}
          </ol>
        );
      }}
    </Answered>
  );
});

const EventEntry = memo(function EventEntry({
  at,
  kind,
  action,
  objectId,
  name,
  message,
  author,
}: EventSummary) {
  const hasScreen = kind === "service" || kind === "node" || kind === "task";
  return (
    <li>
      <div className="event">
        <p>{hasScreen ? <Reference to={`${kind}s`} id={objectId} fallback={name} /> : name}</p>
        <p className="muted">
          {kind} {action}
          {author && ` by ${author}`}
        </p>
        <p>{message}</p>
      </div>
      <Time at={at} />
    </li>
  );
});

export function History({ serviceId }: { serviceId: string }) {
  return (
    <Revisions
      title="History"
      answer={useQuery("history", { serviceId })}
      toAction={(revision) => ({ kind: "rollback", serviceId, revision })}
    />
  );
}

export function StackHistory({ stack }: { stack: string }) {
  return (
    <Revisions
      title="History"
      answer={useQuery("deployments", { stack })}
      toAction={(revision) => ({ kind: "rollback-stack", stack, revision })}
    />
  );
}

interface RevisionsProps {
  readonly title: string;
  readonly answer: Answer<QueryResult<"history">>;
  readonly toAction: (revision: number) => Action;
}

function Revisions({ title, answer, toAction }: RevisionsProps) {
  return (
    <Card title={title}>
      <Answered answer={answer}>
        {({ rows }) =>
          rows.length === 0 ? (
            <Empty icon="jobs" title="No revisions" />
          ) : (
            <ol className="entries">
              {rows.map(
                ({ number, createdAt, cause, outcome, changes, isCurrent, author, obstacle }) => (
                  <li key={number}>
                    <div>
                      <div className="row">
                        <h3>Revision {number}</h3>
                        <span>
                          {[cause, outcome, author && `by ${author}`].filter(Boolean).join(" · ")}
                        </span>
                        <Time at={createdAt} />
                      </div>
                      <pre className="muted">{changes}</pre>
                      {obstacle && !isCurrent && (
                        <p className="muted">Cannot be restored: {obstacle}</p>
                      )}
                    </div>
                    {isCurrent ? (
                      <Badge tone="busy" label="current" />
                    ) : (
                      !obstacle && (
                        <ActionButton action={toAction(number)} label={`Roll back to ${number}`} />
                      )
                    )}
                  </li>
                ),
              )}
            </ol>
          )
        }
      </Answered>
    </Card>
  );
}

export function Inspect(reference: ObjectReference) {
  return (
    <Card title="Inspect">
      <Answered answer={useQuery("describe", reference)}>
        {({ text }) => <pre className="card-body">{text}</pre>}
      </Answered>
    </Card>
  );
}
