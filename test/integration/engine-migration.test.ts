// Adds swarmd nodes to a Docker swarm, then migrates it to swarmd node by node and back (docs/how-to/migrate-from-docker.md)
// while its containers exchange requests. The services have no VIPs, because Docker nodes need IPVS for them.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-node.ts";
import { SwarmApi } from "../../scripts/lib/swarm/swarm-api.ts";
import { ContainerCaller } from "../lib/apps/container-caller.ts";
import { untilTasksConnect } from "./networks/mixed-tasks.ts";

const title = "a Docker swarm that swarmd nodes have joined";
const isPossible = hasGoEngine("engine-migration.test.ts") && hasNetworkLabFor(title);
const image = "swarmkit-test:latest";
const theirs = ["docker-1", "docker-2"] as const;
const ours = ["one", "two"] as const;
/** The tasks of api and db. */
const taskCount = 4;

let hosts: ContainerHosts;
/** Node one, which is a manager throughout. */
let manager: LocalNode;
const api = new SwarmApi(() => [manager.controlSocket]);
/** A timeline of the commands, to explain a failed request. */
const steps: string[] = [];

describe.runIf(isPossible)(title, () => {
  beforeAll(startSwarm);
  afterAll(() => hosts?.destroy());

  test("connects a service's tasks on all nodes", async () => {
    await create("web --mode global --endpoint-mode dnsrr --network front");
    await docker(`run --detach --name hand --network front ${image}`);
    await untilTasksConnect(hosts, "web", ["hand"]);
  });

  test("routes published ports of every swarmd node to the task", async () => {
    await create("shown --constraint node.hostname==two --publish 8083:80");
    for (const name of ours) {
      const url = `http://${hosts.engine(name).address}:8083/`;
      await hosts.until(url, () => hosts.runOutside("curl", "-sSm5", url), /^swarmkit-test/);
    }
  });

  test("fails no request in a migration to swarmd and back", async () => {
    await docker("service rm web shown");
    await untilRunning("the tasks of api and db to be the only ones");
    const callers = await startCallers();
    await changeRole("demote", "docker-1");
    await changeRole("promote", "two");
    await changeRole("demote", "docker-2");
    for (const name of theirs) await drain(name);
    for (const name of theirs) await ctl(`node update ${name} --availability active`);
    await changeRole("promote", "docker-1");
    await changeRole("demote", "two");
    await changeRole("promote", "docker-2");
    for (const name of ours) await drain(name);
    const missed = await Promise.all(callers.map((caller) => caller.stop()));
    expect(missed.flat(), steps.join("\n")).toEqual([]);
  });
});

async function startSwarm(): Promise<void> {
  hosts = await ContainerHosts.startDocker("em", theirs);
  for (const name of ["front", "back"])
    await docker(`network create -d overlay --attachable ${name}`);
  // No drain stops all tasks of a service at once.
  const tasks = "--endpoint-mode dnsrr --replicas 2 --replicas-max-per-node 1 --health-interval 3s";
  // Without a health check, Docker nodes call a task before its program listens.
  const check = "--health-cmd=wget -q -O /dev/null http://127.0.0.1/";
  await create(`api ${tasks} --network front --network back`, check);
  await create(`db ${tasks} --network back`, check);
  manager = await hosts.joinDocker("one", "manager");
  await (await hosts.joinDocker("two")).waitUntilReady();
  await untilManagers(3);
  await untilRunning("api and db to run");
}

function docker(line: string, ...words: readonly string[]): Promise<string> {
  return hosts.engine("docker-1").docker(...line.split(" "), ...words);
}

function create(line: string, ...words: readonly string[]): Promise<string> {
  return docker(`service create --detach --no-resolve-image --name ${line}`, ...words, image);
}

function ctl(line: string): Promise<string> {
  steps.push(`${new Date().toISOString()} ${line}`);
  return hosts.local.mustCtlOn(manager, ...line.split(" "));
}

/** The swarm alternates between three managers and two. */
async function changeRole(verb: "promote" | "demote", name: string): Promise<void> {
  await ctl(`node ${verb} ${name}`);
  await untilManagers(verb === "promote" ? 3 : 2);
  if (verb === "promote" || !name.startsWith("docker")) return;
  const isManager = async () => String((await hosts.engine(name).swarmInfo()).ControlAvailable);
  await hosts.until(`${name} to be a worker`, isManager, /^false$/);
}

async function untilManagers(count: number): Promise<void> {
  const countReachable = async (): Promise<string> => {
    const listed = await hosts.local.listManagers(manager);
    return String(listed.every(({ isReachable }) => isReachable) && listed.length);
  };
  await hosts.until(`${count} reachable managers`, countReachable, new RegExp(`^${count}$`));
}

async function drain(name: string): Promise<void> {
  await ctl(`node update ${name} --availability drain`);
  const list = async () => (await hosts.engine(name).findContainers("^(api|db)\\.")).join();
  await hosts.until(`${name} to be empty`, list, /^$/);
  await untilRunning(`the tasks of ${name} to be replaced`);
}

async function untilRunning(what: string): Promise<void> {
  await api.until(what, ({ tasks }) => {
    const running = tasks.filter((it) => it.serviceId !== "" && it.status.state === "RUNNING");
    const isSettled = running.every(({ desiredState }) => desiredState === "RUNNING");
    return (isSettled && running.length === taskCount) || undefined;
  });
}

async function startCallers(): Promise<readonly ContainerCaller[]> {
  const callers: ContainerCaller[] = [];
  for (const [network, service] of Object.entries({ front: "api", back: "db" })) {
    const engine = hosts.engine("docker-2");
    const caller = await ContainerCaller.start(engine, { image, network, service });
    const count = async () => String(await caller.count());
    await hosts.until(`${service} to be called`, count, /^\d{2,}/);
    await caller.forget();
    callers.push(caller);
  }
  return callers;
}
