// What a client is told when the nodes differ, or when one is down.
import type { NodeStatus } from "@swarmkit/proto/types";
import { swarmdVersionLabel } from "@swarmkit/spec/swarmd-version";
import { afterEach, beforeEach, expect, test } from "vitest";
import { succeed } from "../../../core/lib/outcome.ts";
import { standaloneLabel } from "../../../core/model/engine-support.ts";
import { aNode, aService, aTask } from "../../../testing/builders.ts";
import { toBody } from "../http/proxy.ts";
import { DockerApiWorld } from "../testing/docker-api-world.ts";

let world: DockerApiWorld;
/** The requests other than GET that engines have received. */
let changes: string[];

/** The image `app:1` of each node. */
const images: Readonly<Record<string, object>> = {
  old: { Id: "sha256:01", Created: "2026-01-01T00:00:00Z" },
  new: { Id: "sha256:02", Created: "2026-02-01T00:00:00Z" },
};

function addNode(id: string, state: NodeStatus["state"] = "READY", engineVersion = "28.5.2"): void {
  const labels = { [swarmdVersionLabel]: "1.0.0", [standaloneLabel]: "true" };
  const description = { engine: { engineVersion, labels } };
  world.control.add("node", aNode({ id, status: { state }, description }));
}

beforeEach(async () => {
  changes = [];
  world = new DockerApiWorld();
  world.exchange = async (nodeId, { method, path }) => {
    const reply = (value: unknown, status = 200) => {
      return { status, headers: {}, body: toBody(JSON.stringify(value)) };
    };
    if (method !== "GET") changes.push(`${method} ${nodeId}`);
    if (method === "DELETE") return reply([{ Untagged: "app:1" }]);
    if (/\/images\/(app%3A1|postgres%3A17)\/json/.test(path)) return reply(images[nodeId]);
    if (path.includes("/json?all=1")) return reply([]);
    return path.endsWith("/json") ? reply({ message: "No such image" }, 404) : reply({});
  };
  addNode("new");
  await world.open();
});
afterEach(() => world.close());

test("pull names the nodes that it skips", async () => {
  addNode("lost", "DOWN");
  const { text } = await world.ask({ method: "POST", path: "/images/create?fromImage=app&tag=2" });
  expect(text).toContain('{"id":"lost","status":"Skipped: node lost is down"}');
  expect(text).not.toContain("error");
});

test("rmi needs force while a node is down, and then names that node", async () => {
  const remove = (words: string) => world.ask({ method: "DELETE", path: `/images/${words}` });
  addNode("lost", "DOWN");
  const refusal = { status: 409, text: expect.stringContaining("node lost is down") };
  expect(await remove("app:1")).toMatchObject(refusal);
  expect(await remove("other")).toMatchObject({ ...refusal, status: 404 });
  expect(changes).toEqual([]);
  expect(JSON.parse((await remove("app:1?force=1")).text)).toEqual([
    { Untagged: "app:1" },
    { Untagged: "app:1 (skipped: node lost is down)" },
  ]);
});

test("rmi ignores a node that is down and has no engine", async () => {
  addNode("lost", "DOWN", "process");
  const { text } = await world.ask({ method: "DELETE", path: "/images/app:1" });
  expect(JSON.parse(text)).toEqual([{ Untagged: "app:1" }]);
});

async function createRun(body: object): Promise<readonly string[]> {
  const path = "/containers/create?name=x";
  const { status, text } = await world.ask({ method: "POST", path, body });
  expect(status, text).toBe(201);
  return JSON.parse(text).Warnings;
}

test("a container that runs as a service is warned of nodes with an outdated image", async () => {
  addNode("old");
  expect(await createRun({ Image: "app:1" })).toContain(
    "this container uses the image app:1 that its node has or pulls, which is outdated on old; the current image is on new",
  );
});

test("tag changes nothing if a node does not respond, and fails if one keeps the earlier image", async () => {
  addNode("old");
  const { exchange } = world;
  const tag = (failing: string) => {
    world.exchange = async (nodeId, call, caller) => {
      if (nodeId === "old" && call.method === failing) throw new Error("no response");
      const isSource = nodeId === "new" && call.path.includes("/images/next/json");
      return await exchange(
        nodeId,
        isSource ? { ...call, path: "/images/app%3A1/json" } : call,
        caller,
      );
    };
    return world.ask({ method: "POST", path: "/images/next/tag?repo=app&tag=1" });
  };
  expect((await tag("GET")).text).toContain("node old: no response");
  expect(changes).toEqual([]);
  expect((await tag("DELETE")).text).toContain("node old still has an earlier image named app:1");
});

test.each([
  [{ Binds: ["data:/d"] }, {}, true],
  [{ Mounts: [{ Type: "volume", Source: "data", Target: "/d" }] }, {}, true],
  [{ Binds: ["data:/d:ro"] }, {}, false],
  [{ Binds: ["data:/d"] }, { Cmd: ["tar"] }, false],
  [{ Binds: ["data:/d"] }, { Image: "postgres:17", Cmd: ["-c", "fsync=off"] }, true],
])("a container with %j and %j is a second writer: %s", async (HostConfig, more, isRefused) => {
  const leader = world.control.store.view().get("node", "node1");
  const { description } = world.control.store.view().get("node", "new");
  world.control.write((tx) => succeed(tx.update("node", { ...leader, description })));
  const annotations = { name: "db", labels: { "swarmkit.ts.protect-data": "true" } };
  const mounts = [{ type: "VOLUME", source: "data", target: "/data" }];
  const task = { container: { image: more.Image ?? "app:2", mounts } };
  const status = { state: "RUNNING" };
  world.control.add("service", aService({ id: "db", spec: { annotations, task } }));
  world.control.add("task", aTask({ serviceId: "db", nodeId: "new", spec: task, status }));
  const body = { Image: "app:1", Env: ["constraint:node==new"], HostConfig, ...more };
  const { text } = await world.ask({ method: "POST", path: "/containers/create?name=db2", body });
  expect(text.includes("service db runs the same program on data"), text).toBe(isRefused);
  expect(changes.length === 0).toBe(isRefused);
});
