import Anser from "anser";
import { memo, useState } from "react";
import type { ViewMirror } from "../../../../view-model/mirror.ts";
import type { Problem, TaskSummary } from "../../../../view-model/summaries.ts";
import { Reasons } from "../components/advice.tsx";
import { Icon } from "../components/icon.tsx";
import { Card } from "../components/layout.tsx";
import { Empty, Notice } from "../components/states.tsx";
import { NameLink, Time } from "../components/text.tsx";
import { useMirror, useRows } from "../data/live.ts";
import { bySeverity } from "../data/order.ts";
import { useQuery } from "../data/query.ts";
import { href } from "../location.ts";
import { ActionButton, RetryMoves } from "./actions.tsx";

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
          {problems.slice(0, limit).map((problem, index) => (
            <Entry key={problem.id} problem={problem} showsLog={index < firstProblemsMax} />
          ))}
        </ul>
      )}
    </Card>
  );
}

/** Each log excerpt is a request to a node, so a long list shows only the first few. */
const Entry = memo(function Entry({ problem, showsLog }: { problem: Problem; showsLog: boolean }) {
  const { kind, name, severity, title, reasons, changedAt } = problem;
  const id = problem.objectId;
  // An object's buttons appear only on its first problem.
  const isFirst = problem.id === id;
  // Only a task that has reached a node can have logs.
  const hasLogs = useMirror((mirror) =>
    [...mirror.tasksOfService(mirror.resolveRun(id)).values()].some(({ nodeId }) => nodeId !== ""),
  );
  const isHeld = useMirror(({ services }) =>
    services.rows.get(problem.id)?.actions.includes("promote"),
  );
  return (
    <li className="problem">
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
        {showsLog && <LastLines taskId={problem.taskId} />}
      </div>
      {isHeld && <ActionButton action={{ kind: "promote", serviceId: id }} />}
      {isFirst && kind === "node" && <RetryMoves nodeId={id} />}
      {hasLogs && (isFirst || kind === "backup") && (
        <a className="button" href={href("services", id, "logs")} aria-label={`Logs of ${name}`}>
          Logs
        </a>
      )}
    </li>
  );
});

/** The problems of a stack, or of one service or node. */
export function Incidents({ id, stack }: { id?: string; stack?: string }) {
  const services = useRows("services").filter((it) => it.stack === stack || it.id === id);
  const ids = services.length === 0 ? [id ?? ""] : services.map((it) => it.id);
  return ids.map((it) => <ProblemNotice key={it} id={it} />);
}

function ProblemNotice({ id }: { id: string }) {
  const problem = useMirror(({ problems }) => problems.rows.get(id));
  return (
    problem && (
      <Notice tone={problem.severity}>
        <strong>{problem.title}</strong>
        <Reasons reasons={problem.reasons} />
        <LastLines taskId={problem.taskId} />
      </Notice>
    )
  );
}

/** Returns the task that has stopped last in the same slot, if it has failed. A restart may have replaced it already. */
function findCrash(mirror: ViewMirror, taskId: string): TaskSummary | undefined {
  const task = mirror.tasks.rows.get(taskId);
  const [last] = [...mirror.tasksOfService(task?.serviceId ?? "").values()]
    .filter(({ isActive, name }) => !isActive && name === task?.name)
    .sort((left, right) => right.changedAt - left.changedAt);
  return last?.state === "FAILED" && last.isOutdated === task?.isOutdated ? last : undefined;
}

function LastLines({ taskId }: { taskId: string }) {
  const crash = useMirror((mirror) => findCrash(mirror, taskId));
  const { value } = useQuery("excerpt", crash && { taskId: crash.id });
  // The previous crash stays until the next one has loaded, so that a crash loop does not make the page jump.
  const [shown, setShown] = useState<{ name: string; lines: readonly string[] }>();
  if (crash && value && value.lines !== shown?.lines)
    setShown({ name: crash.name, lines: value.lines });
  if (!crash || !shown?.lines.length) return null;
  return (
    <figure className="last-lines">
      <figcaption>Last log lines of {shown.name}</figcaption>
      <pre className="excerpt">{Anser.ansiToText(shown.lines.join("\n"))}</pre>
    </figure>
  );
}
