// Finds the tasks that run without one of their resource limits. An engine discards those that its kernel lacks.
import type { Node, Service, TaskSpec } from "@swarmkit/proto/types";
import { isWanted } from "../../index.ts";
import { type Limit, readLabel, reportedLabels } from "../../labels.ts";
import { listContainers } from "../../pods/index.ts";
import { nameSome } from "../../text/index.ts";
import { nodeName, serviceName } from "../../text/names.ts";
import { type Verdicts, warning } from "../problem.ts";
import type { SwarmFacts } from "../swarm-facts.ts";

interface LimitRow {
  readonly name: string;
  readonly isSet: (spec: TaskSpec) => boolean;
  readonly remedy: string;
}

const boot = (option: string): string =>
  `add ${option} to the kernel's command line and reboot, or remove the setting`;

const limits: Readonly<Record<Limit, LimitRow>> = {
  cpu: {
    name: "CPU limit",
    isSet: ({ resources }) => (resources?.limits?.nanoCpus ?? 0) > 0,
    remedy: "enable the cpu cgroup controller, or remove the setting",
  },
  memory: {
    name: "memory limit",
    isSet: ({ resources }) => (resources?.limits?.memoryBytes ?? 0) > 0,
    remedy: boot("cgroup_enable=memory"),
  },
  pids: {
    name: "process limit",
    isSet: ({ container }) => (container?.pidsLimit ?? 0) > 0,
    remedy: "enable the pids cgroup controller, or remove the setting",
  },
  swap: {
    name: "swap limit",
    isSet: ({ resources }) => (resources?.swapBytes?.value ?? -1) >= 0,
    remedy: boot("'cgroup_enable=memory swapaccount=1'"),
  },
  swappiness: {
    name: "swappiness",
    isSet: ({ resources }) => (resources?.memorySwappiness?.value ?? -1) >= 0,
    remedy: "remove the setting, which only the memory controller of cgroup v1 supports",
  },
};

export function detectDiscardedLimits(
  service: Service,
  { nodesById, state }: SwarmFacts,
): Verdicts<"limit-discarded"> {
  const specs = listContainers(service.spec.task).map(({ spec }) => spec);
  const wanted = Object.entries(limits).filter(([, { isSet }]) => specs.some(isSet));
  if (wanted.length === 0) return [];
  const tasks = state.find("task", { by: "service", serviceId: service.id }).filter(isWanted);
  const nodes = [...new Set(tasks.flatMap(({ nodeId }) => nodesById.get(nodeId) ?? []))];
  const reasons = wanted.flatMap(([limit, { name, remedy }]) => {
    const hosts = nodes.filter((node) => discards(node, limit)).map(nodeName);
    if (hosts.length === 0) return [];
    const why = `the kernel of ${nameSome(hosts.sort())} cannot enforce its ${name}, so Docker Engine discards it`;
    return { why, remedy };
  });
  if (reasons[0] === undefined) return [];
  const name = serviceName(service);
  const title = `A resource limit of ${name} has no effect`;
  return [{ ...warning("limit-discarded", "service", name, title, reasons[0]), reasons }];
}

function discards({ description }: Node, limit: string): boolean {
  const text = readLabel(description?.engine?.labels, reportedLabels.discardedLimits) ?? "";
  return text.split(",").includes(limit);
}
