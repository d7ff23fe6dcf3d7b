// The health of each long-running service. Only the leader exports it, so that a swarm has one current copy. Jobs and
// standalone containers are left out, because their names keep changing and their tasks are meant to exit.

import type { Service } from "@swarmkit/proto/types";
import { countOwn, isJob, isTerminal, isWanted } from "@swarmkit/spec";
import { autoscaleRecords, isAutoscaleProblem } from "@swarmkit/spec/autoscale";
import {
  currentKey,
  findBackupProblems,
  isInherited,
  repositoryRecords,
  statusRecords,
  swarmKey,
} from "@swarmkit/spec/backups";
import { inForce } from "@swarmkit/spec/in-force";
import { serviceMarkers } from "@swarmkit/spec/labels";
import { describeCurrent, isCronJob } from "@swarmkit/spec/releases";
import { Counter, Gauge, type Registry } from "prom-client";
import { findRecord, listRecords } from "../../../core/records/records.ts";
import type { Commit, ReadView } from "../../../core/store/types.ts";

const exportedServicesMax = 2000;

export class ServiceMetrics {
  /** By service ID. */
  readonly #exitCounts = new Map<string, number>();
  readonly #gauges: Readonly<
    Record<
      | "desired"
      | "running"
      | "updateFailed"
      | "autoscale"
      | "backupTime"
      | "backupFailing"
      | "omitted",
      Gauge
    >
  >;
  readonly #exits: Counter;

  constructor(registry: Registry) {
    const registers = [registry];
    const gauge = (name: string, help: string, labelNames = ["service"]): Gauge =>
      new Gauge({ name, help, labelNames, registers });
    this.#gauges = {
      desired: gauge("swarm_service_desired_tasks", "Number of tasks that a service should run."),
      running: gauge(
        "swarm_service_running_tasks",
        "Number of a service's running tasks on nodes that are up.",
      ),
      updateFailed: gauge(
        "swarm_service_update_failed",
        "Whether a failure has paused a service's update or rollback.",
      ),
      autoscale: gauge(
        "swarm_service_autoscale_blocked",
        "Whether an autoscaled service lacks metrics or cannot grow.",
      ),
      backupTime: gauge(
        "swarm_service_backup_timestamp_seconds",
        "Unix time of a service's latest successful backup, or 0 if there is none.",
      ),
      backupFailing: gauge(
        "swarm_service_backup_failing",
        "Whether a service's scheduled backup has failed, cannot run, is overdue or has lost its schedule.",
      ),
      omitted: gauge(
        "swarm_manager_omitted_services",
        "Number of services beyond the limit for health series.",
        [],
      ),
    };
    this.#exits = new Counter({
      name: "swarm_service_task_exits_total",
      help: "Total number of a service's tasks that exited or were rejected without being asked to stop.",
      labelNames: ["service"],
      registers,
    });
  }

  /** Counts exits as they are committed, because the store keeps only the last few tasks of a slot. */
  handle({ events }: Commit): void {
    for (const event of events) {
      if (event.table !== "task" || event.kind !== "update") continue;
      const {
        object: { serviceId, status },
        old,
      } = event;
      const count = this.#exitCounts.get(serviceId);
      const hasExited = isWanted(old) && isTerminal(status.state) && !isTerminal(old.status.state);
      if (count !== undefined && hasExited) this.#exitCounts.set(serviceId, count + 1);
    }
  }

  /** Called before each scrape. `view` is undefined unless this node is the leader. A counter starts at its first scrape. */
  refresh(view: ReadView | undefined): void {
    for (const metric of [...Object.values(this.#gauges), this.#exits]) metric.reset();
    const counts = new Map(this.#exitCounts);
    this.#exitCounts.clear();
    if (view === undefined) return;
    const services = view.find("service", { by: "all" }).filter(isLongRunning);
    this.#gauges.omitted.set(Math.max(0, services.length - exportedServicesMax));
    for (const service of services.slice(0, exportedServicesMax)) {
      const count = counts.get(service.id) ?? 0;
      this.#exitCounts.set(service.id, count);
      this.#show(view, service, count);
    }
    this.#showBackups(view);
  }

  #showBackups(view: ReadView): void {
    const isEnabled = findRecord(view, repositoryRecords, currentKey) !== undefined;
    const problems = findBackupProblems(view, Date.now());
    const failing = new Set(
      problems.filter(({ code }) => code.startsWith("backup-")).map(({ name }) => name),
    );
    for (const [service, { savedAt, serviceId }] of listRecords(view, statusRecords)) {
      // The exit counters have exactly the services that are within the limit.
      if (service === swarmKey ? !isEnabled : !this.#exitCounts.has(serviceId)) continue;
      const isOwn = !isInherited(savedAt, view.get("service", serviceId), Date.now());
      this.#gauges.backupTime.set({ service }, isOwn ? savedAt / 1000 : 0);
      this.#gauges.backupFailing.set({ service }, Number(failing.has(service)));
    }
  }

  #show(view: ReadView, service: Service, exitCount: number): void {
    const { autoscale, desired, running, updateFailed } = this.#gauges;
    const labels = { service: service.spec.annotations.name };
    const tasks = view.find("task", { by: "service", serviceId: service.id });
    const counts = countOwn(inForce(view, service), tasks, (nodeId) => view.get("node", nodeId));
    desired.set(labels, counts.wanted);
    running.set(labels, counts.running);
    updateFailed.set(labels, Number(describeCurrent(service, undefined).outcome === "failed"));
    this.#exits.inc(labels, exitCount);
    const record = findRecord(view, autoscaleRecords, service.id);
    if (record !== undefined) autoscale.set(labels, Number(isAutoscaleProblem(record)));
  }
}

function isLongRunning({ spec }: Service): boolean {
  return !isJob(spec) && !isCronJob(spec) && !(serviceMarkers.run in spec.annotations.labels);
}
