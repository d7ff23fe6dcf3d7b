import { formatBytes } from "../../../../format/quantity.ts";
import type {
  AutoscaleSummary,
  Resources,
  RolloutSummary,
  ServiceSummary,
} from "../../../../view-model/summaries.ts";
import { Sentence } from "../components/advice.tsx";
import { ExternalLink } from "../components/external-link.tsx";
import { Card, Facts, PageHead, Tabs } from "../components/layout.tsx";
import { Empty } from "../components/states.tsx";
import {
  Badge,
  Bar,
  capitalize,
  HealthBadge,
  Legend,
  TaskBar,
  type Tone,
} from "../components/status.tsx";
import { plural, Reference, Time, withoutDigest } from "../components/text.tsx";
import { useMirror, useRow, useRows, useTasks } from "../data/live.ts";
import { useQuery } from "../data/query.ts";
import { href, stackHref, useLocation } from "../location.ts";
import { ActionButton } from "../panels/actions.tsx";
import { Console } from "../panels/console.tsx";
import { DataCards } from "../panels/data-cards.tsx";
import { Logs } from "../panels/logs.tsx";
import { Incidents } from "../panels/problems.tsx";
import { EventList, History, Inspect } from "../panels/records.tsx";
import { ServiceTable } from "../panels/service-table.tsx";
import { TaskTable } from "../panels/task-table.tsx";
import { UsageCharts } from "../panels/usage-charts.tsx";
import { NotFound } from "./not-found.tsx";

const tabs = {
  "": "Summary",
  tasks: "Tasks",
  logs: "Logs",
  console: "Console",
  data: "Data",
  history: "History",
  events: "Events",
  inspect: "Inspect",
};

const rolloutTones: Readonly<Record<RolloutSummary["state"], Tone>> = {
  updating: "busy",
  paused: "warning",
  completed: "ok",
  "rolling back": "busy",
  "rollback paused": "warning",
  "rolled back": "idle",
};

export function Service({ id, tab }: { id: string; tab: string }) {
  const service = useRow("services", id);
  const isSearch = useLocation().query.has("range");
  const runId = useMirror((mirror) => mirror.resolveRun(service?.id ?? ""));
  if (service === undefined) return <NotFound kind="service" />;
  const { id: serviceId, name, stack, ownerId, health, actions, counts } = service;
  const parent = (
    <>
      <a href={href("services")}>Services</a>
      {stack && (
        <>
          /<a href={stackHref(stack)}>{stack}</a>
        </>
      )}
      {ownerId && (
        <>
          /<Reference to="services" id={ownerId} />
        </>
      )}
    </>
  );
  return (
    <>
      <PageHead title={name} parent={parent} badge={<HealthBadge health={health} />}>
        {actions.map((kind) => (
          <ActionButton
            key={kind}
            action={
              kind === "scale" ? { kind, serviceId, replicas: counts.desired } : { kind, serviceId }
            }
          />
        ))}
        {!ownerId && (
          <>
            <ActionButton
              action={{ kind: "image", serviceId, image: service.image.replace(/@.*/, "") }}
            />
            <ActionButton action={{ kind: "environment", serviceId, set: [], remove: [] }} />
          </>
        )}
        <ActionButton action={{ kind: "remove", serviceId }} />
      </PageHead>
      <Tabs tabs={tabs} current={tab} hrefOf={(next) => href("services", id, next)} />
      {tab === "" && <Summary service={service} />}
      {runId !== serviceId && ["tasks", "logs", "console"].includes(tab) && !isSearch && (
        <p className="row muted">
          Latest run: <Reference to="services" id={runId} />
        </p>
      )}
      {tab === "tasks" && <TaskTable owner="service" id={runId} />}
      {tab === "logs" && <Logs kind="service" id={serviceId} />}
      {tab === "console" && <ServiceConsole serviceId={runId} />}
      {tab === "data" && <DataCards services={[service]} />}
      {tab === "history" && <History serviceId={serviceId} />}
      {tab === "events" && (
        <Card title="Events">
          <EventList serviceId={serviceId} />
        </Card>
      )}
      {tab === "inspect" && <Inspect kind="service" id={serviceId} />}
    </>
  );
}

function ServiceConsole({ serviceId }: { serviceId: string }) {
  return <Console tasks={useTasks("service", serviceId)} />;
}

export function formatResources({ cpuCores, memoryBytes }: Resources): string {
  return (
    [cpuCores > 0 && plural(cpuCores, "CPU"), memoryBytes > 0 && formatBytes(memoryBytes)]
      .filter(Boolean)
      .join(", ") || "None"
  );
}

function Summary({ service }: { service: ServiceSummary }) {
  const { id, image, mode, ports, reservations, limits, autoscale } = service;
  const runs = useRows("services")
    .filter(({ ownerId }) => ownerId === id)
    .sort((left, right) => right.updatedAt - left.updatedAt);
  const isCron = mode === "cron";
  const routes = useQuery("routes", {}).value?.rows.filter(({ serviceId }) => serviceId === id);
  return (
    <>
      <Incidents id={id} />
      <div className="columns">
        {!isCron && <Rollout service={service} />}
        <Card
          title="Configuration"
          tools={
            !service.ownerId && (
              <ActionButton action={{ kind: "update-image", name: service.name }} />
            )
          }
        >
          <Facts
            facts={{
              Image: withoutDigest(image),
              Mode: capitalize(mode),
              Routes:
                !!routes?.length &&
                routes.map(({ url }) => (
                  <p key={url}>
                    <ExternalLink url={url} />
                  </p>
                )),
              Ports: ports.join(", ") || "None",
              "Reserved per task": formatResources(reservations),
              "Limit per task": formatResources(limits),
              Autoscaling: autoscale && <Autoscaling serviceId={id} policy={autoscale} />,
            }}
          />
        </Card>
      </div>
      {!isCron && <UsageCharts kind="service" id={id} />}
      {(isCron || runs.length > 0) && (
        <Card title="Runs">
          <ServiceTable services={runs} empty={<Empty icon="jobs" title="No runs yet" />} />
        </Card>
      )}
    </>
  );
}

function Rollout({ service: { counts, mode, name, rollout } }: { service: ServiceSummary }) {
  const { running, desired, starting, failing, completed } = counts;
  const isJob = mode.endsWith("-job");
  return (
    <Card
      title="Rollout"
      tools={
        rollout && (
          <>
            <Time at={rollout.completedAt || rollout.startedAt} />
            <Badge tone={rolloutTones[rollout.state]} label={rollout.state} />
            {rollout.isPausedByUser && <ActionButton action={{ kind: "resume", name }} />}
          </>
        )
      }
    >
      <div className="card-body stack rollout">
        <div className="row">
          <strong>
            {isJob
              ? `${plural(completed, "task")} completed`
              : `${running} of ${plural(desired, "task")} running`}
          </strong>
          <Legend
            labels={{
              ok: isJob && running > 0 && `${running} running`,
              idle: !isJob && completed > 0 && `${completed} completed`,
              busy: starting > 0 && `${starting} starting`,
              error: failing > 0 && `${failing} failing`,
            }}
          />
        </div>
        <TaskBar counts={counts} />
        {rollout && (
          <>
            <div className="row">
              <strong>{rollout.updated} up to date</strong>
              <Legend labels={{ idle: rollout.outdated > 0 && `${rollout.outdated} outdated` }} />
            </div>
            <Bar
              total={desired}
              segments={[
                { tone: "busy", value: rollout.updated },
                { tone: "idle", value: rollout.outdated },
              ]}
            />
          </>
        )}
        <p className="muted">
          <Sentence text={rollout?.message || "no update is in progress"} />
        </p>
      </div>
    </Card>
  );
}

function Autoscaling({
  serviceId,
  policy: { min, max, cpuPercent, memoryPercent },
}: {
  serviceId: string;
  policy: AutoscaleSummary;
}) {
  const { value, failure } = useQuery("autoscaling", { serviceId });
  const targets = [
    cpuPercent > 0 && `${cpuPercent}% CPU`,
    memoryPercent > 0 && `${memoryPercent}% memory`,
  ];
  return (
    <>
      {min} to {max} replicas at {targets.filter(Boolean).join(", ")}
      <p className="muted">{failure?.what ?? value?.text}</p>
    </>
  );
}
