// The screens that show the result of one query.
import { Fragment, type ReactNode } from "react";
import { formatBytes } from "../../../../format/quantity.ts";
import type {
  JobSummary,
  NetworkSummary,
  ResourceSummary,
  RouteSummary,
  VolumeSummary,
} from "../../../../view-model/areas/inventory.ts";
import type { Listing } from "../../../../view-model/tables.ts";
import { Answered } from "../components/answer.tsx";
import { ExternalLink } from "../components/external-link.tsx";
import type { IconName } from "../components/icon.tsx";
import { Card, PageHead, Search } from "../components/layout.tsx";
import { Empty } from "../components/states.tsx";
import { Badge, capitalize, type Tone } from "../components/status.tsx";
import { type Column, Table } from "../components/table.tsx";
import { CellName, NameLink, Reference, Time } from "../components/text.tsx";
import { useMirror } from "../data/live.ts";
import { byName, filterRows } from "../data/order.ts";
import { type Answer, useQuery } from "../data/query.ts";
import { useParameter } from "../location.ts";
import { ActionButton } from "../panels/actions.tsx";
import { EventList } from "../panels/records.tsx";

const tones: Readonly<Record<string, Tone>> = {
  running: "busy",
  succeeded: "ok",
  valid: "ok",
  failed: "error",
  expired: "error",
};
const badge = (word: string) => (word ? <Badge tone={tones[word] ?? "idle"} label={word} /> : "–");

const jobColumns: readonly Column<JobSummary>[] = [
  { title: "Job", sortBy: ({ name }) => name, cell: (row) => <NameLink to="services" row={row} /> },
  {
    title: "Result",
    width: 120,
    sortBy: ({ result }) => result,
    cell: ({ result }) => badge(result),
  },
  {
    title: "Schedule",
    from: "medium",
    cell: ({ schedule }) => (schedule ? <code>{schedule}</code> : "–"),
  },
  {
    title: "Last run",
    width: 128,
    sortBy: ({ lastAt }) => lastAt,
    cell: ({ lastAt }) => <Time at={lastAt} />,
  },
  {
    title: "Next run",
    from: "medium",
    sortBy: ({ nextAt }) => nextAt,
    cell: ({ nextAt }) => <Time at={nextAt} />,
  },
  { title: "Error", from: "wide", cell: ({ error }) => error || "–" },
];

export const routeColumns: readonly Column<RouteSummary>[] = [
  {
    title: "Route",
    sortBy: ({ name }) => name,
    cell: ({ name, url }) => <ExternalLink url={url}>{name}</ExternalLink>,
  },
  {
    title: "Service",
    from: "medium",
    sortBy: ({ serviceName }) => serviceName,
    cell: ({ serviceId, serviceName }) => (
      <Reference to="services" id={serviceId} fallback={serviceName} />
    ),
  },
  { title: "Port", width: 80, from: "medium", cell: ({ port }) => port },
  {
    title: "Backends",
    width: 100,
    cell: ({ healthyBackends, backends }) => (
      <Badge
        tone={healthyBackends === 0 ? "error" : healthyBackends < backends ? "warning" : "ok"}
        label={`${healthyBackends}/${backends}`}
      />
    ),
  },
  {
    title: "Certificate",
    width: 140,
    from: "medium",
    cell: ({ certificate }) => badge(certificate),
  },
  {
    title: "Expires",
    width: 140,
    from: "wide",
    sortBy: ({ expiresAt }) => expiresAt,
    cell: ({ expiresAt }) => <Time at={expiresAt} />,
  },
];

const volumeColumns: readonly Column<VolumeSummary>[] = [
  { title: "Volume", sortBy: ({ name }) => name, cell: ({ name }) => <CellName name={name} /> },
  {
    title: "Nodes",
    width: "12%",
    from: "medium",
    cell: ({ nodeIds }) => <References to="nodes" ids={nodeIds} />,
  },
  {
    title: "Copy",
    width: 92,
    sortBy: ({ copy }) => copy,
    cell: ({ copy }) => capitalize(copy) || "–",
  },
  {
    title: "Last used",
    width: 128,
    from: "wide",
    cell: ({ lastUse }) => <span title={lastUse}>{lastUse.replace(/ by .*/, "") || "–"}</span>,
  },
  {
    title: "Status",
    width: 84,
    from: "medium",
    sortBy: ({ status }) => status,
    cell: ({ status }) => capitalize(status),
  },
  {
    title: "Size",
    width: 80,
    sortBy: ({ bytes }) => bytes ?? -1,
    cell: ({ bytes }) => (bytes === undefined ? "–" : formatBytes(bytes)),
  },
  {
    title: "Driver",
    width: "9%",
    from: "wide",
    cell: ({ driver, scope }) => (scope === "cluster" ? `${driver} (cluster)` : driver),
  },
  { title: "Used by", from: "medium", cell: ({ users }) => users.join(", ") || "–" },
];

const resourceColumns: readonly Column<ResourceSummary>[] = [
  { title: "Name", sortBy: ({ name }) => name, cell: ({ name }) => <CellName name={name} /> },
  {
    title: "Used by",
    sortBy: ({ serviceIds }) => serviceIds.length,
    cell: ({ serviceIds }) => <References to="services" ids={serviceIds} />,
  },
  {
    title: "Stack",
    width: 130,
    from: "medium",
    sortBy: ({ stack }) => stack,
    cell: ({ stack }) => stack || "–",
  },
];

const createdColumn: Column<ResourceSummary> = {
  title: "Created",
  width: 140,
  from: "medium",
  sortBy: ({ createdAt }) => createdAt,
  cell: ({ createdAt }) => <Time at={createdAt} />,
};

export const fileColumns: Readonly<
  Record<"secrets" | "configs", readonly Column<ResourceSummary>[]>
> = {
  secrets: [
    ...resourceColumns,
    createdColumn,
    {
      title: "Action",
      width: 96,
      cell: ({ name }) => (
        <ActionButton action={{ kind: "rotate-secret", name, data: "" }} of={name} />
      ),
    },
  ],
  configs: [
    {
      title: "Name",
      sortBy: ({ name }) => name,
      cell: ({ name }) => <NameLink to="configs" row={{ id: name, name }} />,
    },
    ...resourceColumns.slice(1),
    createdColumn,
  ],
};

const networkColumns: readonly Column<NetworkSummary>[] = [
  ...resourceColumns,
  { title: "Driver", width: 100, from: "wide", cell: ({ driver }) => driver || "–" },
  {
    title: "Subnets",
    width: 160,
    from: "medium",
    cell: ({ subnets }) => subnets.join(", ") || "–",
  },
];

/** A row has one line, so the tooltip names the objects that do not fit. */
function References({ to, ids }: { to: "nodes" | "services"; ids: readonly string[] }) {
  const names = useMirror((mirror) =>
    ids.map((id) => mirror[to].rows.get(id)?.name ?? id).join(", "),
  );
  if (ids.length === 0) return "–";
  return (
    <span title={names}>
      {ids.length > 2 && (
        <span className="muted">
          {ids.length} {to}:{" "}
        </span>
      )}
      {ids.map((id, index) => (
        <Fragment key={id}>
          {index > 0 && ", "}
          <Reference to={to} id={id} />
        </Fragment>
      ))}
    </span>
  );
}

export function Files({ noun }: { noun: "secrets" | "configs" }) {
  return (
    <ListScreen
      noun={noun}
      subtitle={`Files that the swarm gives to tasks${noun === "secrets" ? ". Their contents are not shown." : ""}`}
      source={`A stack's ${noun} come from the ${noun} section of its Compose file.`}
      tools={
        noun === "secrets" && (
          <ActionButton
            action={{ kind: "create-secret", name: "", stack: "", data: "" }}
            isPrimary
          />
        )
      }
      columns={fileColumns[noun]}
      answer={useQuery(noun, {})}
      order={byName}
    />
  );
}

export function Networks() {
  return (
    <ListScreen
      noun="networks"
      subtitle="Networks and the services on them"
      source="Each stack gets a network when it is deployed."
      columns={networkColumns}
      answer={useQuery("networks", {})}
      order={byName}
    />
  );
}

export function Jobs() {
  return (
    <ListScreen
      noun="jobs"
      subtitle="Cron jobs and one-time jobs"
      source="A service with a schedule, or one that runs to completion, appears here."
      columns={jobColumns}
      answer={useQuery("jobs", {})}
    />
  );
}

export function Routes() {
  const answer = useQuery("routes", {});
  return (
    <ListScreen
      noun="routes"
      subtitle="Host names that the gateway serves"
      source="A service gets a route from a label in its Compose file."
      columns={routeColumns}
      tools={
        answer.value?.isEnabled === false && (
          <ActionButton action={{ kind: "enable-https", email: "" }} isPrimary />
        )
      }
      answer={answer}
    />
  );
}

export function Volumes() {
  return (
    <ListScreen
      noun="volumes"
      subtitle="Local and cluster volumes"
      source="A volume is created when a service first mounts it."
      columns={volumeColumns}
      answer={useQuery("volumes", {})}
    />
  );
}

export function Events() {
  const [filter, setFilter] = useParameter("q");
  return (
    <>
      <PageHead
        title="Events"
        subtitle={
          <>
            For older events, run <code>swarmctl events --since 8h</code>
          </>
        }
      >
        <Search label="Filter events" value={filter} onChange={setFilter} />
      </PageHead>
      <Card>
        <EventList filter={filter} />
      </Card>
    </>
  );
}

interface ListScreenProps<Row> {
  readonly noun: IconName;
  readonly subtitle: string;
  /** Says where rows come from, while there are none. */
  readonly source: string;
  readonly tools?: ReactNode;
  readonly columns: readonly Column<Row>[];
  readonly answer: Answer<Listing<Row>>;
  readonly order?: (left: Row, right: Row) => number;
}

function ListScreen<Row extends { readonly id: string; readonly name: string }>({
  noun,
  subtitle,
  source,
  tools,
  columns,
  answer,
  order,
}: ListScreenProps<Row>) {
  const [filter, setFilter] = useParameter("q");
  const title = capitalize(noun);
  const empty = filter ? (
    <Empty icon="search" title={`No matching ${noun}`} />
  ) : (
    <Empty icon={noun} title={`No ${noun} yet`}>
      {source}
    </Empty>
  );
  return (
    <>
      <PageHead title={title} subtitle={subtitle}>
        <Search label={`Filter ${noun}`} value={filter} onChange={setFilter} />
        {tools}
      </PageHead>
      <Card>
        <Answered answer={answer}>
          {({ rows }) => (
            <Table
              label={title}
              columns={columns}
              rows={filterRows(order ? rows.toSorted(order) : rows, filter, ({ name }) => name)}
              empty={empty}
            />
          )}
        </Answered>
      </Card>
    </>
  );
}

interface ListCardProps<Row> extends Pick<ListScreenProps<Row>, "answer" | "columns" | "noun"> {
  readonly title?: string;
  readonly isShown: (row: Row) => boolean;
  /** Omits the card unless it has rows or a failure. */
  readonly isOptional?: boolean;
}

/** A part of a listing, on another screen. */
export function ListCard<Row extends { readonly id: string }>({
  noun,
  title = capitalize(noun),
  columns,
  answer,
  isShown,
  isOptional,
}: ListCardProps<Row>) {
  if (isOptional && !answer.failure && !answer.value?.rows.some(isShown)) return null;
  return (
    <Card title={title}>
      <Answered answer={answer}>
        {({ rows }) => (
          <Table
            label={title}
            columns={columns}
            rows={rows.filter(isShown)}
            empty={<Empty icon={noun} title={`No ${noun}`} />}
          />
        )}
      </Answered>
    </Card>
  );
}
