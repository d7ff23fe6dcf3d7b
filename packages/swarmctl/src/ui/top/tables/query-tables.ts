// The tables that are fetched while they are shown. Each has the name of its query.
import { formatBytes } from "../../../format/quantity.ts";
import type { EventSummary } from "../../../view-model/areas/admin.ts";
import type {
  JobSummary,
  RevisionSummary,
  RouteSummary,
  VolumeSummary,
} from "../../../view-model/areas/inventory.ts";
import type { Outcome } from "../../../view-model/session.ts";
import type { Listing } from "../../../view-model/tables.ts";
import type { ViewName } from "../state.ts";
import { ageColumn, dueColumn, figureColumn, nameColumn, nodeNameOf } from "./columns.ts";
import type { Identified, Table } from "./table.ts";

const jobs: Table<JobSummary> = {
  empty: "No jobs.",
  list: ({ answers }) => rowsOf(answers.jobs),
  target: ({ id, name }) => ({ kind: "service", id, name }),
  detail: ({ error }) => [error],
  columns: [
    nameColumn,
    {
      title: "RESULT",
      key: "S",
      text: ({ result }) => result,
      tone: ({ result }) => (result === "failed" ? "bad" : "plain"),
    },
    { title: "SCHEDULE", text: ({ schedule }) => schedule, hideOrder: 1 },
    ageColumn("LAST RUN", ({ lastAt }) => lastAt),
    dueColumn("NEXT RUN", ({ nextAt }) => nextAt),
    { title: "ERROR", text: ({ error }) => error, tone: () => "bad", hideOrder: 2 },
  ],
};

const routes: Table<RouteSummary> = {
  empty: "No routes.",
  list: ({ answers }) => rowsOf(answers.routes),
  target: ({ serviceId, serviceName }) => ({ kind: "service", id: serviceId, name: serviceName }),
  columns: [
    nameColumn,
    { title: "SERVICE", text: ({ serviceName, port }) => `${serviceName}:${port}` },
    {
      ...figureColumn(
        "BACKENDS",
        (route) => route.healthyBackends,
        (healthy, { backends }) => `${healthy}/${backends}`,
      ),
      tone: ({ healthyBackends }) => (healthyBackends === 0 ? "bad" : "plain"),
    },
    {
      title: "CERTIFICATE",
      text: ({ certificate }) => certificate,
      tone: ({ certificate }) => (certificate === "failed" ? "bad" : "plain"),
      hideOrder: 1,
    },
    { ...dueColumn("EXPIRES", ({ expiresAt }) => expiresAt), hideOrder: 2 },
  ],
};

const volumes: Table<VolumeSummary> = {
  empty: "No volumes.",
  list: ({ answers }) => rowsOf(answers.volumes),
  target: () => undefined,
  detail: ({ name, users }) => [name, users.length === 0 ? "" : `Used by: ${users.join(", ")}`],
  columns: [
    nameColumn,
    { title: "STATUS", key: "S", text: ({ status }) => status },
    { title: "COPY", text: ({ copy }) => copy, hideOrder: 4 },
    { title: "SCOPE", text: ({ scope }) => scope, hideOrder: 2 },
    { title: "DRIVER", text: ({ driver }) => driver, hideOrder: 3 },
    {
      title: "NODES",
      text: ({ nodeIds }, data) => nodeIds.map((id) => nodeNameOf(id, data)).join(","),
    },
    figureColumn("SIZE", ({ bytes }) => bytes, formatBytes),
    { title: "USED BY", text: ({ users }) => users.join(","), hideOrder: 1 },
  ],
};

const events: Table<EventSummary & Identified> = {
  empty: "No events.",
  list: ({ answers }) =>
    rowsOf(answers.events).map((event) => ({
      ...event,
      id: `${event.at} ${event.objectId} ${event.message}`,
    })),
  target: ({ kind, objectId, name }) =>
    kind === "service" || kind === "task" || kind === "node"
      ? { kind, id: objectId, name }
      : undefined,
  detail: ({ at, name, message }) => [`${new Date(at).toJSON()}   ${name}`, message],
  columns: [
    ageColumn("AGE", ({ at }) => at),
    { title: "KIND", text: ({ kind }) => kind, hideOrder: 1 },
    nameColumn,
    { title: "ACTION", text: ({ action }) => action, hideOrder: 2 },
    { title: "MESSAGE", text: ({ message }) => message },
  ],
};

const history: Table<RevisionSummary & Identified> = {
  empty: "No revisions.",
  list: ({ answers }) => rowsOf(answers.history).map((row) => ({ ...row, id: String(row.number) })),
  target: ({ number }, { scope }) => scope && { ...scope, revision: number },
  detail: ({ changes }) => [changes],
  columns: [
    figureColumn(
      "REVISION",
      ({ number }) => number,
      (number, { isCurrent }) => `${isCurrent ? "* " : ""}${number}`,
    ),
    ageColumn("AGE", ({ createdAt }) => createdAt),
    { title: "CAUSE", text: ({ cause }) => cause, hideOrder: 1 },
    { title: "OUTCOME", key: "S", text: ({ outcome }) => outcome },
    { title: "CHANGES", text: ({ changes }) => changes },
  ],
};

type QueryView = "jobs" | "routes" | "volumes" | "events" | "history";

export const queryTables: Readonly<Record<QueryView, Table>> = {
  jobs,
  routes,
  volumes,
  events,
  history,
};

export function isQueryView(view: ViewName): view is QueryView {
  return Object.hasOwn(queryTables, view);
}

function rowsOf<Row>(answer: Outcome<Listing<Row>> | undefined): readonly Row[] {
  return answer?.ok ? answer.value.rows : [];
}
