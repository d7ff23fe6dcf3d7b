// Restrictions on Compose keys that a swarm supports only in part. The converter reports these reasons, and
// docs/reference/compose-keys.md is generated from every export of this file.
import type { Reason } from "./service-report.ts";

export interface Restriction<Why = Reason> {
  /** Paths from the top of the file, without the names of services and other objects. */
  readonly keys: readonly string[];
  readonly effect: "refused" | "warning";
  /** Completes "Refused ..." or "Ignored with a warning ...". Absent if the restriction applies to every value. */
  readonly when?: string;
  readonly reason: Why;
}

type ValueRestriction = Restriction<(value: string) => Reason>;

export const emptyCommand: Restriction = {
  keys: ["services.command"],
  effect: "refused",
  when: "if empty",
  reason: [
    "an empty command is treated as unset, so the image's command would run",
    "also set entrypoint, which clears the image's command",
  ],
};

export const sharedNamespace: ValueRestriction = {
  keys: ["services.ipc", "services.pid", "services.userns_mode", "services.uts"],
  effect: "refused",
  when: "for values such as `service:NAME`",
  reason: (value) => [
    `"${value}" is not supported: a task can share a namespace only with its host`,
    "remove it, or use host",
  ],
};

export const twoRestartPolicies: Restriction = {
  keys: ["services.restart"],
  effect: "warning",
  when: "beside `deploy.restart_policy`",
  reason: ["deploy.restart_policy takes precedence", "remove one of the two"],
};

export const imageMount: Restriction = {
  keys: ["services.volumes.image"],
  effect: "refused",
  reason: ["swarm tasks do not support image mounts", "copy the files into your own image"],
};

export const windowsPath: Restriction = {
  keys: ["services.volumes"],
  effect: "refused",
  when: "for a named pipe or a Windows path",
  reason: ["it is a Windows path", "use a Linux path on the nodes"],
};

export const selinuxLabel: Restriction = {
  keys: ["services.volumes.bind.selinux"],
  effect: "warning",
  reason: [
    "services do not relabel bind mounts",
    "remove z or Z, and on SELinux hosts, give the directory the type container_file_t",
  ],
};

export const secondAddress: Restriction = {
  keys: ["services.networks.ipv6_address"],
  effect: "warning",
  when: "beside `ipv4_address`",
  reason: ["only the IPv4 address of a task can be fixed", "remove it"],
};

export const foreignVolumes: Restriction = {
  keys: ["services.volumes_from"],
  effect: "refused",
  when: "unless both containers are in one task",
  reason: [
    "the other service's containers may run on a different node",
    "mount the volume in both services",
  ],
};

export const portsWithoutNetwork: Restriction = {
  keys: ["services.ports"],
  effect: "warning",
  when: "for `network_mode: none`",
  reason: ["the containers have no network, so nothing can reach their ports", "remove it"],
};

export const portsOnHostNetwork: Restriction = {
  keys: ["services.ports"],
  effect: "warning",
  when: "for `network_mode: host`",
  reason: [
    "the containers use the node's network, so their ports are already open there",
    "remove it",
  ],
};

export const hostAddress: ValueRestriction = {
  keys: ["services.ports.host_ip"],
  effect: "refused",
  when: "for a specific address other than loopback",
  reason: (value) => [
    `the port would be published on every address of the nodes, not only on ${value}`,
    "remove the port, since services do not need published ports to reach each other; for external clients, remove the address, use mode: host and restrict access with a firewall",
  ],
};

export const portRange: Restriction = {
  keys: ["services.ports.published"],
  effect: "refused",
  when: "for a range with one target port",
  reason: [
    "a swarm cannot pick a port from a range",
    "specify one port, or omit it to get a free port",
  ],
};

export const securityOption: ValueRestriction = {
  keys: ["services.security_opt"],
  effect: "refused",
  when: "except for `label`, `no-new-privileges`, `seccomp` and `apparmor=unconfined`",
  reason: (value) => [
    `"${value}" is not supported for swarm tasks`,
    "remove it, or configure it on the nodes",
  ],
};

export const buildWithImage: Restriction = {
  keys: ["services.build"],
  effect: "warning",
  when: "beside `image`",
  reason: [
    "the service names an image, which the nodes pull",
    "use --build to build it and push it to the swarm, or set pull_policy: missing and push it to a registry: docker compose build --push",
  ],
};

export const cpuVariant: ValueRestriction = {
  keys: ["services.platform"],
  effect: "warning",
  when: "for the variant only",
  reason: (value) => [
    `nodes do not report their CPU variant, so ${value} is ignored`,
    "remove the variant; a constraint on a node label can take its place",
  ],
};

export const severalPlatforms: Restriction = {
  keys: ["services.build.platforms"],
  effect: "warning",
  when: "if it lists several",
  reason: [
    "a pushed image has one platform, so only that of the nodes is built",
    "list one platform, or push the image to a registry and deploy it without building",
  ],
};

export const initOnly: Restriction = {
  keys: [
    "services.post_start.image",
    "services.post_start.per_replica",
    "services.pre_stop.image",
    "services.pre_stop.per_replica",
  ],
  effect: "refused",
  reason: [
    "the command runs inside each of the service's containers",
    "remove it, or use pre_start",
  ],
};

export const bridgeDriver: Restriction = {
  keys: ["networks.driver"],
  effect: "warning",
  when: "for `bridge`, which becomes `overlay`",
  reason: [
    "a bridge network is local to one node, so services on different nodes could not reach each other",
    "remove driver",
  ],
};

export const bridgeName: Restriction = {
  keys: ["networks.driver_opts"],
  effect: "warning",
  when: "for the name of a bridge",
  reason: [
    "an overlay network has no bridge on the host",
    "remove it, and change any firewall rules that name the interface",
  ],
};

export const bridgeOption: ValueRestriction = {
  keys: ["networks.driver_opts"],
  effect: "refused",
  when: "for other bridge options",
  reason: (value) => [`${value} is a bridge option, but this is an overlay network`, "remove it"],
};

export const ipamOptions: Restriction = {
  keys: ["networks.ipam.options"],
  effect: "refused",
  reason: ["IPAM options are not supported", "remove them"],
};

export const besideNodeNetwork: ValueRestriction = {
  keys: ["services.networks"],
  effect: "refused",
  when: "for other networks beside the external network `host` or `bridge`",
  reason: (value) => [
    `a task in the node's network ${value} cannot join other networks`,
    "remove the other networks, or remove that one and publish the ports",
  ],
};

export const foreignNetworkMode: ValueRestriction = {
  keys: ["services.network_mode"],
  effect: "refused",
  when: "for `container:NAME`, unless a service has that `container_name`",
  reason: (value) => [
    `"${value}" is not supported: a container can share a network namespace only with an active service of its stack`,
    "use service:NAME, or put both on one network and connect by name",
  ],
};
