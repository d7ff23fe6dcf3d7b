// Compose keys that a swarm does not support, each with a reason and an alternative.

import type { ComposeAttachment } from "../model/networks.ts";
import type { ComposeService } from "../model/service.ts";
import type { Reason, ServiceReport } from "./service-report.ts";

const noField = "swarm tasks do not support this setting";
const leaveOut = "remove it";

type Keys = keyof ComposeService;

export const unsupportedServiceKeys: { readonly [Key in Keys]?: Reason } = {
  annotations: [noField, "use labels"],
  blkio_config: [noField, leaveOut],
  cgroup_parent: [noField, leaveOut],
  cpu_count: ["it applies only to Windows", "use deploy.resources.limits.cpus"],
  cpu_percent: ["it applies only to Windows", "use deploy.resources.limits.cpus"],
  cpu_rt_period: [noField, leaveOut],
  cpu_rt_runtime: [noField, leaveOut],
  cpu_shares: [noField, "use deploy.resources.reservations.cpus"],
  cpuset: [noField, "use deploy.resources.limits.cpus"],
  credential_spec: ["it applies only to Windows", leaveOut],
  device_cgroup_rules: [noField, "list the devices under devices"],
  domainname: [
    noField,
    "remove it, and include the domain in hostname, as in hostname: web.example.com",
  ],
  external_links: [
    "containers outside the stack are not attached to its networks",
    "remove it, and attach both to an external network",
  ],
  isolation: ["it applies only to Windows", leaveOut],
  mac_address: [noField, leaveOut],
  models: ["a swarm does not run models", "run the model as a service"],
  oom_kill_disable: [noField, "use oom_score_adj"],
  provider: ["a swarm runs only containers, not services from external providers", leaveOut],
  runtime: [
    "each node uses the same runtime for all tasks",
    "remove it, set the default runtime in Docker Engine on the nodes, and use a constraint",
  ],
  storage_opt: [noField, leaveOut],
  use_api_socket: [
    noField,
    "remove it, mount the Docker socket, and constrain the service to managers",
  ],
};

const assigned: Reason = ["the swarm assigns each task's network settings automatically", leaveOut];

export const unsupportedAttachmentKeys: { readonly [Key in keyof ComposeAttachment]?: Reason } = {
  mac_address: assigned,
  interface_name: assigned,
  gw_priority: assigned,
  link_local_ips: assigned,
};

export function reportUnsupported(service: ComposeService, report: ServiceReport): void {
  for (const [key, reason] of Object.entries(unsupportedServiceKeys)) {
    if (isSaid(service[key as Keys])) report.cannot(key, reason);
  }
}

function isSaid(value: unknown): boolean {
  if (Array.isArray(value)) return value.length > 0;
  if (value instanceof Map) return value.size > 0;
  return value !== undefined && value !== false && value !== "";
}
