import { type Defaults, defaultsPolicy, withPolicy } from "@swarmkit/spec/policies";
import { listUnstated } from "@swarmkit/spec/update-rules";
import { expect, onTestFinished, test } from "vitest";
import { DockerApiWorld } from "../testing/docker-api-world.ts";

async function create(UpdateConfig: object | undefined, defaults: Defaults) {
  const world = new DockerApiWorld();
  const [cluster] = world.control.store.view().find("cluster", { by: "all" });
  const spec = withPolicy(cluster.spec, defaultsPolicy, defaults);
  world.control.change((tx) => tx.update("cluster", { ...cluster, spec }));
  await world.open();
  onTestFinished(() => world.close());
  const body = {
    Name: "web",
    TaskTemplate: { ContainerSpec: { Image: "web" } },
    UpdateConfig,
  };
  const { status, text } = await world.ask({ method: "POST", path: "/services/create", body });
  expect(status, text).toBe(201);
  const read = () => world.control.store.view().find("service", { by: "all" })[0].spec;
  const sendBack = async (query: string, changes: object = {}) => {
    const { Spec, Version } = JSON.parse((await world.ask({ path: `/services/web${query}` })).text);
    const path = `/services/web/update?version=${Version.Index}`;
    const changed = { ...Spec, UpdateConfig: { ...Spec.UpdateConfig, ...changes } };
    expect((await world.ask({ method: "POST", path, body: changed })).status).toBe(200);
    return listUnstated(read());
  };
  return { read, sendBack };
}

test.each([undefined, { Parallelism: 2 }])(
  "a setting that %j omits stays unstated until a client states it",
  async (config) => {
    const { sendBack } = await create(config, "safe");
    const all = ["failure-action", "order", "rollback-order"];
    expect(await sendBack("?insertDefaults=true")).toEqual(all);
    expect(await sendBack("")).toEqual(all);
    expect(await sendBack("", { Order: "stop-first" })).toEqual([
      "failure-action",
      "rollback-order",
    ]);
    expect(await sendBack("", { FailureAction: "pause" })).toEqual(["rollback-order"]);
  },
);

test("a service without safe updates gets no marker", async () => {
  const { read } = await create({ Parallelism: 2 }, "docker");
  expect(read().annotations.labels).toEqual({});
});
