// Checks an overlay network in a swarm of Docker and swarmd nodes.
import type { ContainerHosts } from "../../../scripts/lib/hosts/container-hosts.ts";

/** Waits until each task of a global `dnsrr` service resolves all of its tasks, and reaches them and the `others`. */
export async function untilTasksConnect(
  hosts: ContainerHosts,
  service: string,
  others: readonly string[],
): Promise<void> {
  const all = new RegExp(`(?:Address: 10\\.[\\d.]+\\n[\\s\\S]*){${hosts.engines.size}}`);
  for (const engine of hosts.engines.values()) {
    const find = async () => (await engine.findContainers(`^${service}\\.`)).join();
    const container = await hosts.until(`a task on ${engine.name}`, find, /^\w+$/);
    const until = (script: string, wanted: RegExp) =>
      hosts.until(
        `${script} on ${engine.name}`,
        () => engine.docker("exec", container, "sh", "-ec", script),
        wanted,
      );
    await until(`nslookup ${service}`, all);
    const tasks = (await until(`nslookup tasks.${service}`, all)).match(/(?<=: )10\.[\d.]+/g) ?? [];
    const pings = [...others, ...tasks].map((target) => `ping -qc1 -W1 ${target}`);
    await until(`${pings.join("; ")}; echo reached`, /^reached$/m);
  }
}
