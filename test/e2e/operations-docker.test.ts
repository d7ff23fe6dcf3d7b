// Tests migrating from Docker's swarm mode to swarmd and back, following docs/how-to/migrate-from-docker.md. Stock
// dockerd and swarmd managers share one Raft group under continuous writes, and tasks must be unaffected. The Raft log
// is kept short and the store exceeds the message size limit, so joining managers receive a chunked snapshot.
//
// Traffic to VIPs and published ports is not tested, because it requires IPVS in the kernel. The tests do check that
// such services keep their allocations and tasks.
import { expect, test } from "vitest";
import type { Config } from "../../packages/proto/gen/types.ts";
import {
  findTwice,
  numbersOf,
  type TableObject,
} from "../../packages/swarmd/src/testing/network-numbers.ts";
import { callEngine } from "../../scripts/lib/engine/engine-api.ts";
import { type GoEngine, hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { ensureTestImage } from "../../scripts/lib/images/test-image.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-node.ts";
import { ConfigWriter } from "../lib/docker/config-writer.ts";
import { type Member, MixedSwarm } from "../lib/docker/mixed-swarm.ts";

const isPossible =
  hasGoEngine("operations-docker.test.ts") &&
  hasNetworkLabFor("dockerd and swarmd managers in one swarm");

const image = "swarmkit-test:latest";
const lasting = ["sh", "-c", "trap 'exit 0' TERM; sleep 100000 & wait"];

const onHost = ["--constraint", "node.hostname==docker-host"];

type Three<Item> = readonly [Item, Item, Item];

test.runIf(isPossible)(
  "a swarm migrates from dockerd managers to swarmd and back while its tasks keep running",
  async () => {
    const swarm = await MixedSwarm.create("od");
    const { engines, host } = await foundDockerSwarm(swarm);
    const observe = async (): Promise<readonly string[]> =>
      (await swarm.observe(host)).filter((running) => !running.startsWith("fragile "));
    const running = await observe();
    const endpoints = await readEndpoints(engines[0]);
    const writer = new ConfigWriter(swarm, engines);
    writer.start();
    const ours = await moveToOurs(swarm, engines, writer);
    expect(await observe()).toEqual(running);
    await breakFragile(swarm, host);
    await moveToDocker(swarm, ours, engines, writer);
    expect(await observe()).toEqual(running);

    expect(await readEndpoints(engines[0])).toBe(endpoints);

    // Docker's leader goes on where the last of ours left off.
    const [manager] = engines;
    const networks = ["--publish", "8081:80", "--network", "backend"];
    await createService(manager, "later", [...onHost, ...networks]);
    await untilRunning(swarm, manager, 7);
  },
);

/** One manager of ours joins, one of Docker's goes, and so on. The last of Docker's is lost, and comes back. */
async function moveToOurs(
  swarm: MixedSwarm,
  [first, second, third]: Three<GoEngine>,
  writer: ConfigWriter,
): Promise<Three<LocalNode>> {
  const one = await swarm.startNode("manager-1", first, "manager");
  await swarm.untilManagers(one, [one, first, second, third]);
  await swarm.demote(third, [one, first, second], writer);
  const two = await swarm.startNode("manager-2", first, "manager");
  await swarm.untilManagers(two, [one, two, first, second]);
  await swarm.demote(second, [one, two, first], writer);

  await first.kill();
  await swarm.until("one of ours to lead", async () => {
    const { leader } = await swarm.managers(one);
    return [one, two].find(({ name }) => name === leader);
  });
  await first.start();
  expect(await swarm.untilManagers(first, [one, two, first])).not.toBe(first.name);

  const three = await swarm.startNode("manager-3", first, "manager");
  await swarm.untilManagers(three, [one, two, three, first]);
  await expectAllWritten(swarm, [one, two, three, first], writer);
  await swarm.demote(first, [one, two, three], writer);
  return [one, two, three];
}

/** A task on an overlay is killed while one of ours leads: its successor gets a place there. */
async function breakFragile(swarm: MixedSwarm, host: GoEngine): Promise<void> {
  const find = ["ps", "--quiet", "--filter", "name=fragile"];
  const container = (await host.docker(...find)).trim();
  await host.docker("kill", container);
  await swarm.until("the task's successor to run", async () => {
    const running = (await host.docker(...find)).trim();
    return running !== "" && running !== container ? true : undefined;
  });
}

/**
 * The other way round. Docker's engines join as new nodes: one that is promoted asks the manager that it had
 * joined by, and that is gone.
 */
async function moveToDocker(
  swarm: MixedSwarm,
  [one, two, three]: Three<LocalNode>,
  [first, second, third]: Three<GoEngine>,
  writer: ConfigWriter,
): Promise<void> {
  const token = await swarm.joinToken(one);
  const rejoin = async (engine: GoEngine): Promise<void> => {
    await engine.docker("swarm", "leave");
    await swarm.local.mustCtlOn(one, "node", "remove", "--force", engine.name);
    await engine.joinSwarm(one.address ?? "", token);
  };
  await rejoin(third);
  await swarm.untilManagers(third, [one, two, three, third]);
  await swarm.demote(three, [one, two, third], writer);
  await rejoin(second);
  await swarm.untilManagers(second, [one, two, second, third]);
  await swarm.demote(two, [one, second, third], writer);
  await rejoin(first);
  await swarm.untilManagers(first, [one, first, second, third]);
  await expectAllWritten(swarm, [one, first, second, third], writer);
  await swarm.demote(one, [first, second, third], writer);
  await writer.stop();
}

test.runIf(isPossible)(
  "dockerd managers join a swarmd swarm, and take over when its leader fails",
  async () => {
    const swarm = await MixedSwarm.create("oj");
    const founder = await swarm.startFounder("manager-1");
    const [one, two] = await swarm.startEngines("docker-1", "docker-2");
    if (!(one && two)) throw new Error("an engine is missing");
    await ensureTestImage(two.socketPath, image);
    const token = await swarm.joinToken(founder);
    await one.joinSwarm(founder.address ?? "", token);
    await two.joinSwarm(founder.address ?? "", token);
    expect(await swarm.untilManagers(one, [founder, one, two])).toBe(founder.name);
    await one.docker("network", "create", "--driver", "overlay", "backend");
    await createService(one, "before", [...onTwo, "--network", "backend"]);
    await untilRunning(swarm, one, 1);
    const running = await swarm.observe(two);
    const writer = new ConfigWriter(swarm, [founder, one, two]);
    writer.start();

    // Its certificates change with its part, as they do once in two months.
    await swarm.demote(one, [founder, two], writer);
    await swarm.local.mustCtlOn(founder, "node", "promote", one.name);
    await swarm.untilManagers(one, [founder, one, two]);
    writer.managers = [founder, one, two];

    await founder.stop("SIGKILL");
    await swarm.until("one of Docker's to lead", async () => {
      const { leader } = await swarm.managers(one);
      return [one, two].find(({ name }) => name === leader);
    });
    founder.start();
    expect(await swarm.untilManagers(founder, [founder, one, two])).not.toBe(founder.name);

    await createService(one, "after", [...onTwo, "--publish", "8080:80", "--network", "backend"]);
    await untilRunning(swarm, one, 2);
    expect(await swarm.observe(two)).toEqual(expect.arrayContaining([...running]));
    await expectAllWritten(swarm, [founder, one, two], writer);
    await writer.stop();
  },
);

const onTwo = ["--constraint", "node.hostname==docker-2"];

/** Ports and virtual addresses: whoever leads, they stay. */
async function readEndpoints(by: GoEngine): Promise<string> {
  const format = "{{json .Endpoint}}";
  return await by.docker("service", "inspect", "--format", format, "published", "attached");
}

interface DockerSwarm {
  readonly engines: Three<GoEngine>;
  /** A worker with a service of every kind. */
  readonly host: GoEngine;
}

/** Three managers, a worker, and a worker of ours, all with something to do. */
async function foundDockerSwarm(swarm: MixedSwarm): Promise<DockerSwarm> {
  const names = ["docker-1", "docker-2", "docker-3", "docker-host"];
  const [first, second, third, host] = await swarm.startEngines(...names);
  if (!(first && second && third && host)) throw new Error("an engine is missing");
  await first.initSwarm();
  const manager = `${first.address}:2377`;
  const token = await first.joinToken("manager");
  await Promise.all([
    second.joinSwarm(manager, token).then(() => third.joinSwarm(manager, token)),
    first.joinToken("worker").then((workerToken) => host.joinSwarm(manager, workerToken)),
    ensureTestImage(host.socketPath, image),
    swarm.startNode("worker-1", first, "worker"),
    compactLogs(first),
  ]);
  await createServices(first);
  await untilRunning(swarm, first, 6);
  return { engines: [first, second, third], host };
}

/** Some of every kind. */
async function createServices(engine: GoEngine): Promise<void> {
  await engine.docker("network", "create", "--driver", "overlay", "backend");
  await engine.docker("secret", "create", "key", "/etc/hostname");
  const services = {
    ours: ["--constraint", "node.hostname==worker-1"],
    // More than 53 bits.
    plain: [...onHost, "--restart-max-attempts", "18446744073709551615"],
    published: [...onHost, "--publish", "8080:80"],
    attached: [...onHost, "--network", "backend", "--secret", "key"],
    everywhere: [...onHost, "--mode", "global"],
    fragile: [...onHost, "--network", "backend"],
  };
  for (const [name, flags] of Object.entries(services)) await createService(engine, name, flags);
  await createService(engine, "once", [...onHost, "--mode", "replicated-job"], ["true"]);
}

async function createService(
  engine: GoEngine,
  name: string,
  flags: readonly string[],
  command: readonly string[] = lasting,
): Promise<void> {
  const create = ["service", "create", "--detach", "--no-resolve-image", "--name", name];
  await engine.docker(...create, ...flags, image, ...command);
}

interface ListedService {
  readonly ServiceStatus: Record<"RunningTasks" | "DesiredTasks" | "CompletedTasks", number>;
}

/** Waits until so many services run, and jobs are done. */
async function untilRunning(swarm: MixedSwarm, by: GoEngine, count: number): Promise<void> {
  await swarm.until(`${count} services to run`, async () => {
    const call = { method: "GET", path: "/services?status=true" } as const;
    const services: readonly ListedService[] = JSON.parse(await callEngine(by.socketPath, call));
    const statuses = services.map(({ ServiceStatus }) => ServiceStatus);
    const unfinished = statuses.filter(({ CompletedTasks }) => CompletedTasks !== 1);
    const isWhole = unfinished.every((it) => it.RunningTasks === 1 && it.DesiredTasks === 1);
    return isWhole && unfinished.length === count ? true : undefined;
  });
}

/**
 * All managers have the same store, and in it all that was acknowledged, and no address or port with two owners;
 * writing goes on afterwards.
 */
async function expectAllWritten(
  swarm: MixedSwarm,
  managers: readonly Member[],
  writer: ConfigWriter,
): Promise<void> {
  const written = await writer.stop();
  const objects = await swarm.untilSameStores(managers);
  const configs = [...objects].filter(([key]) => key.startsWith("config "));
  const names = configs.map(([, config]) => (config as Config).spec.annotations.name);
  const numbers = [...objects].flatMap(([key, object]) =>
    numbersOf({ table: key.split(" ")[0], object } as TableObject),
  );
  expect(findTwice(numbers)).toEqual([]);
  expect(written.length).toBeGreaterThan(0);
  expect(names).toEqual(expect.arrayContaining([...written]));
  writer.start();
}

/** The store becomes larger than a message may be, and the logs short. */
async function compactLogs(engine: GoEngine): Promise<void> {
  const Data = Buffer.alloc(900_000, "x").toString("base64");
  for (const Name of ["big-1", "big-2", "big-3", "big-4", "big-5"]) {
    const body = { Name, Data };
    await callEngine(engine.socketPath, { method: "POST", path: "/configs/create", body });
  }
  const swarm = await callEngine(engine.socketPath, { method: "GET", path: "/swarm" });
  const { Spec, Version } = JSON.parse(swarm);
  const Raft = { ...Spec.Raft, SnapshotInterval: 50, LogEntriesForSlowFollowers: 5 };
  const path = `/swarm/update?version=${Version.Index}`;
  await callEngine(engine.socketPath, { method: "POST", path, body: { ...Spec, Raft } });
}
