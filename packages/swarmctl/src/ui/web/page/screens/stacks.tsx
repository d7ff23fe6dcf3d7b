// The list of stacks, and the screen of one stack.
import type { ServiceSummary, StackSummary } from "../../../../view-model/summaries.ts";
import { Answered } from "../components/answer.tsx";
import { Card, PageHead, Search, Tabs } from "../components/layout.tsx";
import { Empty } from "../components/states.tsx";
import { Badge, Bar, HealthBadge, type Tone } from "../components/status.tsx";
import { NameLink, plural, Time } from "../components/text.tsx";
import { useRow, useRows } from "../data/live.ts";
import { byHealth, filterRows } from "../data/order.ts";
import { useQuery } from "../data/query.ts";
import { href, stackHref, useParameter } from "../location.ts";
import { ActionButton } from "../panels/actions.tsx";
import { Incidents } from "../panels/problems.tsx";
import { StackHistory } from "../panels/records.tsx";
import { ServiceTable } from "../panels/service-table.tsx";
import { BackupStatuses } from "./backups.tsx";
import { fileColumns, ListCard, routeColumns, volumeColumns } from "./listings.tsx";
import { NotFound } from "./not-found.tsx";

const tabs = { "": "Services", routes: "Routes", data: "Data", history: "History" };
const outcomeTones: Readonly<Record<string, Tone>> = {
  deployed: "ok",
  "in progress": "busy",
  failed: "error",
};

export function Stacks() {
  const [filter, setFilter] = useParameter("q");
  const all = useRows("stacks", byHealth);
  const stacks = filterRows(all, filter, ({ health, name }) => `${name} ${health}`);
  return (
    <>
      <PageHead title="Stacks" subtitle={plural(all.length, "stack")}>
        <Search label="Filter stacks" value={filter} onChange={setFilter} />
        <DeployButton stack="" />
      </PageHead>
      {stacks.length === 0 ? (
        <Card>
          <Empty icon="stacks" title={filter ? "No matching stacks" : "No stacks yet"}>
            A stack is a set of services that is deployed from a Compose file.
          </Empty>
        </Card>
      ) : (
        <nav className="tiles" aria-label="Stacks">
          {stacks.map((row) => (
            <StackTile key={row.id} {...row} />
          ))}
        </nav>
      )}
    </>
  );
}

function StackTile({ name, health, services, running, desired }: StackSummary) {
  return (
    <a className="card tile stack-tile" href={stackHref(name)}>
      <span className="row">
        <span className="name">{name}</span>
        <HealthBadge health={health} />
      </span>
      <span className="muted">
        {plural(services, "service")} · {running}/{desired} tasks
      </span>
    </a>
  );
}

function DeployButton({ stack }: { stack: string }) {
  return (
    <ActionButton
      action={{ kind: "deploy", stack, file: "", variables: "", message: "", prunes: false }}
    />
  );
}

export function Stack({ id, tab }: { id: string; tab: string }) {
  const stack = useRow("stacks", decodeURIComponent(id));
  const all = useRows("services", byHealth);
  if (stack === undefined) return <NotFound kind="stack" />;
  const { name, health } = stack;
  const services = all.filter((it) => it.stack === name && it.ownerId === "");
  return (
    <>
      <PageHead
        title={name}
        parent={<a href={href("stacks")}>Stacks</a>}
        badge={<HealthBadge health={health} />}
      >
        <DeployButton stack={name} />
      </PageHead>
      <Tabs tabs={tabs} current={tab} hrefOf={(next) => href("stacks", id, next)} />
      {tab === "" && (
        <>
          <Incidents stack={name} />
          <Deployment stack={name} services={services} />
          <Card title="Services">
            <ServiceTable services={services} />
          </Card>
        </>
      )}
      {tab === "routes" && <StackRoutes services={services} />}
      {tab === "data" && <StackData stack={name} services={services} />}
      {tab === "history" && <StackHistory stack={name} />}
    </>
  );
}

interface Parts {
  readonly stack: string;
  readonly services: readonly ServiceSummary[];
}

/** Follows the latest deployment, whichever client runs it. */
function Deployment({ stack, services }: Parts) {
  const answer = useQuery("deployments", { stack });
  const [latest] = answer.value?.rows ?? [];
  const changing = services.filter(
    ({ health }) => health === "starting" || health === "updating" || health === "paused",
  );
  return (
    <Card
      title="Latest deployment"
      tools={
        latest && (
          <>
            <Time at={latest.createdAt} />
            <Badge tone={outcomeTones[latest.outcome] ?? "warning"} label={latest.outcome} />
          </>
        )
      }
    >
      <Answered answer={answer}>
        {() => (
          <div className="card-body stack">
            {latest && (
              <div>
                <strong>Revision {latest.number}</strong>
                {latest.author && ` by ${latest.author}`}
                <pre className="muted">{latest.changes}</pre>
              </div>
            )}
            {changing.map((service) => (
              <Progress key={service.id} service={service} />
            ))}
          </div>
        )}
      </Answered>
    </Card>
  );
}

function Progress({ service }: { service: ServiceSummary }) {
  const { counts, health, rollout } = service;
  const isUpdate = rollout !== undefined && health !== "starting";
  const done = isUpdate ? rollout.updated : counts.running;
  return (
    <div className="stack labeled">
      <div className="row">
        <NameLink to="services" row={service} />
        <span className="muted">
          {done} of {plural(counts.desired, "task")} {isUpdate ? "up to date" : "running"}
          {isUpdate && ` · ${rollout.message}`}
        </span>
      </div>
      <Bar total={counts.desired} segments={[{ tone: "busy", value: done }]} />
    </div>
  );
}

function StackRoutes({ services }: Pick<Parts, "services">) {
  return (
    <ListCard
      noun="routes"
      columns={routeColumns}
      answer={useQuery("routes", {})}
      isShown={({ serviceId }) => services.some(({ id }) => id === serviceId)}
    />
  );
}

function StackData({ stack, services }: Parts) {
  const isOwn = (row: { readonly stack: string }): boolean => row.stack === stack;
  const isUsed = (row: { readonly stack: string; readonly serviceIds: readonly string[] }) =>
    isOwn(row) || services.some(({ id }) => row.serviceIds.includes(id));
  return (
    <>
      <ListCard
        noun="volumes"
        columns={volumeColumns}
        answer={useQuery("volumes", {})}
        isShown={isOwn}
      />
      <BackupStatuses
        title="Backups"
        answer={useQuery("backupStatus", {})}
        names={services.map(({ name }) => name)}
      />
      <ListCard
        noun="secrets"
        columns={fileColumns.secrets}
        answer={useQuery("secrets", {})}
        isShown={isUsed}
      />
      <ListCard
        noun="configs"
        columns={fileColumns.configs}
        answer={useQuery("configs", {})}
        isShown={isUsed}
      />
    </>
  );
}
