import { once } from "node:events";
import { Agent, request } from "node:http";
import { text } from "node:stream/consumers";
import { newBackupStatus, newRestore, restoreRecords, statusRecords } from "@swarmkit/spec/backups";
import { stackLabel } from "@swarmkit/spec/stack";
import { expect, onTestFinished, test } from "vitest";
import { putRecord } from "../../../core/records/records.ts";
import type { WriteTransaction } from "../../../core/store/types.ts";
import { aService } from "../../../testing/builders.ts";
import { TwoStacks } from "../testing/two-stacks.ts";

const labels = { [stackLabel]: "shop" };
const TaskTemplate = { ContainerSpec: { Image: "web" } };
const invalid = { Name: "not valid", TaskTemplate };

/** Prunes shop_web, which shares a volume with shop_worker, and the job shop_seed. */
async function prune(user: string, keepAlive = true, prepare = (_tx: WriteTransaction) => {}) {
  const world = new TwoStacks();
  onTestFinished(() => world.close());
  const mounts = [{ type: "VOLUME", source: "shop_data", target: "/data" }] as const;
  for (const image of ["web", "worker", "seed"]) {
    const annotations = { name: `shop_${image}`, labels };
    const task = { container: { image, mounts, pullOptions: { registryAuth: "token" } } };
    const service = aService({ id: image, spec: { annotations, task } });
    const replicatedJob = { maxConcurrent: 1, totalCompletions: 1 };
    const job = { ...service.spec, replicated: undefined, replicatedJob };
    world.control.add("service", image === "seed" ? { ...service, spec: job } : service);
  }
  world.control.change(prepare);
  const socketPath = await world.listenAs(user);
  const agent = new Agent({ keepAlive, maxSockets: 1 });
  onTestFinished(() => agent.destroy());
  const headers = {
    "user-agent": "Docker-Client/29.0.0",
    "content-type": "application/json",
    connection: keepAlive ? "keep-alive" : "close",
  };
  const send = async (method: string, path: string, body?: object) => {
    const outgoing = request({ socketPath, agent, headers, method, path });
    const [response] = await once(outgoing.end(JSON.stringify(body)), "response");
    return await text(response);
  };
  await send("DELETE", "/services/shop_web");
  await send("DELETE", "/services/shop_seed");
  await send("GET", `/networks?filters=${encodeURIComponent(`{"label":["${stackLabel}=shop"]}`)}`);
  const find = (name: string) =>
    world.control.store.view().find("service", { by: "name", name })[0];
  return { find, send };
}

test.each([
  ["services", invalid],
  [
    "services",
    { Name: "app", TaskTemplate: { ...TaskTemplate, Networks: [{ Target: "missing" }] } },
  ],
  ["configs", { Name: "not valid" }],
])("a refusal of %s recreates the pruned services, except jobs", async (kind, spec) => {
  for (const user of ["admin", "deployer"]) {
    const { find, send } = await prune(user);
    const message = await send("POST", `/${kind}/create`, spec);
    expect(message).toMatch(/removed shop_web,.*anonymous.*stack deploy -c FILE shop/);
    expect(message).toMatch(/shop_web has been recreated.*shop_seed was not recreated/);
    expect(find("shop_web")?.spec.task.container?.pullOptions?.registryAuth).toBe("token");
    expect(find("shop_seed")).toBeUndefined();
  }
});

test.each([true, false])(
  "another command's removal stays (same connection: %s)",
  async (isSame) => {
    const { find, send } = await prune("admin", isSame);
    if (isSame) await send("GET", "/_ping");
    expect(await send("POST", "/services/create", invalid)).not.toContain("shop_web");
    expect(find("shop_web")).toBeUndefined();
  },
);

test.each([true, false])("only a new writer keeps a service away (new: %s)", async (isNew) => {
  const { find, send } = await prune("admin");
  const { Spec, Version } = JSON.parse(await send("GET", "/services/worker"));
  const written = isNew
    ? await send("POST", "/services/create", { ...Spec, Name: "shop_app" })
    : await send("POST", `/services/worker/update?version=${Version.Index}`, Spec);
  expect(written).toContain("Warnings");
  const message = await send("POST", "/services/create", invalid);
  expect(message.includes("shop_app now writes to shop_data")).toBe(isNew);
  expect(find("shop_web") === undefined).toBe(isNew);
});

test("the next update repeats a new service's warning, which the CLI has not printed", async () => {
  const { send } = await prune("admin");
  const Mounts = [{ Type: "volume", Source: "shop_new", Target: "/data" }];
  const spec = { Name: "shop_app", TaskTemplate: { ContainerSpec: { Image: "app", Mounts } } };
  const [warning] = JSON.parse(await send("POST", "/services/create", spec)).Warnings;
  for (const isFirst of [true, false]) {
    const { Spec, Version } = JSON.parse(await send("GET", "/services/worker"));
    const answer = await send("POST", `/services/worker/update?version=${Version.Index}`, Spec);
    expect(JSON.parse(answer).Warnings?.includes(warning) === true).toBe(isFirst);
  }
});

test.each([
  [{ phase: "loading" }, {}, "its restore had not finished"],
  [{ phase: "failed", isIncomplete: true }, {}, "its restore had not finished"],
  [{ phase: "failed" }, {}, undefined],
  [{ phase: "done" }, { "shop_data/1": "lost" }, "empty volume shop_data"],
] as const)("no service returns without its data (%j, %s)", async (restore, dataIds, reason) => {
  for (const user of ["admin", "deployer"]) {
    const { find, send } = await prune(user, true, (tx) => {
      putRecord(tx, restoreRecords, "shop_web", { ...newRestore, ...restore, serviceId: "web" });
      putRecord(tx, statusRecords, "shop_web", { ...newBackupStatus, savedAt: 1, dataIds });
    });
    expect(await send("POST", "/services/create", invalid)).toContain(reason ?? "been recreated");
    expect(find("shop_web") === undefined).toBe(reason !== undefined);
  }
});
