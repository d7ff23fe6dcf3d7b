// The node's Prometheus metrics, named as in SwarmKit. Loaded only when metrics are enabled, because the library is
// slow to load.

import type { ServerInterceptor } from "@grpc/grpc-js";
import { enumNumbers } from "@swarmkit/proto";
import type { NodeStatusState, TaskState } from "@swarmkit/proto/types";
import { type CertificateRecord, certificateRecords } from "@swarmkit/spec/gateway";
import { backupKey, backupRecords, pressures, pressuresOf } from "@swarmkit/spec/local-data";
import { detectors, type Problem } from "@swarmkit/spec/problems";
import { collectDefaultMetrics, Gauge, Histogram, Registry } from "prom-client";
import type { Load } from "../../../core/lib/load.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { findRecord, listRecords } from "../../../core/records/records.ts";
import type { Commit, TableName } from "../../../core/store/types.ts";
import type { UsageSummary } from "../../../core/usage/usage-recorder.ts";
import { countCalls } from "./count-calls.ts";
import type { ManagerFacts, Meter, Timed } from "./meter.ts";
import { schedulingDelays } from "./scheduling-delay.ts";
import { ServiceMetrics } from "./service-metrics.ts";
import { addUsageMetrics } from "./usage-metrics.ts";

const timed: Readonly<Record<Timed, string>> = {
  raft_transaction_latency: "Time to commit a Raft transaction.",
  raft_snapshot_latency: "Time to encode and save a snapshot of the store.",
  store_write_tx_latency: "Time to commit the transaction of an API request.",
  store_read_tx_latency: "Time for a quorum to confirm a read.",
  store_batch_latency: "Time to commit a batch of the leader's internal updates.",
  dispatcher_scheduling_delay: "Time for a task to go from NEW to RUNNING.",
};

/** Tables for which only the total count is exported. */
const counted = ["service", "network", "secret", "config"] as const satisfies readonly TableName[];

/** Overlay network statistics of a node. */
export interface NetworkFacts {
  readonly networks: number;
  /** Known endpoints of tasks and nodes. */
  readonly endpoints: number;
  /** Network changes that the kernel rejected. */
  readonly failures: number;
  /** DNS queries from tasks. */
  readonly questions: number;
  readonly unreachedNodes: number;
  readonly takenPorts: number;
}

const networkFacts: Readonly<Record<keyof NetworkFacts, readonly [string, string]>> = {
  networks: ["swarm_node_networks", "Number of overlay networks on this node."],
  endpoints: [
    "swarm_node_network_endpoints",
    "Number of task and node endpoints in this node's overlay networks.",
  ],
  failures: [
    "swarm_node_network_failures_total",
    "Total number of network changes that failed on this host.",
  ],
  questions: ["swarm_node_network_questions_total", "Total number of DNS queries from tasks."],
  unreachedNodes: [
    "swarm_node_network_unreached_nodes",
    "Number of nodes that are unreachable over overlay networks.",
  ],
  takenPorts: [
    "swarm_node_network_taken_ports",
    "Number of published ports in use by other programs on this host.",
  ],
};

export interface NodeFacts {
  /** Absent if the node does not support overlay networks. */
  readonly networks?: NetworkFacts;
  readonly usage?: () => Promise<UsageSummary | undefined>;
  readonly swarmId: string;
  readonly nodeId: string;
  readonly isManager: boolean;
  readonly certificateExpiry?: () => Millis;
  /** Loads of the components other than the manager. */
  readonly loads?: readonly Load[];
}

export class Metrics implements Meter {
  readonly interceptors: readonly ServerInterceptor[];
  readonly #registry = new Registry();
  readonly #services = new ServiceMetrics(this.#registry);
  readonly #problems = new Gauge({
    name: "swarm_problems",
    help: "Number of current problems. Only the leader exports it.",
    labelNames: ["code", "severity"],
    registers: [this.#registry],
  });
  readonly #timers: Readonly<Record<string, Histogram>>;
  /** Undefined until the node has joined a swarm. */
  #lookAtNode: (() => NodeFacts) | undefined;
  #lookAtManager: (() => ManagerFacts) | undefined;

  constructor() {
    const registers = [this.#registry];
    collectDefaultMetrics({ register: this.#registry });
    this.interceptors = [countCalls(this.#registry)];
    this.#timers = Object.fromEntries(
      Object.entries(timed).map(([name, help]) => [
        name,
        new Histogram({ name: `swarm_${name}_seconds`, help, registers }),
      ]),
    );
    this.#addNode();
    this.#addNetworks();
    addUsageMetrics(this.#registry, async () => await this.#lookAtNode?.().usage?.());
    this.#addManager();
    this.#addResilience();
    this.#addCertificates();
    this.#addLoads();
  }

  observe(what: Timed, durationMs: Millis): void {
    this.#timers[what]?.observe(durationMs / 1000);
  }

  committed(commit: Commit): void {
    for (const delayMs of schedulingDelays(commit))
      this.observe("dispatcher_scheduling_delay", delayMs);
    this.#services.handle(commit);
  }

  showNode(look: () => NodeFacts): void {
    this.#lookAtNode = look;
  }

  showManager(look: (() => ManagerFacts) | undefined): void {
    this.#lookAtManager = look;
  }

  /** Returns all metrics in the Prometheus text format. */
  async read(): Promise<{ readonly contentType: string; readonly text: string }> {
    const manager = this.#lookAtManager?.();
    this.#showProblems(manager?.isLeading ? (await manager.problems.update()).problems : undefined);
    this.#services.refresh(manager?.isLeading ? manager.view : undefined);
    return { contentType: this.#registry.contentType, text: await this.#registry.metrics() };
  }

  #showProblems(problems: readonly Problem[] | undefined): void {
    this.#problems.reset();
    if (problems === undefined) return;
    // The zeros tell a healthy swarm from one without a leader.
    for (const code of detectors.flatMap(({ codes }) => Object.keys(codes)))
      for (const severity of ["error", "warning"]) this.#problems.set({ code, severity }, 0);
    for (const { codes, severity } of problems)
      for (const code of codes) this.#problems.inc({ code, severity });
  }

  #addNode(): void {
    this.#addGauge({
      name: "swarm_node_info",
      help: "Swarm ID and node ID of this node.",
      labelNames: ["swarm_id", "node_id"],
      collect: (gauge) => {
        const { swarmId, nodeId } = this.#lookAtNode?.() ?? {};
        if (nodeId !== undefined) gauge.set({ swarm_id: swarmId, node_id: nodeId }, 1);
      },
    });
    this.#addGauge({
      name: "swarm_node_manager",
      help: "Whether this node is a manager.",
      collect: (gauge) => gauge.set(Number(this.#lookAtNode?.().isManager ?? false)),
    });
  }

  #addNetworks(): void {
    for (const [fact, [name, help]] of Object.entries(networkFacts)) {
      const key = fact as keyof NetworkFacts;
      const collect = (gauge: Gauge): void => gauge.set(this.#lookAtNode?.().networks?.[key] ?? 0);
      this.#addGauge({ name, help, collect });
    }
  }

  /** On a worker these metrics are all 0, as in SwarmKit. */
  #addManager(): void {
    this.#addGauge({
      name: "swarm_manager_leader",
      help: "Whether this manager is the leader.",
      collect: (gauge) => gauge.set(Number(this.#lookAtManager?.().isLeading ?? false)),
    });
    for (const table of counted) {
      this.#addGauge({
        name: `swarm_manager_${table}s_total`,
        help: `Number of ${table} objects in the store.`,
        collect: (gauge) => gauge.set(this.#lookAtManager?.().view.count(table) ?? 0),
      });
    }
    this.#addGauge({
      name: "swarm_manager_nodes",
      help: "Number of nodes in the store, by state.",
      labelNames: ["state"],
      collect: (gauge) => {
        const nodes = this.#lookAtManager?.().view.find("node", { by: "all" }) ?? [];
        showStates(gauge, namesOf<NodeStatusState>("NodeStatusState"), nodes);
      },
    });
    this.#addGauge({
      name: "swarm_manager_tasks_total",
      help: "Number of tasks in the store, by state.",
      labelNames: ["state"],
      collect: (gauge) => {
        const tasks = this.#lookAtManager?.().view.find("task", { by: "all" }) ?? [];
        showStates(gauge, namesOf<TaskState>("TaskState"), tasks);
      },
    });
  }

  #addResilience(): void {
    this.#addGauge({
      name: "swarm_manager_members",
      help: "Number of managers in the Raft group, by whether this manager can reach them.",
      labelNames: ["state"],
      collect: (gauge) => {
        const members = this.#lookAtManager?.().members ?? [];
        showStates(
          gauge,
          ["REACHABLE", "UNREACHABLE"],
          members.map(({ reachability: state }) => ({ status: { state } })),
        );
      },
    });
    this.#addGauge({
      name: "swarm_manager_pressured_nodes",
      help: "Number of nodes that are short of a resource.",
      labelNames: ["resource"],
      collect: (gauge) => {
        const nodes = this.#lookAtManager?.().view.find("node", { by: "all" }) ?? [];
        const all = nodes.flatMap(pressuresOf);
        for (const resource of pressures) {
          gauge.set({ resource }, all.filter((one) => one === resource).length);
        }
      },
    });
    this.#addGauge({
      name: "swarm_manager_backup_timestamp_seconds",
      help: "Unix time of the latest scheduled backup, or 0 if there is none.",
      collect: (gauge) => {
        const view = this.#lookAtManager?.().view;
        gauge.set(((view && findRecord(view, backupRecords, backupKey))?.savedAt ?? 0) / 1000);
      },
    });
  }

  #addCertificates(): void {
    this.#addGauge({
      name: "swarm_node_certificate_expiry_timestamp_seconds",
      help: "Unix time at which this node's certificate expires, or 0 before it has joined a swarm.",
      collect: (gauge) => gauge.set((this.#lookAtNode?.().certificateExpiry?.() ?? 0) / 1000),
    });
    const add = (name: string, help: string, read: (record: CertificateRecord) => number): void =>
      this.#addGauge({
        name,
        help,
        labelNames: ["name", "source"],
        collect: (gauge) => {
          gauge.reset();
          const view = this.#lookAtManager?.().view;
          for (const record of view ? listRecords(view, certificateRecords).values() : []) {
            const source = record.isUploaded ? "uploaded" : "acme";
            gauge.set({ name: record.name, source }, read(record));
          }
        },
      });
    add(
      "swarm_gateway_certificate_expiry_timestamp_seconds",
      "Unix time at which a gateway certificate expires, or 0 if it has not been issued yet.",
      ({ notAfter }) => notAfter / 1000,
    );
    add(
      "swarm_gateway_certificate_failures",
      "Failed attempts to order a gateway certificate since the last success.",
      ({ attempts, isOrdering }) => attempts - Number(isOrdering),
    );
  }

  #addLoads(): void {
    const add = (name: string, help: string, field: "used" | "max"): void =>
      this.#addGauge({
        name,
        help,
        labelNames: ["name"],
        collect: (gauge) => {
          const ofManager = this.#lookAtManager?.().loads ?? [];
          for (const load of [...ofManager, ...(this.#lookAtNode?.().loads ?? [])]) {
            gauge.set({ name: load.name }, load[field]);
          }
        },
      });
    add("swarm_manager_load", "Current usage of a bounded queue, table or buffer.", "used");
    add("swarm_manager_load_max", "Capacity of a bounded queue, table or buffer.", "max");
  }

  #addGauge(options: {
    readonly name: string;
    readonly help: string;
    readonly labelNames?: readonly string[];
    readonly collect: (gauge: Gauge) => void;
  }): void {
    const { name, help, labelNames = [], collect } = options;
    const gauge: Gauge = new Gauge({
      name,
      help,
      labelNames: [...labelNames],
      registers: [this.#registry],
      collect: () => {
        gauge.reset();
        collect(gauge);
      },
    });
  }
}

function namesOf<State extends string>(name: "NodeStatusState" | "TaskState"): readonly State[] {
  return Object.keys(enumNumbers[name]) as State[];
}

/** States with a count of zero are exported too. */
function showStates<State extends string>(
  gauge: Gauge,
  states: readonly State[],
  objects: readonly { readonly status: { readonly state: State } }[],
): void {
  const counts = new Map<State, number>(states.map((state) => [state, 0]));
  for (const { status } of objects) counts.set(status.state, (counts.get(status.state) ?? 0) + 1);
  for (const [state, count] of counts) gauge.set({ state: state.toLowerCase() }, count);
}
