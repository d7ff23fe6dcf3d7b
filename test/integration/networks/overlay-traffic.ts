// Tests service discovery, load balancing and the routing mesh on the hosts one, two and three.
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  callFromHost,
  callFromTask,
  clearSwarm,
  containerHostname,
  countContainers,
  create,
  ctl,
  hosts,
  image,
  resolve,
} from "./shared-hosts.ts";

const names = ["one", "two", "three"] as const;

export function overlayTrafficSuite(): void {
  beforeAll(async () => {
    await ctl("network", "create", "back");
    const flags = ["--network", "back", "--replicas", "3", "--publish", "8080:80"];
    await Promise.all([
      create("web", ...flags, image),
      create("caller", "--network", "back", image),
    ]);
  });

  afterAll(clearSwarm);

  test("resolve service and task names", async () => {
    const [address] = await resolve("caller", "web");
    expect(address).toMatch(/^10\./);
    expect(await resolve("caller", "WEB")).toEqual([address]);
    const tasks = await resolve("caller", "tasks.web");
    expect(new Set(tasks).size).toBe(3);
    expect(tasks).not.toContain(address);
    expect(tasks).toContain((await resolve("caller", "web.2"))[0]);
    expect(await resolve("caller", "nobody")).toEqual([]);
  });

  test("load-balance connections to a virtual IP", async () => {
    const [address = ""] = await resolve("caller", "web");
    expect(countContainers(await callFromTask("caller", address, 20))).toBe(3);
  });

  test("respond on the published port of every host", async () => {
    for (const name of names) {
      for (const target of ["127.0.0.1", ...names.map((other) => hosts.engine(other).address)]) {
        expect(await callFromHost(name, target)).toMatch(containerHostname);
      }
    }
    const { address } = hosts.engine("one");
    expect(countContainers(await callFromHost("two", address, 20))).toBe(3);
  });

  test("see the client's source IP, whichever host receives the request", async () => {
    for (const name of names) {
      // A node masquerades clients until it has probed the task.
      const callers = (): Promise<string> => callFromOutside(hosts.engine(name).address);
      await hosts.until(`${name} to preserve the source IP`, callers, /^192\.0\.2\.4$/);
    }
  });

  test("keep serving while swarmd is killed and restarted", async () => {
    const [address = ""] = await resolve("caller", "web");
    for (const node of hosts.local.nodes) await node.stop("SIGKILL");
    expect(await callFromTask("caller", address)).toMatch(containerHostname);
    expect(await callFromHost("three", "127.0.0.1")).toMatch(containerHostname);
    for (const node of hosts.local.nodes) node.start();
    await hosts.local.waitUntilServing();
    await hosts.until(
      "names to be found again",
      () => resolve("caller", "web").then(String),
      /^10\./,
    );
    expect(countContainers(await callFromTask("caller", address, 20))).toBe(3);
  });

  test("refuse connections to a service without tasks, and leave no namespace behind", async () => {
    const [address = ""] = await resolve("caller", "web");
    await ctl("service", "scale", "web=0");
    await hosts.until("a refusal", () => callFromTask("caller", address), /refused$/);
    await ctl("service", "rm", "web", "caller");
    await ctl("network", "rm", "back");
    for (const name of names) {
      const left = (): Promise<string> => hosts.listNamespaces(name);
      await hosts.until(`${name} to have only the ingress network`, left, /^sk-\w+$/);
    }
  });
}

/** Returns the source IPs that tasks see in ten requests from outside the swarm. */
async function callFromOutside(target: string): Promise<string> {
  const urls = Array.from({ length: 10 }, () => `http://${target}:8080/cgi-bin/caller`);
  const callers = await hosts.runOutside("curl", "-sS", "--fail-early", "--max-time", "3", ...urls);
  return [...new Set(callers.split("\n"))].join(" ");
}
