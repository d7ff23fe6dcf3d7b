// Injected faults. The swarm must recover without an operator, except in `rejoin`.
import { setTimeout } from "node:timers/promises";
import { waitUntil } from "../../scripts/lib/base/run.ts";
import type { Lift } from "../../scripts/lib/hosts/faults/fault.ts";
import type { FaultKind } from "./bounds.ts";
import { untilNone } from "./convergence.ts";
import type { Host } from "./host.ts";
import { aimAt, during, type HostFault, inject, lastingMsMin } from "./inject.ts";
import type { Replica } from "./lab.ts";
import type { Operation, World } from "./operation.ts";
import type { Choose } from "./schedule.ts";
import { stores } from "./stores.ts";

/** Too short for the managers to mark a node as down. */
const briefMs = 4000;
/** A heartbeat that a majority has confirmed just before an outage arrives within this time. */
const heartbeatInFlightMs = 3000;
const outages = ["partition", "power-off", "swarmd-down"] as const;

/** Holds a fault until it has been reported, has outlasted its bounds, and `condition` has resolved. */
async function injectLasting(
  world: World,
  kind: HostFault,
  host: Host,
  condition?: () => Promise<void>,
): Promise<string> {
  const target = await aimAt(world, host);
  const roles = [target.isLeader && "leader", target.isHolder && "holder", ...target.services];
  await world.webhook.expectProblem(host, "recovered", (untilReported) =>
    inject(world, kind, target, (outlast) =>
      Promise.all([outlast(), untilReported(), condition?.()]),
    ),
  );
  return `${host.name} (${roles.filter(Boolean).join(", ")})`;
}

async function interrupt(
  world: World,
  kind: HostFault,
  host: Host,
  choose: Choose,
): Promise<string> {
  if (choose([false, true])) return `${await injectLasting(world, kind, host)}, lasting`;
  await inject(world, kind, await aimAt(world, host), () => setTimeout(briefMs));
  return `${host.name}, brief`;
}

/** Prefers the host whose loss clients would notice most. */
function chooseVictim({ lab, floating }: World, choose: Choose): Host {
  const holders = lab.restartable.filter(({ name }) => floating.holders.includes(name));
  return choose([...holders, choose(lab.restartable)]);
}

function sicken(kind: HostFault): Operation {
  return (world, choose) => injectLasting(world, kind, chooseVictim(world, choose));
}

async function kill(world: World, service: string, { host, container }: Replica): Promise<void> {
  const victim = { ...(await aimAt(world, host)), services: [service], isCandidate: false };
  await during(world, ["task-killed"], victim, {
    start: async () => void (await host.engine.docker("kill", container)),
  });
}

export const faults: Readonly<Record<string, Operation>> = {
  async "kill-task"(world, choose) {
    const service = choose(["shop_db", "shop_redis", "shop_web"]);
    const replica = choose(await world.lab.listReplicas(service));
    await kill(world, service, replica);
    return `${service} on ${replica.host.name}`;
  },

  async "kill-sidecar"(world) {
    const { host, container: main } = await world.lab.findReplica("shop_uploads");
    const [container = ""] = await host.engine.findContainers("\\.proxy$");
    await kill(world, "shop_uploads", { host, container });
    await untilNone(async () =>
      (await world.lab.findReplica("shop_uploads")).container === main
        ? ["the task runs without its sidecar"]
        : [],
    );
    return host.name;
  },

  "kill-swarmd": (world, choose) =>
    interrupt(world, "swarmd-down", chooseVictim(world, choose), choose),

  async "lose-quorum"(world, choose) {
    const managers = world.lab.restartable.filter(({ isManager }) => isManager);
    const targets = await Promise.all(managers.map((host) => aimAt(world, host)));
    const [startMs, lengthMs] = [Date.now(), choose([briefMs, lastingMsMin])];
    await Promise.all(
      targets.map((it) => inject(world, "no-quorum", it, () => setTimeout(lengthMs))),
    );
    await world.webhook.expectHeartbeatGap(startMs + heartbeatInFlightMs, startMs + lengthMs);
    return `for ${lengthMs / 1000} s`;
  },

  reboot: (world, choose) => interrupt(world, "power-off", chooseVictim(world, choose), choose),

  async partition(world, choose) {
    const host = choose([await world.lab.findLeader(), choose(world.lab.hosts)]);
    return await interrupt(world, "partition", host, choose);
  },

  async "lose-holder"(world, choose) {
    const { lab, floating } = world;
    const host = choose(lab.hosts.filter(({ name }) => floating.holders.includes(name)));
    const kind = host === lab.witness ? "partition" : choose(outages);
    return `${await injectLasting(world, kind, host)}, ${kind}`;
  },

  /** These faults leave the task running, so only its lease can stop it. */
  async fence(world, choose) {
    const { host } = await world.lab.findReplica("ledger");
    const kind = choose(["partition", "swarmd-down"] as const);
    return `${await injectLasting(world, kind, host, () => world.ledger.untilWritten(host))}, ${kind}`;
  },

  "stop-engine": sicken("engine-stopped"),
  "hang-engine": sicken("engine-hung"),
  "hang-disk": sicken("disk-hung"),
  "cut-data-path": sicken("data-path"),

  async "change-address"(world, choose) {
    const worker = choose(world.lab.hosts.filter(({ isManager }) => !isManager));
    await during(world, ["new-address"], await aimAt(world, worker), {
      start: async () => void (await world.lab.changeRouterAddress()),
    });
    return worker.name;
  },

  async rejoin(world, choose) {
    const { lab, traffic, webhook } = world;
    const [host, { service }] = [choose(lab.restartable), choose(stores)];
    const kind = choose(["power-off", "swarmd-down"] as const);
    if ((await lab.findReplica(service)).host !== host)
      await traffic.whileStopping([service], () => lab.ctl(`service move ${service} ${host.name}`));
    const target = await aimAt(world, host);
    const remove = async (): Promise<undefined> => {
      if (host.isManager) await lab.ctl(`node demote ${host.name}`);
      await lab.ctl(`node remove --force ${host.name}`);
      host.clearStateDirectory();
    };
    await webhook.expectProblem(host, "removed", async (untilReported) => {
      await inject(world, kind, target, async (outlast) => {
        await Promise.all([outlast(), untilReported()]);
        await during(world, ["rejoin"], target, { start: remove });
      });
      await host.node.waitUntilReady();
      await lab.register(host);
    });
    return `${host.name} with ${service} (${kind}), now ${host.id}`;
  },

  async "full-disk"(world, choose) {
    const { lab, webhook } = world;
    const database = await lab.findReplica("shop_db");
    const other = choose(lab.restartable);
    const host = database.host === lab.witness ? other : choose([database.host, other]);
    const service = choose(host === database.host ? ["shop_db", "shop_web"] : ["shop_web"]);
    const replica = (await lab.listReplicas(service)).find((it) => it.host === host);
    const target = await aimAt(world, host);
    const start = async (): Promise<Lift> => {
      const free = await host.disk.fill();
      try {
        if (replica !== undefined) await kill(world, service, replica);
        await setTimeout(10_000);
        await inject(world, "swarmd-down", target, () => setTimeout(1000));
        return free;
      } catch (error) {
        await free();
        throw error;
      }
    };
    await webhook.expectProblem(host, "recovered", (untilReported) =>
      during(world, ["disk-unwritable"], target, {
        start,
        hold: (outlast) => Promise.all([outlast(), untilReported()]),
      }),
    );
    return replica === undefined ? host.name : `${host.name}, with ${service}`;
  },

  /** Only a reboot makes the file system writable again. */
  async "read-only-disk"(world, choose) {
    const host = chooseVictim(world, choose);
    const target = await aimAt(world, host);
    const reboot = (): Promise<void> =>
      inject(world, "power-off", target, () => host.disk.repair());
    await world.webhook.expectProblem(host, "recovered", (untilReported) =>
      during(world, listDiskFaults(host), target, {
        async start() {
          await host.disk.abort();
          // Makes a manager write, and so exit, before its bounds begin. The request itself may fail.
          await world.lab.tryCtl(`node update ${host.name} --label-add failed=${Date.now()}`);
          return reboot;
        },
        hold: (outlast) => Promise.all([outlast(), untilReported()]),
      }),
    );
    return host.name;
  },

  async "interrupt-move"(world, choose) {
    const { lab, traffic, webhook } = world;
    const { service } = choose(stores);
    const { host: source } = await lab.findReplica(service);
    const host = choose(lab.restartable.filter((it) => it !== source));
    const [kind, target] = [choose(outages), await aimAt(world, host)];
    const findCopy = async (): Promise<string | undefined> =>
      (await host.listVolumes()).find((name) => name.includes(".incoming-"));
    let description = `${service} from ${source.name} to ${host.name} (${kind})`;
    await webhook.expectProblem(host, "recovered", async (untilReported) => {
      const [{ status }] = await Promise.all([
        traffic.whileStopping([service], () => lab.tryCtl(`service move ${service} ${host.name}`)),
        waitUntil(findCopy, { what: "the copy to begin", timeoutMs: 60_000 }).then(() =>
          inject(world, kind, target, (outlast) => Promise.all([outlast(), untilReported()])),
        ),
      ]);
      description += `, exit code ${status}`;
    });
    return description;
  },
};

/** A manager exits when its disk turns read-only. */
function listDiskFaults({ isManager }: Host): readonly FaultKind[] {
  return isManager ? ["disk-unwritable", "swarmd-down"] : ["disk-unwritable"];
}
