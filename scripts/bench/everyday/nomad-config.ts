// Nomad's agent configuration and job for the everyday benchmark.
import { join } from "node:path";
import type { GoEngine } from "../../lib/hosts/go-engine.ts";
import { monitorNanos, revisionLabel, updateParallelism, type Workload } from "./cluster.ts";

/** By default, a client probes the metadata services of four clouds, and looks for Consul and Vault. */
export const deniedFingerprinters: readonly string[] = [
  "env_aws",
  "env_gce",
  "env_azure",
  "env_digitalocean",
  "consul",
  "vault",
];
const restartIntervalNanos = 60e9;

export function toServerConfig(host: GoEngine): string {
  return toAgentConfig(host) + toServerBlock([host]);
}

export function toServerBlock(servers: readonly GoEngine[]): string {
  const joining = `server_join { retry_join = ${toAddressList(servers)} }`;
  return `
server {
  enabled = true
  bootstrap_expect = ${servers.length}
  ${servers.length > 1 ? joining : ""}
  default_scheduler_config { scheduler_algorithm = "spread" }
}
`;
}

export function toClientConfig(
  host: GoEngine,
  servers: readonly GoEngine[],
  dockerSettings = "gc { image = false }",
): string {
  return `${toAgentConfig(host)}
client {
  enabled = true
  servers = ${toAddressList(servers)}
  network_interface = "eth0"
  cpu_total_compute = 4000
  options = {
    "fingerprint.denylist" = "${deniedFingerprinters.join(",")}"
    "driver.allowlist" = "docker"
  }
}
plugin "docker" {
  config {
    endpoint = "unix://${host.socketPath}"
    ${dockerSettings}
  }
}
`;
}

function toAddressList(hosts: readonly GoEngine[]): string {
  return JSON.stringify(hosts.map(({ address }) => address));
}

/** Only the debug log names the skipped fingerprinters. */
function toAgentConfig({ name, path, address }: GoEngine): string {
  return `name = "${name}"
data_dir = "${join(path, "nomad")}"
bind_addr = "${address}"
log_level = "debug"
disable_update_check = true
consul {
  auto_advertise = false
  server_auto_join = false
  client_auto_join = false
}`;
}

/** Nomad requires reservations. These are small enough for 100 tasks to fit on one client. */
export function toJob({ name, image, replicas, revision, hasDefaultRestart }: Workload): object {
  const task = {
    Name: name,
    Driver: "docker",
    Config: { image, network_mode: "bridge", labels: [{ [revisionLabel]: revision }] },
    Resources: { CPU: 20, MemoryMB: 32 },
    LogConfig: { MaxFiles: 1, MaxFileSizeMB: 1 },
  };
  const group = {
    Name: name,
    Count: replicas,
    Tasks: [task],
    EphemeralDisk: { SizeMB: 10 },
    ...(!hasDefaultRestart && {
      RestartPolicy: { Attempts: 2, Delay: 0, Interval: restartIntervalNanos, Mode: "delay" },
    }),
    Update: {
      MaxParallel: updateParallelism,
      HealthCheck: "task_states",
      MinHealthyTime: monitorNanos,
    },
  };
  return { ID: name, Type: "service", TaskGroups: [group] };
}
