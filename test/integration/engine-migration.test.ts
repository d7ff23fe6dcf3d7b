// Migrates a Docker swarm to swarmd node by node and back (docs/how-to/migrate-from-docker.md) while its containers
// exchange requests. The services have no VIPs, because Docker nodes need IPVS for them.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-node.ts";
import { ContainerCaller } from "../lib/apps/container-caller.ts";

const title = "a migration from Docker to swarmd and back";
const isPossible = hasGoEngine("engine-migration.test.ts") && hasNetworkLabFor(title);
const image = "swarmkit-test:latest";
const theirs = ["docker-1", "docker-2", "docker-3"] as const;
const ours = ["one", "two", "three"] as const;

let hosts: ContainerHosts;
const managers: LocalNode[] = [];

describe.runIf(isPossible)(title, () => {
  beforeAll(async () => {
    hosts = await ContainerHosts.startDocker("em", theirs);
    const docker = (...words: readonly string[]) => hosts.engine("docker-1").docker(...words);
    for (const name of ["front", "back"])
      await docker("network", "create", "--driver", "overlay", "--attachable", name);
    const create = ["service", "create", "--detach", "--no-resolve-image"];
    const tasks = ["--endpoint-mode", "dnsrr", "--replicas", "3", "--health-interval", "1s"];
    // No drain takes all tasks of a service at once.
    const spread = ["--replicas-max-per-node", "1"];
    // Whoever has no check is called before his program listens, by Docker too.
    const check = ["--health-cmd", "wget -q -O /dev/null http://127.0.0.1/"];
    for (const [name, networks] of Object.entries({
      web: ["front"],
      api: ["front", "back"],
      db: ["back"],
    })) {
      const joined = networks.flatMap((network) => ["--network", network]);
      await docker(...create, ...tasks, ...spread, ...check, ...joined, "--name", name, image);
    }
  });

  afterAll(() => hosts?.destroy());

  test("fails no request", { timeout: 1_800_000 }, async () => {
    const callers = await startCallers();
    for (const [index, name] of ours.entries()) {
      const node = await hosts.joinDocker(name, "manager");
      managers.push(node);
      await untilManagers(theirs.length + 1);
      await demote(theirs[index] ?? "");
    }
    for (const name of theirs) await drain(name, "drain");
    for (const name of theirs) await drain(name, "active");
    for (const [index, name] of theirs.entries()) {
      await ctl("node", "promote", name);
      await untilManagers(ours.length + 1);
      // The last of ours is asked until the end.
      if (index < ours.length - 1) await demote(ours[index] ?? "");
    }
    for (const name of ours) await drain(name, "drain");
    const missed = await Promise.all(callers.map((caller) => caller.stop()));
    expect(missed.flat(), steps.join("\n")).toEqual([]);
  });
});

/** What was done when, for whoever asks why a call was missed. */
const steps: string[] = [];

async function ctl(...words: readonly string[]): Promise<string> {
  const node = managers.at(-1);
  if (node === undefined) throw new Error("no manager of ours has joined yet");
  steps.push(`${new Date().toISOString()} ${words.join(" ")}`);
  return await hosts.local.mustCtlOn(node, ...words);
}

async function demote(name: string): Promise<void> {
  await ctl("node", "demote", name);
  await untilManagers(theirs.length);
  if (!name.startsWith("docker")) return;
  const status = async (): Promise<string> => {
    const { ControlAvailable: isManager } = await hosts.engine(name).swarmInfo();
    return isManager ? "manager" : "worker";
  };
  await hosts.until(`${name} to be a worker`, status, /worker/);
}

async function untilManagers(count: number): Promise<void> {
  const countReachable = async (): Promise<string> => {
    const listed = await hosts.local.listManagers(managers.at(-1));
    return String(listed.every(({ isReachable }) => isReachable) && listed.length);
  };
  await hosts.until(`${count} reachable managers`, countReachable, new RegExp(`^${count}$`));
}

/** Its tasks go to other nodes, or may come back. */
async function drain(name: string, availability: "drain" | "active"): Promise<void> {
  await ctl("node", "update", name, "--availability", availability);
  if (availability === "active") return;
  const left = (): Promise<string> =>
    hosts.engine(name).docker("ps", "--quiet", "--filter", "label=com.docker.swarm.service.name");
  await hosts.until(`${name} to be empty`, left, /^$/);
}

async function startCallers(): Promise<readonly ContainerCaller[]> {
  const callers: ContainerCaller[] = [];
  for (const [network, service] of Object.entries({ front: "api", back: "db" })) {
    const engine = hosts.engine("docker-3");
    const caller = await ContainerCaller.start(engine, { image, network, service });
    await hosts.until(
      `${service} to be called`,
      async () => String(await caller.count()),
      /^\d{2,}/,
    );
    await caller.forget();
    callers.push(caller);
  }
  return callers;
}
