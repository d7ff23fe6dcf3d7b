// Autoscaling as users see it: the real swarmctl against a real leader, with a load that the test sets.
import { describe, expect, test } from "vitest";
import type { DeepPartial, Service, ServiceSpec } from "../../../packages/proto/gen/types.ts";
import { autoscaleRecords } from "../../../packages/spec/src/autoscale/index.ts";
import { replicasOf } from "../../../packages/spec/src/index.ts";
import { type Outcome, succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { findResource, listRecords } from "../../../packages/swarmd/src/core/records/records.ts";
import { spreadLoad } from "../machine/load.ts";
import { update } from "../machine/named-services.ts";
import { crashingCommand } from "./deploy-world.ts";
import { Swarm } from "./user-swarm.ts";

const minute = 60_000;
const policy = "--autoscale min=2,max=10,cpu=50 --reserve-cpu 0.1";

class LoadedSwarm extends Swarm {
  /** The replicas that the load needs. Undefined while there are no metrics. */
  demand: number | undefined = 6;

  override onStep = (): void => {
    const { autoscaler, now } = this.swarm;
    if ((autoscaler.nextDeadline() ?? Number.POSITIVE_INFINITY) > now) return;
    const { demand } = this;
    const result =
      demand === undefined
        ? { error: "the nodes do not respond" }
        : { tasks: spreadLoad(this.view, this.service.id, demand * 0.05), unavailable: [] };
    for (const query of autoscaler.tick(now)) autoscaler.finished(query, result, now);
  };

  get service(): Service {
    return this.view.find("service", { by: "all" })[0] as Service;
  }

  replicasAfter(minutes: number): number {
    this.advance(minutes * minute);
    return replicasOf(this.service);
  }

  /** Updates the service as a client that does not know the policy would. */
  send(parts: DeepPartial<ServiceSpec>): Outcome<unknown> {
    const outcome = this.swarm.write((tx) =>
      update(this.service, parts)(tx, this.swarm.controlContext()),
    );
    this.swarm.settle();
    return outcome;
  }
}

async function scaledToSix(flags = ""): Promise<LoadedSwarm> {
  const swarm = new LoadedSwarm();
  await swarm.ctl(`service create --name web ${`${policy} ${flags}`.trim()} web:1`);
  expect([swarm.replicasAfter(0), swarm.replicasAfter(3)]).toEqual([2, 6]);
  return swarm;
}

describe("an autoscaled service", () => {
  test("shows the reason for its last step, and writes nothing while the load is steady", async () => {
    const swarm = await scaledToSix();
    const reason = "scaled up from 2 to 6: CPU usage is 150% of the reservation (target 50%)";
    expect(await swarm.ctl("service inspect web")).toContain(reason);
    expect(await swarm.ctl("service ps web")).toContain(reason);
    expect(swarm.service.previousSpec).toBeUndefined();
    const record = findResource(swarm.view, autoscaleRecords, swarm.service.id);
    swarm.demand = 6.5;
    expect(swarm.replicasAfter(6)).toBe(6);
    expect(findResource(swarm.view, autoscaleRecords, swarm.service.id)).toEqual(record);
  });

  test("keeps its count without metrics, reports it, and then waits a full window", async () => {
    const swarm = await scaledToSix();
    swarm.demand = undefined;
    expect(swarm.replicasAfter(10)).toBe(6);
    expect(await swarm.ctl("service ps web")).toContain(
      "holding the replica count because metrics are missing: the nodes do not respond",
    );
    swarm.demand = 0;
    expect([swarm.replicasAfter(4), swarm.replicasAfter(2)]).toEqual([6, 2]);
  });

  test("restarts its window under a new leader", async () => {
    const swarm = await scaledToSix();
    swarm.demand = 0;
    swarm.advance(4 * minute);
    swarm.swarm.changeLeader();
    expect([swarm.replicasAfter(4), swarm.replicasAfter(3)]).toEqual([6, 2]);
  });

  test("keeps its count through every kind of rollback", async () => {
    const swarm = await scaledToSix("--update-failure-action rollback");
    await swarm.ctl("service update web --image web:2");
    swarm.demand = 9;
    expect(swarm.replicasAfter(3)).toBe(9);
    swarm.demand = undefined;
    await swarm.ctl("service rollback web");
    expect(swarm.images("web")).toBe("web:1 ".repeat(9).trim());
    await swarm.ctl("service rollback web --to 2");
    await swarm.ctl(`service update web --args ${crashingCommand}`, {}, 8);
    expect(swarm.images("web")).toBe("web:2 ".repeat(9).trim());
  });

  test("grows during a rolling update without cutting its delay short", async () => {
    const swarm = await scaledToSix("--update-delay 10m");
    await swarm.ctl("service update web -d --image web:2");
    swarm.demand = 9;
    expect(swarm.replicasAfter(4)).toBe(9);
    expect(swarm.images("web").match(/web:1/g)).toHaveLength(5);
  });

  test("scales up the old version while a canary is held, and down after promotion", async () => {
    const swarm = await scaledToSix("--update-canary 1");
    await swarm.ctl("service update web --image web:2");
    swarm.demand = 9;
    expect(swarm.replicasAfter(4)).toBe(9);
    expect(swarm.images("web").match(/web:2/g)).toHaveLength(1);
    swarm.demand = 0;
    expect(swarm.replicasAfter(10)).toBe(9);
    await swarm.ctl("service promote web");
    expect(swarm.replicasAfter(7)).toBe(2);
  });

  test("keeps its count through a drain, and stops growing when no node has room", async () => {
    const swarm = await scaledToSix("--replicas-max-per-node 7");
    await swarm.ctl("node drain node-1");
    expect(swarm.replicasAfter(7)).toBe(6);
    swarm.demand = 8;
    expect(swarm.replicasAfter(3)).toBe(8);
    swarm.demand = 10;
    expect(swarm.replicasAfter(3)).toBe(8);
    expect(await swarm.ctl("service ps web")).toContain("tasks are already waiting for a node");
    swarm.demand = 3;
    expect(swarm.replicasAfter(6)).toBe(3);
  });
});

describe("a service whose count the autoscaler owns", () => {
  test("can be scaled by hand only once autoscaling is off, which leaves no timer or record", async () => {
    const swarm = await scaledToSix();
    const advice = "turn it off with --autoscale off";
    for (const line of ["service scale web=3", "service update web --replicas 3 --image web:2"]) {
      expect((await swarm.run({ line })).stderr).toContain(advice);
    }
    expect(swarm.send({ replicated: { replicas: 3 } })).toMatchObject({
      message: expect.stringContaining(advice),
    });
    await swarm.ctl("service update web --autoscale max=4,cpu=50");
    await swarm.ctl("service update web --autoscale off");
    expect(swarm.replicasAfter(2)).toBe(4);
    expect(swarm.swarm.autoscaler.nextDeadline()).toBeUndefined();
    expect(listRecords(swarm.view, autoscaleRecords).size).toBe(0);
    await swarm.ctl("service scale web=3");
  });

  test("recovers from changes accepted by a leader without autoscaling support", async () => {
    const swarm = await scaledToSix();
    const { service } = swarm;
    const spec = {
      ...service.spec,
      replicated: { replicas: 0 },
      task: { ...service.spec.task, resources: undefined },
    };
    swarm.swarm.write((tx) => succeed(tx.update("service", { ...service, spec })));
    expect(swarm.replicasAfter(2)).toBe(2);
    expect(await swarm.ctl("service ps web")).toContain("needs a CPU reservation");
  });

  test("keeps its count when its stack is deployed or rolled back", async () => {
    const files = (image: string): Record<string, string> => ({
      "compose.yaml": `services:
  web:
    image: ${image}
    deploy:
      replicas: 3
      labels: {swarmkit.ts.autoscale: "min=2,max=10,cpu=50"}
      resources: {reservations: {cpus: "0.1"}}`,
    });
    const deploy = "stack deploy -c /shop/compose.yaml shop";
    const swarm = new LoadedSwarm();
    await swarm.ctl(deploy, files("web:1"));
    expect([swarm.replicasAfter(0), swarm.replicasAfter(3)]).toEqual([3, 6]);
    swarm.demand = undefined;
    expect(await swarm.ctl("stack diff -c /shop/compose.yaml shop", files("web:1"))).toContain(
      "up to date",
    );
    expect((await swarm.run({ line: deploy, files: files("web:1") })).writes).not.toContain(
      "UpdateService",
    );
    expect((await swarm.run({ line: "service scale shop_web=3" })).stderr).toContain(
      "--autoscale off",
    );
    // What `docker stack deploy` sends.
    expect(swarm.send({ replicated: { replicas: 3 } }).ok).toBe(true);
    await swarm.ctl(deploy, files("web:2"));
    await swarm.ctl("stack rollback shop");
    expect(swarm.images("shop_web")).toBe("web:1 ".repeat(6).trim());
    expect(await swarm.ctl("stack history shop")).not.toMatch(/replicas|other changes/);
  });
});

test.each([
  [
    "--constraint node.hostname==none",
    "tasks are waiting for a node",
    "--constraint-rm node.hostname==none",
  ],
  [`--args ${crashingCommand}`, "no task has kept running for the warm-up time", "--args serve"],
])("a service with %s is blocked until it is repaired", async (flags, cause, repair) => {
  const swarm = new LoadedSwarm();
  const recordAfter = (minutes: number) => {
    swarm.advance(minutes * minute);
    return listRecords(swarm.view, autoscaleRecords).get(swarm.service.id);
  };
  const blocked = { state: "no-metrics", message: expect.stringContaining(cause) };
  await swarm.ctl(`service create -d --name web ${policy} ${flags} web:1`);
  expect(recordAfter(1)?.state).toBe("waiting");
  expect(recordAfter(2)).toMatchObject(blocked);
  swarm.swarm.changeLeader();
  expect(recordAfter(1)).toMatchObject(blocked);
  await swarm.ctl(`service update web ${repair}`);
  expect(recordAfter(5)?.state).toBe("active");
});

test("errors name the flag and one remedy, and inspect aligns the status", async () => {
  const swarm = await scaledToSix();
  const errorOf = async (line: string) => (await swarm.run({ line })).stderr;
  expect(await errorOf(`service create --name all --mode global ${policy} web:1`)).toContain(
    "--autoscale (label swarmkit.ts.autoscale) applies only to replicated services\n  Fix: remove it\n",
  );
  expect(await errorOf("service scale web=3")).toMatch(
    /set by --autoscale .*\n {2}Fix: change .* off\n$/,
  );
  const labels =
    (await swarm.ctl("service inspect web")).match(/^(Name|Autoscaler|Last Scaling) +:/gm) ?? [];
  expect(labels.map(({ length }) => length)).toEqual(Array(3).fill(labels[0]?.length));
});
