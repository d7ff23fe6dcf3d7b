// The list of stacks, and the screen of one stack.
import { stackCardsMax } from "../../../../view-model/areas/inventory.ts";
import type { ServiceSummary, StackSummary } from "../../../../view-model/summaries.ts";
import { FailureNotice } from "../components/answer.tsx";
import { ExternalLink } from "../components/external-link.tsx";
import { Card, PageHead, Search, Tabs } from "../components/layout.tsx";
import { Empty } from "../components/states.tsx";
import { Bar, HealthBadge } from "../components/status.tsx";
import { NameLink, plural } from "../components/text.tsx";
import { useRight, useRow, useRows } from "../data/live.ts";
import { byHealth, filterRows } from "../data/order.ts";
import { useQuery } from "../data/query.ts";
import { VariablesCard } from "../editor/variables-card.tsx";
import { href, setParameters, stackHref, useLocation, useParameter } from "../location.ts";
import { ActionButton } from "../panels/actions.tsx";
import { DataCards } from "../panels/data-cards.tsx";
import { Logs } from "../panels/logs.tsx";
import { Incidents } from "../panels/problems.tsx";
import { StackHistory } from "../panels/records.tsx";
import { ServiceTable } from "../panels/service-table.tsx";
import { StackFacts, StackGrid, useStackDetails, useStacks } from "../panels/stack-cards.tsx";
import { fileColumns, ListCard, routeColumns } from "./listings.tsx";
import { NotFound } from "./not-found.tsx";

const tabs = { "": "Summary", logs: "Logs", data: "Data", history: "History", routes: "Routes" };

export function Stacks() {
  const current = useLocation();
  const filter = current.query.get("q") ?? "";
  const [wanted, setPage] = useParameter("page");
  const all = useStacks();
  const stacks = filterRows(all, filter, ({ health, name }) => `${name} ${health}`);
  const pages = Math.ceil(stacks.length / stackCardsMax);
  const page = Math.max(1, Math.min(Math.floor(Number(wanted)) || 1, pages));
  const turn = (label: string, to: number) => (
    <button
      type="button"
      className="button"
      disabled={to < 1 || to > pages}
      onClick={() => setPage(String(to))}
    >
      {label}
    </button>
  );
  return (
    <>
      <PageHead title="Stacks" subtitle={plural(all.length, "stack")}>
        <Search
          label="Filter stacks"
          value={filter}
          onChange={(q) => setParameters(current, { q, page: "" })}
        />
        {useRight("services") && (
          <a className="button primary" href={href("deploy")}>
            Deploy a stack
          </a>
        )}
      </PageHead>
      {pages > 1 && (
        <nav className="row end" aria-label="Pages">
          {turn("Previous", page - 1)}
          <span className="muted" role="status">
            Page {page} of {pages}
          </span>
          {turn("Next", page + 1)}
        </nav>
      )}
      {stacks.length === 0 ? (
        <Card>
          <Empty icon="stacks" title={filter ? "No matching stacks" : "No stacks yet"}>
            A stack is a set of services that is deployed from a Compose file.
          </Empty>
        </Card>
      ) : (
        <StackGrid stacks={stacks.slice((page - 1) * stackCardsMax, page * stackCardsMax)} />
      )}
    </>
  );
}

export function Stack({ id, tab }: { id: string; tab: string }) {
  const stack = useRow("stacks", decodeURIComponent(id));
  const all = useRows("services", byHealth);
  const mayEdit = useRight("services");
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
        <ActionButton action={{ kind: "remove-stack", name }} />
        {mayEdit && (
          <a className="button primary" href={`${stackHref(name)}/edit`}>
            Edit
          </a>
        )}
      </PageHead>
      <Tabs tabs={tabs} current={tab} hrefOf={(next) => href("stacks", id, next)} />
      {tab === "" && (
        <>
          <Incidents stack={name} />
          <Release stack={stack} services={services} />
          <Card title="Services">
            <ServiceTable services={services} />
          </Card>
          <VariablesCard stack={name} />
        </>
      )}
      {tab === "logs" && <Logs kind="stack" id={name} />}
      {tab === "data" && <StackData stack={name} services={services} />}
      {tab === "history" && <StackHistory stack={name} />}
      {tab === "routes" && <StackRoutes services={services} />}
    </>
  );
}

interface Parts {
  readonly stack: string;
  readonly services: readonly ServiceSummary[];
}

/** Follows the latest deployment, whichever client runs it. */
function Release({ stack, services }: Pick<Parts, "services"> & { stack: StackSummary }) {
  const { failure, value } = useStackDetails([stack]);
  const [details] = value?.rows ?? [];
  const { outdated = [] } = details ?? {};
  const changing = services.filter(({ health }) => health === "starting" || health === "updating");
  return (
    <Card
      title="Release"
      tools={
        <>
          {outdated.length > 0 && <span className="muted">Newer for {outdated.join(", ")}</span>}
          <ActionButton
            action={{ kind: "update-images", stack: stack.name }}
            label={outdated.length > 0 ? "Update images" : "Check for newer images"}
          />
        </>
      }
    >
      {failure && <FailureNotice failure={failure} tone="warning" />}
      <div className="card-body release">
        <StackFacts details={details}>
          <dt>Address</dt>
          <dd>
            {details?.urls.length === 0 && (
              <span className="muted">No route or published port</span>
            )}
            {details?.urls.map((url) => (
              <p key={url}>
                <ExternalLink url={url} />
              </p>
            ))}
          </dd>
        </StackFacts>
        {changing.map((service) => (
          <Progress key={service.id} service={service} />
        ))}
      </div>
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
  const isUsed = (row: { readonly stack: string; readonly serviceIds: readonly string[] }) =>
    row.stack === stack || services.some(({ id }) => row.serviceIds.includes(id));
  return (
    <>
      <DataCards services={services} />
      <ListCard
        noun="secrets"
        columns={fileColumns.secrets}
        answer={useQuery("secrets", {})}
        isShown={isUsed}
        isOptional
      />
      <ListCard
        noun="configs"
        columns={fileColumns.configs}
        answer={useQuery("configs", {})}
        isShown={isUsed}
        isOptional
      />
    </>
  );
}
