// The hosts that the suites in this directory share. Each test file has its own copy of this module, and so its own hosts.
import { beforeAll, expect } from "vitest";
import { ContainerHosts, type HostsOptions } from "../../../scripts/lib/hosts/container-hosts.ts";

export const image = "swarmkit-test:latest";
/** A container's default hostname, with which the image's `who` script responds. */
export const containerHostname = /^[0-9a-f]{12}$/;

export let hosts: ContainerHosts;

/** Starts the hosts before the enclosing suite, and destroys them after it. The first host is the manager. */
export function useHosts(tag: string, names: readonly string[], options?: HostsOptions): void {
  beforeAll(async () => {
    hosts = await ContainerHosts.start(tag, names, options);
    return () => hosts.destroy();
  });
}

export function ctl(...words: readonly string[]): Promise<string> {
  return hosts.local.mustCtl(...words);
}

/** Creates a service, and waits until its tasks have run for 2 seconds instead of the default 5. */
export function create(name: string, ...words: readonly string[]): Promise<string> {
  const flags = ["--no-resolve-image", "--update-monitor", "2s", "--name", name];
  return ctl("service", "create", ...flags, ...words);
}

export function on(host: string): readonly string[] {
  return ["--constraint", `node.hostname==${host}`];
}

/** Waits until the output of `network doctor` matches. */
export function untilDiagnosed(wanted: RegExp, timeoutMs?: number): Promise<string> {
  return hosts.local.untilOutput(["network", "doctor"], wanted, timeoutMs);
}

/**
 * Requests the hostname of the container at `address` from inside a task, and returns one line per request, up to the
 * first failure. The image's wget can crash, so it uses nc.
 */
export async function callFromTask(task: string, address: string, count = 1): Promise<string> {
  const request = "printf 'GET /cgi-bin/who HTTP/1.0\\r\\n\\r\\n'";
  const script = `for _ in $(seq ${count}); do
    answer=$(${request} | nc -w 3 ${address} 80 2>&1) || { echo "$answer"; break; }
    echo "$answer" | tail -n 1
  done`;
  const output = await hosts.exec(task, "sh", "-c", script);
  return output.replace(/\n$/, "");
}

/** Like `callFromTask`, for the published port 8080 and from a host. */
export async function callFromHost(name: string, address: string, count = 1): Promise<string> {
  const urls = Array.from({ length: count }, () => `http://${address}:8080/cgi-bin/who`);
  return (
    await hosts.runOn(name, "curl", "-sS", "--fail-early", "--max-time", "3", ...urls)
  ).trim();
}

/** Counts the different containers that have answered. Throws if a request has failed. */
export function countContainers(answers: string): number {
  const lines = answers.split("\n");
  for (const line of lines) expect(line).toMatch(containerHostname);
  return new Set(lines).size;
}

/** Resolves a name inside a task. Returns only the IPv6 addresses if there are any. */
export async function resolve(task: string, name: string): Promise<readonly string[]> {
  const output = await hosts.exec(task, "nslookup", name).catch(() => "");
  const all = [...output.matchAll(/^Address: (\S+)$/gm)].map(([, address = ""]) => address);
  const ipv6 = all.filter((address) => address.includes(":"));
  return ipv6.length > 0 ? ipv6 : all;
}

/** Removes all services and user-defined networks, and waits until every host has only the ingress network left. */
export async function clearSwarm(): Promise<void> {
  const { api } = hosts.local;
  // A network is in use until its tasks are deleted, and `watch` repeats a call that fails.
  await api.watch("the services and networks to be removed", async (client) => {
    const { services } = await client.call("ListServices", {});
    for (const { id } of services) await client.call("RemoveService", { serviceId: id });
    for (const { id, spec } of (await client.call("ListNetworks", {})).networks) {
      if (spec.ingress || "com.docker.swarm.predefined" in spec.annotations.labels) continue;
      await client.call("RemoveNetwork", { networkId: id });
    }
    return true;
  });
  await api.until(
    "the services' tasks to be deleted",
    ({ tasks }) => tasks.every(({ serviceId }) => serviceId === "") || undefined,
  );
  for (const name of hosts.engines.keys()) {
    const list = () => hosts.listNamespaces(name);
    await hosts.until(`${name} to have only the ingress network`, list, /^sk-\w+$/);
  }
}
