// Who may start one-off tasks, what their jobs contain, and when they are removed.
import { leaseRecords } from "@swarmkit/spec/records";
import { runRecords } from "@swarmkit/spec/releases";
import { beforeEach, expect, test } from "vitest";
import { checkTaskAccess } from "../../../core/access/service-rules.ts";
import { findAuditType } from "../../../core/audit/describe-request.ts";
import { listRecords } from "../../../core/records/records.ts";
import { AccessWorld, aStackService, aUser } from "../../../testing/access-world.ts";
import { aNode, aTask } from "../../../testing/builders.ts";
import { toAction } from "./rpc.ts";
import { rpcTable } from "./rpc-table.ts";

const ci = aUser({ stacks: ["shop"], exec: true });
const process = { args: ["migrate"] };
const bind = { type: "BIND", source: "/", target: "/host" };
let world: AccessWorld;

beforeEach(() => {
  world = new AccessWorld();
  const engine = { labels: { "swarmkit.ts.feature.one-offs": "true" } };
  world.add("node", aNode({ id: "new", description: { engine } }), aNode({ id: "old" }));
});

/** Returns a request that both RPCs accept. */
async function deploy(init = {}, nodeId = "new") {
  const { service } = await world.asRoot("CreateService", {
    spec: aStackService("shop", "web", init),
  });
  const { annotations: serviceAnnotations, task: spec } = service.spec;
  const status = { state: "RUNNING" };
  world.add(
    "task",
    aTask({ id: "task", serviceId: service.id, serviceAnnotations, spec, nodeId, status }),
  );
  return { serviceId: service.id, taskId: "task", image: "busybox", process };
}

const stored = ({ serviceId }) => world.store.view().get("service", serviceId);
const count = (kind) => listRecords(world.store.view(), kind).size;

test.each(["RunOneOff", "DebugTask"])(
  "%s needs the exec grant in the stack, and is audited",
  async (rpc) => {
    const request = await deploy();
    const job = await world.as(ci, rpc, request);
    await world.as(ci, "RenewOneOff", job);
    // Attaching makes this check.
    const task = aTask({ serviceId: job.serviceId, spec: stored(job).spec.task });
    expect(checkTaskAccess(task, { user: ci, view: world.store.view() })).toEqual([]);
    const blogDeployer = aUser({ stacks: ["blog"], exec: true });
    for (const user of [
      aUser({ role: "viewer", exec: true }),
      { ...ci, exec: false },
      blogDeployer,
    ]) {
      await expect(world.as(user, rpc, request)).rejects.toThrow("permission denied");
      await expect(world.as(user, "RenewOneOff", job)).rejects.toThrow("permission denied");
    }
    await expect(world.as({ ...ci, workersOnly: true }, rpc, request)).rejects.toThrow(
      "only on workers",
    );
    await expect(world.as(blogDeployer, "EndOneOff", job)).rejects.toThrow("permission denied");
    await world.as(ci, "EndOneOff", job);
    expect([stored(job), count(leaseRecords)]).toEqual([undefined, 0]);
    expect(findAuditType(toAction(rpc, rpcTable[rpc]))).toBe("exec");
  },
);

test.each(["RunOneOff", "DebugTask"])("%s applies the allow list to a deployer", async (rpc) => {
  const request = await deploy({ task: { container: { mounts: [bind] } } });
  await expect(world.as(ci, rpc, request)).rejects.toThrow("task.container.mounts[0].type");
  await world.as(aUser({ role: "admin" }), rpc, request);
});

test("a debug image must be the stack's", async () => {
  const request = await deploy();
  const image = `swarm.localhost/other@sha256:${"a".repeat(64)}`;
  await expect(world.as(ci, "DebugTask", { ...request, image })).rejects.toThrow(
    "is not an image of stack shop",
  );
});

test("a node of an earlier release cannot debug", async () => {
  const request = await deploy({}, "old");
  await expect(world.asRoot("DebugTask", request)).rejects.toThrow("cannot debug tasks");
});

test("uses the version in force, gets no traffic, and goes with its service", async () => {
  const container = { image: "app:1", labels: { "traefik.enable": "true" } };
  const endpoint = { ports: [{ targetPort: 80, publishedPort: 80, publishMode: "HOST" }] };
  const request = await deploy({ task: { container }, endpoint });
  const annotations = { labels: { "swarmkit.ts.pre-deploy": "migrate" } };
  const spec = aStackService("shop", "web", {
    annotations,
    task: { container: { image: "app:2" } },
  });
  await world.asRoot("UpdateService", {
    ...request,
    serviceVersion: stored(request).meta.version,
    spec,
  });
  const job = await world.asRoot("RunOneOff", request);
  const { task, endpoint: published } = stored(job).spec;
  expect([task.container.image, task.container.labels, published.ports, count(runRecords)]).toEqual(
    ["app:1", { "com.docker.stack.namespace": "shop" }, [], 0],
  );
  await expect(world.asRoot("EndOneOff", request)).rejects.toThrow("not found");
  await world.asRoot("RemoveService", request);
  expect([stored(job), count(leaseRecords)]).toEqual([undefined, 0]);
});
