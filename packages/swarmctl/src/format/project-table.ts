// The table of `swarmctl ps`: one row for each task that matters now, in the words of `docker ps`.

import type { Node, PortConfig, Service, Task } from "@swarmkit/proto/types";
import {
  compareSlots,
  isGlobal,
  isOfThisRun,
  isStopped,
  isTerminal,
  isWanted,
  mayBeRunning,
  shortenImageName,
} from "@swarmkit/spec";
import { routesOf } from "@swarmkit/spec/gateway";
import { isInOvertime, isUnhealthy } from "@swarmkit/spec/health";
import { findNextRun, isCronJob } from "@swarmkit/spec/releases";
import { nodeName } from "./names.ts";
import { formatPorts, isLoopbackPort } from "./rows/ports.ts";
import { toWord } from "./rows/row.ts";
import type { Table } from "./table.ts";
import { formatAgo, formatRelative, formatSpan, newestFirst, toMs } from "./time.ts";

export interface ProjectRow {
  readonly service: Service;
  /** Undefined in the only row of a service that has no task to show. */
  readonly task?: Task;
  /** The failed task that this one replaces, until this one runs. */
  readonly failed?: Task | undefined;
}

interface Facts {
  readonly nameOf: (service: Service) => string;
  readonly nodes: readonly Node[];
  readonly nowMs: number;
}

export function listProjectRows(
  services: readonly Service[],
  tasks: readonly Task[],
  showsHistory: boolean,
): readonly ProjectRow[] {
  const byService = Map.groupBy(tasks, ({ serviceId }) => serviceId);
  return services.flatMap((service): readonly ProjectRow[] => {
    const own = (byService.get(service.id) ?? []).toSorted(compareSlots);
    const places = Map.groupBy(own, (it) => (isGlobal(service.spec) ? it.nodeId : it.slot));
    const rows = [...places.values()].flatMap((place) => {
      const history = place.toSorted(newestFirst);
      return history.flatMap((task, index) => {
        const before = history[index + 1];
        const isRetry = before && hasFailed(before) && isWanted(task) && !hasStarted(task);
        const isShown = showsHistory || isOfNow(service, task, index === 0);
        return isShown ? { service, task, failed: isRetry ? before : undefined } : [];
      });
    });
    return rows.length > 0 ? rows : [{ service }];
  });
}

/** A task that has ended by itself is the state of its replica until another one replaces it. */
function isOfNow(service: Service, task: Task, isNewest: boolean): boolean {
  const { state } = task.status;
  if (!isTerminal(state)) return isWanted(task) || mayBeRunning(task);
  const isKept = task.desiredState !== "REMOVE" && isOfThisRun(task, service);
  return isNewest && isKept && (state === "COMPLETE" || hasFailed(task));
}

function hasFailed({ status: { state } }: Task): boolean {
  return state === "FAILED" || state === "REJECTED";
}

function hasStarted({ status: { state } }: Task): boolean {
  return state === "RUNNING" || isTerminal(state);
}

export function toProjectTable(rows: readonly ProjectRow[], facts: Facts): Table {
  const nodes = new Map(facts.nodes.map((node) => [node.id, node]));
  const cells = rows.map((row) => {
    const { failed, service, task } = row;
    const node = nodes.get(task?.nodeId ?? "");
    return [
      facts.nameOf(service) + (task?.slot ? `.${task.slot}` : ""),
      shortenImageName((task?.spec ?? service.spec.task).container?.image ?? ""),
      node ? nodeName(node) : (task?.nodeId ?? ""),
      task
        ? describeTask(task, failed !== undefined, node, facts.nowMs)
        : describeIdle(service, facts.nowMs),
      task && mayBeRunning(task) ? listAddresses(service, task).join(", ") : "",
      task?.status.err || (failed?.status.err ?? ""),
    ];
  });
  const columns = ["Name", "Image", "Node", "Status", "Ports", "Error"];
  return { columns, rows: cells, spares: ["Image"] };
}

function describeIdle({ spec }: Service, nowMs: number): string {
  if (isStopped(spec)) return "Stopped";
  const nextAt = isCronJob(spec) ? findNextRun(spec, nowMs) : undefined;
  if (nextAt !== undefined) return `Scheduled (${formatRelative(nextAt, nowMs)})`;
  return spec.replicated?.replicas === 0 ? "Scaled to 0" : "No tasks";
}

function describeTask(task: Task, isRetry: boolean, node: Node | undefined, nowMs: number): string {
  const { container, state, timestamp } = task.status;
  if (isTerminal(state)) {
    const hasExited = state === "COMPLETE" || (state === "FAILED" && container?.exitCode);
    const end = hasExited ? `Exited (${container?.exitCode ?? 0})` : toWord(state);
    return `${end} ${formatAgo(timestamp, nowMs)}`.trimEnd();
  }
  // The last report of a lost node says nothing about the present.
  if (node?.status.state === "DOWN") return "Unknown (node is down)";
  if (!isWanted(task)) return "Stopping";
  if (state === "RUNNING") {
    const span = formatSpan(nowMs - toMs(timestamp)) || "less than a second";
    if (isUnhealthy(task.status)) return `Unhealthy for ${span}`;
    return `Up ${span}${hasHealthCheck(task) ? " (healthy)" : ""}`;
  }
  const phase = isRetry ? "Restarting" : state === "STARTING" ? "Starting" : "Pending";
  if (isInOvertime(task.status)) return `${phase} (unhealthy)`;
  if (state === "PREPARING" && !isRetry) return "Preparing";
  return state === "STARTING" && hasHealthCheck(task) ? `${phase} (health: starting)` : phase;
}

/** Only the node knows whether the image has a check of its own. */
function hasHealthCheck({ spec }: Task): boolean {
  const [kind = "NONE"] = spec.container?.healthcheck?.test ?? [];
  return kind !== "NONE";
}

function listAddresses({ endpoint, spec }: Service, task: Task): readonly string[] {
  const isOnHost = ({ publishMode }: PortConfig): boolean => publishMode === "HOST";
  // A node reports the ports that it has chosen itself.
  const reported = task.status.portStatus?.ports ?? [];
  const own = reported.length > 0 ? reported : (task.endpoint?.ports ?? []).filter(isOnHost);
  const { local = [], open = [] } = Object.groupBy(own, (port) =>
    isLoopbackPort({ annotations: task.serviceAnnotations }, port) ? "local" : "open",
  );
  return [
    formatPorts([...(endpoint?.ports ?? []).filter((it) => !isOnHost(it)), ...open]),
    formatPorts(local).replaceAll("*:", "127.0.0.1:"),
    ...routesOf(spec).flatMap(({ host, path, redirect }) =>
      redirect ? [] : `https://${host}${path}`,
    ),
  ].filter((text) => text !== "");
}
