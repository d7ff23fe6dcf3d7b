// Injected faults. Requests may fail until the swarm has recovered, which it must do without an operator, except in `rejoin`.
import { setTimeout } from "node:timers/promises";
import { waitUntil } from "../../scripts/lib/base/run.ts";
import { untilConverged, untilNone } from "./convergence.ts";
import type { Host } from "./host.ts";
import type { Operation, World } from "./operation.ts";
import { requestKinds } from "./requests.ts";
import type { Choose } from "./schedule.ts";
import { stores } from "./stores.ts";

/** Too short for the managers to mark a node as down. */
const briefMs = 4000;
const lastingMsMin = 35_000;
/** A heartbeat that a majority has confirmed just before an outage arrives within this time. */
const heartbeatInFlightMs = 3000;
const outages = ["whilePartitioned", "whilePoweredOff", "whileSwarmdIsDown"] as const;

const lasting = (untilReported: () => Promise<void>) => (): Promise<unknown> =>
  Promise.all([setTimeout(lastingMsMin), untilReported()]);

async function interruptHost(
  { webhook }: World,
  host: Host,
  how: (typeof outages)[number],
  choose: Choose,
): Promise<string> {
  const length = choose(["brief", "lasting"]);
  if (length === "brief") await host[how](() => setTimeout(briefMs));
  else await webhook.expectProblem(host, "recovered", (reported) => host[how](lasting(reported)));
  return `${host.name}, ${length}`;
}

function fault(inject: Operation): Operation {
  return async (world, choose) => {
    let description = "";
    await world.traffic.excuse(requestKinds, async () => {
      description = await inject(world, choose);
      await untilConverged(world.lab);
    });
    return description;
  };
}

export const faults: Readonly<Record<string, Operation>> = {
  "kill-task": fault(async ({ lab }, choose) => {
    const service = choose(["shop_db", "shop_redis", "shop_web"]);
    const { host, container } = choose(await lab.listReplicas(service));
    await host.engine.docker("kill", container);
    return `${service} on ${host.name}`;
  }),

  "kill-sidecar": fault(async ({ lab }) => {
    const { host, container: main } = await lab.findReplica("shop_uploads");
    await host.engine.docker("kill", ...(await host.engine.findContainers("\\.proxy$")));
    await untilNone(async () =>
      (await lab.findReplica("shop_uploads")).container === main
        ? ["the task runs without its sidecar"]
        : [],
    );
    return host.name;
  }),

  "kill-swarmd": fault((world, choose) =>
    interruptHost(world, choose(world.lab.restartable), "whileSwarmdIsDown", choose),
  ),

  "lose-quorum": fault(async ({ lab, webhook }, choose) => {
    const [startMs, lengthMs] = [Date.now(), choose([briefMs, lastingMsMin])];
    const managers = lab.restartable.filter(({ isManager }) => isManager);
    await Promise.all(managers.map((host) => host.whileSwarmdIsDown(() => setTimeout(lengthMs))));
    await webhook.expectHeartbeatGap(startMs + heartbeatInFlightMs, startMs + lengthMs);
    return `for ${lengthMs / 1000} s`;
  }),

  reboot: fault((world, choose) =>
    interruptHost(world, choose(world.lab.restartable), "whilePoweredOff", choose),
  ),

  partition: fault(async (world, choose) => {
    const host = choose([await world.lab.findLeader(), choose(world.lab.hosts)]);
    return await interruptHost(world, host, "whilePartitioned", choose);
  }),

  "change-address": fault(({ lab }) => lab.changeRouterAddress()),

  rejoin: fault(async ({ lab, webhook }, choose) => {
    const [host, { service }] = [choose(lab.restartable), choose(stores)];
    const how = choose(["whilePoweredOff", "whileSwarmdIsDown"] as const);
    if ((await lab.findReplica(service)).host !== host)
      await lab.ctl(`service move ${service} ${host.name}`);
    await webhook.expectProblem(host, "removed", async (untilReported) => {
      await host[how](async () => {
        await untilReported();
        if (host.isManager) await lab.ctl(`node demote ${host.name}`);
        await lab.ctl(`node remove --force ${host.name}`);
        host.clearStateDirectory();
      });
      await host.node.waitUntilReady();
      await lab.register(host);
    });
    return `${host.name} with ${service} (${how}), now ${host.id}`;
  }),

  "full-disk": fault(async ({ lab, webhook }, choose) => {
    const { host: database } = await lab.findReplica("shop_db");
    const other = choose(lab.restartable);
    const host = database === lab.witness ? other : choose([database, other]);
    const replicas = [
      ...(await lab.listReplicas("shop_db")),
      ...(await lab.listReplicas("shop_web")),
    ];
    const victim = replicas.find((replica) => replica.host === host);
    // A manager exits when it cannot write, and systemd would restart it.
    const supervisor = setInterval(() => {
      if (host.node.process !== undefined && !host.node.isRunning) host.node.start();
    }, 3000);
    try {
      await webhook.expectProblem(host, "recovered", (untilReported) =>
        host.whileDiskIsFull(async () => {
          if (victim !== undefined) await host.engine.docker("kill", victim.container);
          await setTimeout(10_000);
          await host.whileSwarmdIsDown(() => setTimeout(1000));
          await Promise.all([setTimeout(20_000), untilReported()]);
        }),
      );
    } finally {
      clearInterval(supervisor);
    }
    return host === database ? `${host.name}, with the database` : host.name;
  }),

  "interrupt-move": fault(async ({ lab, webhook }, choose) => {
    const { service } = choose(stores);
    const { host: source } = await lab.findReplica(service);
    const target = choose(lab.restartable.filter((host) => host !== source));
    const how = choose(outages);
    const findCopy = async (): Promise<string | undefined> =>
      (await target.listVolumes()).find((name) => name.includes(".incoming-"));
    let description = `${service} from ${source.name} to ${target.name} (${how})`;
    await webhook.expectProblem(target, "recovered", async (untilReported) => {
      const [{ status }] = await Promise.all([
        lab.tryCtl(`service move ${service} ${target.name}`),
        waitUntil(findCopy, { what: "the copy to begin", timeoutMs: 60_000 }).then(() =>
          target[how](lasting(untilReported)),
        ),
      ]);
      description += `, exit code ${status}`;
    });
    return description;
  }),
};
