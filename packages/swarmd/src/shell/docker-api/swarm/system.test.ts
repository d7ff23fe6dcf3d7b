// What clients ask first, of a manager and of a worker, and what is asked of the swarm itself.
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { DockerApiWorld } from "../testing/docker-api-world.ts";

let world: DockerApiWorld;

beforeEach(async () => {
  world = new DockerApiWorld();
  await world.open();
});
afterEach(() => world.close());

test("a ping reports the node's role", async () => {
  const headers = { "cache-control": "no-cache, no-store, must-revalidate", pragma: "no-cache" };
  const answer = await world.ask({ path: "/_ping" });
  expect(answer).toMatchObject({ text: "OK", headers: { ...headers, swarm: "active/manager" } });
  world.isManager = false;
  const { headers: found } = await world.ask({ method: "HEAD", path: "/_ping" });
  expect(found["swarm"]).toBe("active/worker");
});

test("the version lists the engine component first", async () => {
  expect(await world.read("/version")).toMatchObject({
    ApiVersion: "1.52",
    MinAPIVersion: "1.24",
    Components: [{ Name: "Engine" }],
  });
});

test("a CORS preflight gets no access-control headers", async () => {
  const { headers, status, text } = await world.ask({
    method: "OPTIONS",
    path: "/services/create",
  });
  expect([status, text]).toEqual([200, ""]);
  expect(Object.keys(headers).filter((name) => name.startsWith("access-control"))).toEqual([]);
});

test("a manager's info describes the whole swarm, without its tokens", async () => {
  const info = await world.read("/info");
  expect(info).toMatchObject({
    NCPU: 4,
    MemoryLimit: true,
    Swarm: {
      NodeID: "node1",
      LocalNodeState: "active",
      ControlAvailable: true,
      Nodes: 1,
      Managers: 1,
      RemoteManagers: [{ NodeID: "node1", Addr: "h:1" }],
    },
  });
  expect(JSON.stringify(info)).not.toContain("SWMTKN");
});

describe("a worker", () => {
  beforeEach(() => {
    world.isManager = false;
  });

  test("reports that it is a worker", async () => {
    expect(await world.read("/info")).toMatchObject({
      Swarm: { LocalNodeState: "active", ControlAvailable: false },
    });
  });

  test.each(["/services", "/nodes", "/swarm", "/tasks", "/secrets", "/networks"])(
    "has no %s",
    async (path) => {
      const { status, text } = await world.ask({ path });
      expect(status).toBe(503);
      expect(text).toContain(
        "This node is not a swarm manager. Worker nodes can't be used to view",
      );
    },
  );

  test("leaves without force", async () => {
    expect((await world.ask({ method: "POST", path: "/swarm/leave" })).status).toBe(200);
  });
});

describe("the swarm", () => {
  test("has join tokens, and is updated as a whole", async () => {
    const { ID, JoinTokens, Spec, Version } = (await world.read("/swarm")) as {
      readonly ID: string;
      readonly JoinTokens: object;
      readonly Spec: object;
      readonly Version: { readonly Index: number };
    };
    expect([ID, JoinTokens]).toMatchObject(["cluster-1", { Worker: "SWMTKN-w" }]);
    const body = { ...Spec, Orchestration: { TaskHistoryRetentionLimit: 2 } };
    const path = `/swarm/update?version=${Version.Index}`;
    expect((await world.ask({ method: "POST", path, body })).status).toBe(200);
    expect(await world.read("/swarm")).toMatchObject({ Spec: body });
  });

  test.each([
    ["/swarm/init", 503, "This node is already part of a swarm."],
    ["/swarm/join", 503, "This node is already part of a swarm."],
    ["/swarm/unlock", 409, "swarm is not locked"],
    ["/swarm/leave", 503, "Removing the last manager erases all current state of the swarm."],
    ["/swarm/update", 400, "invalid swarm version ''"],
    ["/swarm/update?version=1&rotateWorkerToken=maybe", 400, "invalid value for rotateWorkerToken"],
  ])("refuses %s: %i %s", async (path, status, reason) => {
    const answer = await world.ask({ method: "POST", path, body: {} });
    expect(answer.status).toBe(status);
    expect(JSON.parse(answer.text).message).toContain(reason);
  });
});
