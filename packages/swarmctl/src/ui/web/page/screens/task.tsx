import type { TaskSummary } from "../../../../view-model/summaries.ts";
import { Reasons } from "../components/advice.tsx";
import { Answered } from "../components/answer.tsx";
import { Card, Facts, PageHead, Tabs } from "../components/layout.tsx";
import { capitalize } from "../components/status.tsx";
import { Reference, Time } from "../components/text.tsx";
import { useMirror } from "../data/live.ts";
import { useQuery } from "../data/query.ts";
import { href } from "../location.ts";
import { Console } from "../panels/console.tsx";
import { Containers } from "../panels/containers.tsx";
import { Logs } from "../panels/logs.tsx";
import { Inspect } from "../panels/records.tsx";
import { TaskBadge } from "../panels/task-table.tsx";
import { UsageCharts } from "../panels/usage-charts.tsx";
import { NotFound } from "./not-found.tsx";

const tabs = { "": "Summary", logs: "Logs", console: "Console", inspect: "Inspect" };

export function Task({ id, tab }: { id: string; tab: string }) {
  const task = useMirror(({ tasks }) => tasks.rows.get(id));
  if (task === undefined) return <NotFound kind="task" />;
  const parent = (
    <>
      <a href={href("services")}>Services</a>/<Reference to="services" id={task.serviceId} />
    </>
  );
  return (
    <>
      <PageHead title={task.name} parent={parent} badge={<TaskBadge task={task} />} />
      <Tabs tabs={tabs} current={tab} hrefOf={(next) => href("tasks", id, next)} />
      {tab === "" && <Summary task={task} />}
      {tab === "logs" && <Logs kind="task" id={id} />}
      {tab === "console" && <Console tasks={[task]} />}
      {tab === "inspect" && <Inspect kind="task" id={id} />}
    </>
  );
}

function Summary({ task }: { task: TaskSummary }) {
  const { id, nodeId, image, desiredState, changedAt, error, phase } = task;
  return (
    <>
      <div className="columns">
        <Card title="Status">
          <Answered answer={useQuery("explain", { taskId: id })}>
            {({ title, reasons }) => (
              <div className="card-body">
                <strong>{title}</strong>
                <Reasons reasons={reasons} />
              </div>
            )}
          </Answered>
        </Card>
        <Card title="Details">
          <Facts
            facts={{
              ID: <code>{id}</code>,
              Node: <Reference to="nodes" id={nodeId} />,
              Image: image,
              "Desired state": capitalize(desiredState.toLowerCase()),
              Changed: <Time at={changedAt} />,
              Error: error,
            }}
          />
        </Card>
      </div>
      {task.containers && <Containers task={task} />}
      {phase === "running" && <UsageCharts kind="task" id={id} />}
    </>
  );
}
