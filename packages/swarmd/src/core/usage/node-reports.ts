// Validates, filters and merges the usage reports of nodes. A report is a GetUsageResponse for one node.
import type {
  GetUsageRequest,
  GetUsageResponse,
  Node,
  ServiceUsage,
  UsageSample,
} from "@swarmkit/proto/types";
import { listLongRunning } from "@swarmkit/spec/pods";
import { nameOf } from "../engine-exchange/refusals.ts";
import type { Millis } from "../lib/time.ts";
import type { ReadView } from "../store/types.ts";
import { clamp, createSample, sumSamples } from "./samples.ts";

const reasonCharactersMax = 300;

export interface ReportContext {
  readonly node: Node;
  readonly request: GetUsageRequest;
  readonly view: ReadView;
  /** The leader's time for the node's last sample. Reports that will be merged must share it. */
  readonly endMs: Millis;
}

/** A worker is trusted only for its own host and tasks, because the autoscaler acts on these figures. */
export function acceptReport(report: GetUsageResponse, context: ReportContext): GetUsageResponse {
  const { node, request, view } = context;
  const nodeId = node.id;
  const tasks = uniqueBy(report.tasks, ({ taskId }) => taskId).flatMap((row) => {
    const task = view.get("task", row.taskId);
    if (task?.nodeId !== nodeId || task.status.state !== "RUNNING") return [];
    return {
      taskId: task.id,
      serviceId: task.serviceId,
      nodeId,
      recentCpuCores: clamp(row.recentCpuCores),
      hasDisk: row.hasDisk,
      hasNetwork: row.hasNetwork,
      containers: listLongRunning(task.spec).flatMap(({ name }) => {
        const own = row.containers.find((one) => one.name === name);
        if (own === undefined) return [];
        const latest = createSample(0, (figure) => own.latest[figure]);
        return { name, latest, recentCpuCores: clamp(own.recentCpuCores) };
      }),
      ...acceptSeries(row, context),
    };
  });
  const assigned = Map.groupBy(
    view.find("task", { by: "node", nodeId }),
    ({ serviceId }) => serviceId,
  );
  const services = uniqueBy(report.services, ({ serviceId }) => serviceId).flatMap((row) => {
    const { serviceId } = row;
    if (view.get("service", serviceId) === undefined) return [];
    const { history, latest } = acceptSeries(row, context);
    const taskCount = assigned.has(serviceId) ? Math.min(row.taskCount, view.count("task")) : 0;
    return { serviceId, taskCount, history, latest: taskCount > 0 ? latest : sumSamples([]) };
  });
  const nodes = report.nodes.slice(0, 1).map((row) => ({
    nodeId,
    cpuCount: row.cpuCount,
    memoryTotalBytes: clamp(row.memoryTotalBytes),
    diskUsedBytes: clamp(row.diskUsedBytes),
    diskTotalBytes: clamp(row.diskTotalBytes),
    ...acceptSeries(row, context),
  }));
  const unavailable = report.unavailable
    .slice(0, 1)
    .map(({ reason }) => ({ nodeId, reason: describeFailure(node, reason) }));
  return { nodes, services, tasks, unavailable, stepSeconds: request.stepSeconds };
}

/** `reason` can come from the node. */
export function describeFailure(node: Node, reason: string): string {
  return `${nameOf(node)} ${reason.slice(0, reasonCharactersMax)}`;
}

/** The report of a node that has no figures. */
export function failedReport(nodeId: string, reason: string): GetUsageResponse {
  return { nodes: [], services: [], tasks: [], unavailable: [{ nodeId, reason }], stepSeconds: 0 };
}

/** Keeps the rows that the request asks for. */
export function filterReport(
  report: GetUsageResponse,
  request: GetUsageRequest,
  serviceIds: ReadonlySet<string>,
): GetUsageResponse {
  const { historySeconds, withNodes, withServices, withTasks } = request;
  const isSelected = ({ serviceId }: { readonly serviceId: string }): boolean =>
    serviceIds.size === 0 || serviceIds.has(serviceId);
  const isComplete = report.nodes.length > 0 && !withServices && !withTasks;
  return {
    nodes: withNodes ? report.nodes : [],
    services: report.services.filter(
      (row) => withServices && isSelected(row) && (row.taskCount > 0 || historySeconds > 0),
    ),
    tasks: withTasks ? report.tasks.filter(isSelected) : [],
    unavailable: isComplete ? [] : report.unavailable,
    stepSeconds: report.stepSeconds,
  };
}

export function mergeReports(
  reports: readonly GetUsageResponse[],
  stepSeconds: number,
): GetUsageResponse {
  const byService = Map.groupBy(
    reports.flatMap(({ services }) => services),
    ({ serviceId }) => serviceId,
  );
  return {
    nodes: reports.flatMap(({ nodes }) => nodes),
    services: [...byService].map(([serviceId, rows]) => sumService(serviceId, rows)),
    tasks: reports.flatMap(({ tasks }) => tasks),
    unavailable: reports.flatMap(({ unavailable }) => unavailable),
    stepSeconds,
  };
}

function sumService(serviceId: string, rows: readonly ServiceUsage[]): ServiceUsage {
  const byTime = Map.groupBy(
    rows.flatMap(({ history }) => history),
    ({ timeMs }) => timeMs,
  );
  return {
    serviceId,
    taskCount: rows.reduce((sum, { taskCount }) => sum + taskCount, 0),
    latest: sumSamples(rows.map(({ latest }) => latest)),
    history: [...byTime]
      .sort(([left], [right]) => left - right)
      .map(([timeMs, points]) => sumSamples(points, timeMs)),
  };
}

type Series = Pick<ServiceUsage, "latest" | "history">;

function acceptSeries({ history, latest }: Series, { endMs, request }: ReportContext): Series {
  const isRequested = ({ timeMs }: UsageSample): boolean =>
    timeMs <= 0 &&
    -timeMs < request.historySeconds * 1000 &&
    timeMs % (request.stepSeconds * 1000) === 0;
  return {
    latest: createSample(0, (figure) => latest[figure]),
    history: uniqueBy(history.filter(isRequested), ({ timeMs }) => timeMs).map((point) =>
      createSample(endMs + point.timeMs, (figure) => point[figure]),
    ),
  };
}

function uniqueBy<T>(items: readonly T[], keyOf: (item: T) => string | number): readonly T[] {
  return items.length < 2 ? items : [...new Map(items.map((item) => [keyOf(item), item])).values()];
}
