// The rules that protect a container's image, credentials and values apply to the other containers of a pod too.

import { getCodec } from "@swarmkit/proto";
import { findUsers } from "@swarmkit/spec/images";
import { otherMarkers, serviceMarkers } from "@swarmkit/spec/labels";
import { joinMembers, listMembers, mainRole } from "@swarmkit/spec/pods";
import { formatImageUses } from "@swarmkit/spec/releases";
import { expect, test } from "vitest";
import { convertText } from "../../../../../spec/src/compose/testing/convert-text.ts";
import { hideInCluster } from "../../../core/access/hide-secrets.ts";
import { listDeployedDigests } from "../../../core/images/image-owners.ts";
import { findRunningDigests } from "../../../core/images/remove-image.ts";
import { AccessWorld, aStackService, aUser } from "../../../testing/access-world.ts";
import { aCluster, aNode, aTask } from "../../../testing/builders.ts";
import { completeService } from "../../docker-api/swarm/service-references.ts";
import { findUnsupported } from "../../worker/process/unsupported.ts";

function aPod(main = {}, side = {}, logDriver = undefined) {
  const of = (container) => aStackService("shop", "web", { task: { container, logDriver } });
  const task = joinMembers([
    { ...mainRole, name: "web", spec: of(main).task },
    { ...mainRole, name: "side", kind: "SIDECAR", spec: of(side).task },
  ]);
  return { ...of(main), task };
}

async function deploy(spec) {
  const world = new AccessWorld();
  const { service } = await world.asRoot("CreateService", { spec });
  const update = async (next) => {
    const request = { serviceId: service.id, serviceVersion: service.meta.version, spec: next };
    await world.as(aUser({ stacks: ["shop"] }), "UpdateService", request);
    return world.store.view().get("service", service.id).spec;
  };
  return { world, service, update };
}

const login = (registryAuth) => ({ pullOptions: { registryAuth } });
const loginsOf = ({ task }) =>
  listMembers(task).map(({ spec }) => spec.container.pullOptions?.registryAuth);

test.each([
  [aPod({}, { image: "nginx:2" }), ["one", "two"]],
  [aPod({}, { image: "other" }), ["one", undefined]],
  [aPod({ image: "other" }), [undefined, "two"]],
  [aPod({}, login("new")), ["one", "new"]],
  [aStackService("shop", "web"), ["one"]],
])("a deployer's update keeps each login while its repository stays (%#)", async (next, logins) => {
  const { update } = await deploy(aPod(login("one"), login("two")));
  expect(loginsOf(await update(next))).toEqual(logins);
});

test.each(["", "new"])("X-Registry-Auth '%s' concerns only the main container", async (header) => {
  const { service: stored } = await deploy(aPod(login("one"), login("two")));
  const call = {
    request: { headers: { "x-registry-auth": header } },
    query: new Map(),
    version: 29,
  };
  const swarm = { call: async (_, { registryAuth }) => ({ image: `found-with-${registryAuth}` }) };
  const { spec } = await completeService(aPod({ image: "nginx:2" }), { call, stored, swarm });
  const main = header || "one";
  expect(spec).toEqual(aPod({ image: `found-with-${main}`, ...login(main) }, login("two")));
});

test("a viewer sees no container's variables, credentials or log options", async () => {
  const own = (name) => ({ env: [`A=private-${name}`], ...login("private") });
  const logDriver = { name: "splunk", options: { token: "private-option" } };
  const { world, service } = await deploy(aPod(own("main"), own("side"), logDriver));
  const status = { state: "FAILED", err: "sidecar side: private-side, private-option" };
  const spec = { ...service.spec.task, logDriver: undefined };
  world.add("task", aTask({ serviceId: service.id, spec, logDriver, status }));
  const { services } = await world.as(aUser({ role: "viewer" }), "ListServices", {});
  const { tasks } = await world.as(aUser({ role: "viewer" }), "ListTasks", {});
  const members = [services[0].spec.task, tasks[0].spec].flatMap(listMembers);
  expect(members).toHaveLength(4);
  expect(JSON.stringify([services, tasks, members])).not.toContain("private");
});

test("the options of the swarm's default log driver are hidden", () => {
  const logDriver = { name: "splunk", options: { token: "private" } };
  const { spec } = hideInCluster(aCluster({ spec: { taskDefaults: { logDriver } } }));
  expect(spec.taskDefaults.logDriver).toEqual({ name: "splunk", options: {} });
});

test("a sidecar's pushed image is in use", async () => {
  const digest = `sha256:${"1".repeat(64)}`;
  const { world, service } = await deploy(aPod({}, { image: `swarm.localhost/side@${digest}` }));
  world.add("task", aTask({ spec: service.spec.task }));
  expect(findUsers([service]).get(digest)).toEqual(["shop_web"]);
  expect(formatImageUses([service.spec])).toContain(digest);
  expect(listDeployedDigests(world.store.view(), ["shop"])).toContain(digest);
  expect(findRunningDigests(world.store.view())).toContain(digest);
});

test("no container may set the member label", async () => {
  const labels = { [otherMarkers.member]: "side" };
  for (const spec of [aPod({ labels }), aPod({}, { labels })])
    await expect(deploy(spec)).rejects.toThrow("is reserved");
});

test.each([{ env: ["A=1"] }, { mounts: [{ type: "TMPFS", target: "/a" }] }, login("two")])(
  "the pod label cannot be removed while %j remains",
  async (side) => {
    const { service, update } = await deploy(aPod({}, side));
    const { task } = service.spec;
    const next = {
      ...service.spec,
      task: { ...task, container: { ...task.container, labels: {} } },
    };
    await expect(update(next)).rejects.toThrow(`${serviceMarkers.pod} cannot be removed`);
  },
);

test("an older manager blocks new pods, but not changes to existing ones", async () => {
  const { world, update } = await deploy(aPod());
  world.add("node", aNode({ role: "MANAGER", description: { hostname: "old" } }));
  await update(aPod({ env: ["A=1"] }));
  await expect(world.asRoot("CreateService", { spec: aPod() })).rejects.toThrow(
    /sidecars .*: old;/,
  );
});

test("the process executor rejects a pod", () => {
  const task = getCodec("Task").create({ spec: aPod({ args: ["true"] }).task });
  expect(findUnsupported(task)).toContain("a sidecar or lifecycle hook requires a container");
});

test("a deployer can deploy a pod from a Compose file, and scale it", async () => {
  const step = "[{command: [echo], environment: {A: b}}]";
  const { stack } = convertText(`services:
  web: {image: nginx, network_mode: none, pre_start: ${step}, post_start: ${step}, pre_stop: ${step}}
  side: {image: nginx, network_mode: "service:web", volumes_from: [web], labels: {z: a, "1": b}, mem_reservation: 8m}`);
  const [world, user] = [new AccessWorld(), aUser({ stacks: ["app"] })];
  const { service } = await world.as(user, "CreateService", { spec: stack.services[0].spec });
  const spec = { ...service.spec, replicated: { replicas: 2 } };
  const request = { serviceId: service.id, serviceVersion: service.meta.version, spec };
  const scaled = await world.as(user, "UpdateService", request);
  expect(listMembers(spec.task)).toHaveLength(5);
  expect(scaled.service.spec).toEqual(spec);
});
