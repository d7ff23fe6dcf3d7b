// An engine that does not answer must never look like one that has nothing.
import { swarmdVersionLabel } from "@swarmkit/spec/swarmd-version";
import { expect, onTestFinished, test } from "vitest";
import { aNode } from "../../../testing/builders.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { toBody } from "../http/proxy.ts";
import { DockerApiWorld } from "../testing/docker-api-world.ts";

const lists = ["/containers/json", "/images/json", "/volumes", "/system/df"];
const lookups = [
  "GET /containers/abc/json",
  "DELETE /containers/abc?force=1",
  "GET /images/app/json",
  "DELETE /images/app",
  "GET /volumes/data",
  "DELETE /volumes/data",
  "GET /exec/abc/json",
];

/** Each node is named after its engine's state. An empty engine accepts API 1.44 and later. */
async function open(...nodes) {
  const world = new DockerApiWorld();
  const engine = { engineVersion: "29.0.0", labels: { [swarmdVersionLabel]: "1.0.0" } };
  for (const id of nodes) world.control.add("node", aNode({ id, description: { engine } }));
  world.exchange = async (nodeId, { path }) => {
    if (nodeId === "stopped") throw new RefusalError("unavailable", "the engine is stopped");
    const reply = (value, status = 200) => ({
      status,
      headers: {},
      body: toBody(JSON.stringify(value)),
    });
    if (path === "/version") return reply({ ApiVersion: "1.52", MinAPIVersion: "1.44" });
    const [, version, route] = /^\/v1\.(\d+)([^?]*)/.exec(path);
    if (version < 44) return reply({ message: "client version is too old" }, 400);
    if (!lists.includes(route)) return reply({ message: "no such object" }, 404);
    return reply(route.endsWith("json") ? [] : {});
  };
  await world.open();
  onTestFinished(() => world.close());
  return world;
}

test.each(lists)("%s fails if no engine answers, and works for an old client", async (path) => {
  expect(await (await open("stopped")).ask({ path })).toMatchObject({
    status: 503,
    text: expect.stringContaining("node stopped"),
  });
  expect((await (await open("empty", "stopped")).ask({ path: `/v1.25${path}` })).status).toBe(200);
});

test.each(lookups)("%s answers 404 only if every engine does", async (line) => {
  const [method, route] = line.split(" ");
  const request = { method, path: `/v1.24${route}` };
  expect((await (await open("empty")).ask(request)).status).toBe(404);
  expect((await (await open("empty", "stopped")).ask(request)).status).toBe(503);
});
