import { memo, useState } from "react";
import type { Problem } from "../../../model/summaries.ts";
import { Icon } from "../components/icon.tsx";
import { Card } from "../components/layout.tsx";
import { Empty, Notice } from "../components/states.tsx";
import { NameLink, Reasons, Time } from "../components/text.tsx";
import { useMirror, useRows } from "../data/live.ts";
import { bySeverity } from "../data/order.ts";
import { href } from "../location.ts";

const firstProblemsMax = 5;
const moreProblemsMax = 50;

export function Problems() {
  const problems = useRows("problems", bySeverity);
  const [limit, setLimit] = useState(firstProblemsMax);
  const hidden = problems.length - limit;
  return (
    <Card
      title="Problems"
      tools={
        hidden > 0 && (
          <button
            type="button"
            className="button"
            onClick={() => setLimit(limit + moreProblemsMax)}
          >
            Show more ({hidden} hidden)
          </button>
        )
      }
    >
      {problems.length === 0 ? (
        <Empty icon="check" tone="ok" title="No problems">
          No service or node needs attention.
        </Empty>
      ) : (
        <ul className="entries">
          {problems.slice(0, limit).map((problem) => (
            <Entry key={problem.id} problem={problem} />
          ))}
        </ul>
      )}
    </Card>
  );
}

const Entry = memo(function Entry({ problem }: { problem: Problem }) {
  const { kind, name, severity, title, reasons, changedAt } = problem;
  const id = problem.serviceId ?? problem.id;
  // Only a task that has reached a node can have logs.
  const hasLogs = useMirror((mirror) =>
    [...mirror.tasksOfService(id).values()].some(({ nodeId }) => nodeId !== ""),
  );
  return (
    <li>
      <Icon name="alert" tone={severity} />
      <div>
        <div className="row">
          <span className="visually-hidden">{severity}:</span>
          <h3>
            {id === "" ? (
              name
            ) : (
              <NameLink to={kind === "node" ? "nodes" : "services"} row={{ id, name }} />
            )}
          </h3>
          <span>{title}</span>
          {changedAt > 0 && <Time at={changedAt} />}
        </div>
        <Reasons reasons={reasons} />
      </div>
      {hasLogs && (
        <a className="button" href={href("services", id, "logs")} aria-label={`Logs of ${name}`}>
          Logs
        </a>
      )}
    </li>
  );
});

/** The problem of one service or node, if it has one. */
export function ProblemNotice({ id }: { id: string }) {
  const problem = useMirror(({ problems }) => problems.rows.get(id));
  return (
    problem && (
      <Notice tone={problem.severity}>
        <strong>{problem.title}</strong>
        <Reasons reasons={problem.reasons} />
      </Notice>
    )
  );
}
