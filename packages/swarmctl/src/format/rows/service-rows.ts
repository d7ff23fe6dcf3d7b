import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { modeOf, type ServiceMode, shortenImageName, type TaskCounts } from "@swarmkit/spec";
import { formatPorts } from "./ports.ts";
import type { RowOf, Rows } from "./row.ts";

const headings = {
  ID: "ID",
  Image: "IMAGE",
  Mode: "MODE",
  Name: "NAME",
  Ports: "PORTS",
  Replicas: "REPLICAS",
} as const;

const modeWords: Readonly<Record<ServiceMode, string>> = {
  replicated: "replicated",
  global: "global",
  replicatedJob: "replicated job",
  globalJob: "global job",
};

export function toServiceRows(
  services: readonly Service[],
  counts: ReadonlyMap<string, TaskCounts>,
): Rows {
  const rows = services.map(({ id, spec, endpoint }): RowOf<typeof headings> => {
    const mode = modeOf(spec);
    return {
      values: {
        ID: id,
        Image: shortenImageName(spec.task.container?.image ?? ""),
        Mode: mode === undefined ? "" : modeWords[mode],
        Name: spec.annotations.name,
        // Includes host-mode ports, which `--publish` creates when no node supports the routing mesh.
        Ports: formatPorts(endpoint?.ports ?? []),
        Replicas: describeReplicas(spec, counts.get(id)),
      },
    };
  });
  return { headings, rows };
}

/** Formats `2/3`. Jobs also show their completed and total counts. */
function describeReplicas(spec: ServiceSpec, counts: TaskCounts | undefined): string {
  const { running = 0, wanted = 0, completed = 0 } = counts ?? {};
  const { globalJob, replicatedJob } = spec;
  // Docker does not count nodes that have completed the job as desired.
  if (globalJob !== undefined) {
    const all = Math.max(wanted, completed);
    return `${running}/${all - completed} (${completed}/${all} completed)`;
  }
  const ratio = `${running}/${wanted}`;
  if (replicatedJob !== undefined) {
    return `${ratio} (${completed}/${replicatedJob.totalCompletions} completed)`;
  }
  const nodeMax = spec.task.placement?.maxReplicas ?? 0;
  return nodeMax === 0 ? ratio : `${ratio} (max ${nodeMax} per node)`;
}
