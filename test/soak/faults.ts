// Injected faults. Requests may fail until the swarm has recovered, which it must do without an operator.
import { setTimeout } from "node:timers/promises";
import { waitUntil } from "../../scripts/lib/base/run.ts";
import { untilConverged } from "./convergence.ts";
import type { Operation } from "./operation.ts";
import { requestKinds } from "./requests.ts";

/** One is too short for the managers to mark a node as down, and the other is long enough. */
const outageSeconds: readonly number[] = [4, 35];
const lasting = (seconds: number) => (): Promise<void> => setTimeout(seconds * 1000);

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

  "kill-swarmd": fault(async ({ lab }, choose) => {
    const [host, seconds] = [choose(lab.restartable), choose(outageSeconds)];
    await host.whileSwarmdIsDown(lasting(seconds));
    return `${host.name} for ${seconds} s`;
  }),

  "lose-quorum": fault(async ({ lab }, choose) => {
    const seconds = choose(outageSeconds);
    const managers = lab.restartable.filter(({ node }) =>
      lab.machines.local.managers.includes(node),
    );
    await Promise.all(managers.map((host) => host.whileSwarmdIsDown(lasting(seconds))));
    return `for ${seconds} s`;
  }),

  reboot: fault(async ({ lab }, choose) => {
    const [host, seconds] = [choose(lab.restartable), choose(outageSeconds)];
    await host.whilePoweredOff(lasting(seconds));
    return `${host.name}, off for ${seconds} s`;
  }),

  partition: fault(async ({ lab }, choose) => {
    const [host, seconds] = [
      choose([await lab.findLeader(), choose(lab.hosts)]),
      choose(outageSeconds),
    ];
    await host.whilePartitioned(lasting(seconds));
    return `${host.name} for ${seconds} s`;
  }),

  "full-disk": fault(async ({ lab }, choose) => {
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
      await host.whileDiskIsFull(async () => {
        if (victim !== undefined) await host.engine.docker("kill", victim.container);
        await setTimeout(10_000);
        await host.whileSwarmdIsDown(lasting(1));
        await setTimeout(20_000);
      });
      await untilConverged(lab);
    } finally {
      clearInterval(supervisor);
    }
    return host === database ? `${host.name}, with the database` : host.name;
  }),

  "interrupt-move": fault(async ({ lab }, choose) => {
    const { host: source } = await lab.findReplica("shop_db");
    const target = choose(lab.restartable.filter((host) => host !== source));
    const how = choose(["whilePartitioned", "whilePoweredOff", "whileSwarmdIsDown"] as const);
    const interrupt = async (): Promise<void> => {
      const findCopy = async (): Promise<string | undefined> =>
        (await target.listVolumes()).find((name) => name.includes(".incoming-"));
      await waitUntil(findCopy, { what: "the copy to begin", timeoutMs: 60_000 });
      await target[how](lasting(35));
    };
    const [{ status }] = await Promise.all([
      lab.tryCtl(`service move shop_db ${target.name}`),
      interrupt(),
    ]);
    return `${source.name} to ${target.name} (${how}), exit code ${status}`;
  }),
};
