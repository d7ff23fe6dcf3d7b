// The records of a removed service's data keep the parts of its spec that concern data, so that its return can be compared
// as an update is.

import type { Mount, Service } from "@swarmkit/proto/types";
import { programOf } from "../pods/writers.ts";
import { autoscalePolicy } from "../policies/autoscale-policy.ts";
import { mountRolesPolicy, protectDataPolicy } from "../policies/data-policies.ts";
import { stickyVolumesPolicy } from "../policies/service-policies.ts";
import { stackLabel } from "../stack/labels.ts";
import { hostPathOf } from "./directories.ts";

const keptLabels: readonly string[] = [
  stackLabel,
  ...[autoscalePolicy, mountRolesPolicy, protectDataPolicy, stickyVolumesPolicy].map(
    ({ label }) => label,
  ),
];

export function formatRemovedService({ id, meta, spec }: Service): string {
  const { annotations, global, replicated, task } = spec;
  const labels = Object.entries(annotations.labels).filter(([key]) => keptLabels.includes(key));
  const container = { image: programOf(task), mounts: task.container?.mounts.map(withoutSecrets) };
  const { constraints, maxReplicas } = task.placement ?? {};
  return JSON.stringify({
    id,
    meta: { createdAt: meta.createdAt },
    spec: {
      annotations: { name: annotations.name, labels: Object.fromEntries(labels) },
      task: { container, placement: { constraints, maxReplicas } },
      global,
      replicated,
    },
  });
}

/** A driver's other options can have a password. */
function withoutSecrets(mount: Mount): Mount {
  const { volumeOptions } = mount;
  if (volumeOptions?.driverConfig === undefined) return mount;
  const { name, options: all } = volumeOptions.driverConfig;
  const shown = Object.entries(all).map(([key, value]) => {
    if (key === "type" || key === "device") return [key, value];
    return [key, key === "o" && hostPathOf(mount) !== "" ? "bind" : ""];
  });
  const driverConfig = { name, options: Object.fromEntries(shown) };
  return { ...mount, volumeOptions: { ...volumeOptions, driverConfig } };
}
