// What a failed pull means, with an engine that says what real ones were seen to say.
import { once } from "node:events";
import { createServer, type Server, type ServerResponse } from "node:http";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { ManualClock } from "../../../../testing/manual-clock.ts";
import { silentLogger } from "../../../base/log.ts";
import { makeTempDir } from "../../../manager/raft/testing/temp-dir.ts";
import { Engine } from "../engine.ts";
import { ImagePuller } from "./image-puller.ts";

let directory: ReturnType<typeof makeTempDir>;
let server: Server;
let engine: Engine;
let pull: (response: ServerResponse) => void;
/** Whether the engine goes on answering. */
let isStaying: boolean;

beforeEach(async () => {
  directory = makeTempDir();
  isStaying = true;
  server = createServer(({ url = "" }, response) => {
    if (url.includes("/images/create")) pull(response);
    else if (url.endsWith("/version")) response.end('{"ApiVersion":"1.41"}');
    else if (!url.endsWith("/_ping")) response.writeHead(404).end('{"message":"No such image"}');
    else if (isStaying) response.end("OK");
    else response.destroy();
  });
  const socketPath = join(directory.path, "docker.sock");
  server.listen(socketPath);
  await once(server, "listening");
  engine = new Engine(socketPath);
});

afterEach(() => {
  engine.close();
  server.closeAllConnections();
  server.close();
  directory.remove();
});

const refuse =
  (status: number, message: string) =>
  (response: ServerResponse): void => {
    response.writeHead(status).end(JSON.stringify({ message }));
  };
const tell =
  (line: string) =>
  (response: ServerResponse): void => {
    response.writeHead(200).end(`{"status":"Pulling"}\n${line}\n`);
  };
const failure = '{"error":"context canceled"}';

test.each([
  ["the registry is away", refuse(503, "HTTP status: 503"), "HTTP status: 503"],
  ["the registry is busy", refuse(429, "toomanyrequests"), "toomanyrequests"],
  ["the image is none", refuse(404, "manifest unknown"), "manifest unknown"],
  ["it fails under way", tell(failure), "context canceled"],
  [
    "it is private",
    refuse(500, "no basic auth credentials"),
    "no basic auth credentials; if it is private, create or update the service with --with-registry-auth",
  ],
])("a pull is rejected when %s", async (_, answer, why) => {
  pull = answer;
  await expect(
    new ImagePuller(engine, new ManualClock(), silentLogger).ensure("r.example/shop:1", ""),
  ).rejects.toMatchObject({
    code: "rejected",
    message: `No such image: r.example/shop:1 (it is not on this node, and pulling it failed: ${why})`,
  });
});

test.each([
  ["refuses it", refuse(500, "context canceled")],
  ["is not ready", refuse(503, "shutting down")],
  ["breaks it off", tell(failure)],
  ["hangs up", (response: ServerResponse) => void response.destroy()],
  [
    "hangs up in the middle",
    (response: ServerResponse) => {
      response.writeHead(200).write('{"status":"Pulling"}\n', () => response.destroy());
    },
  ],
])("a pull is tried again when the engine %s because it stops", async (_, answer) => {
  isStaying = false;
  pull = answer;
  await expect(
    new ImagePuller(engine, new ManualClock(), silentLogger).ensure("r.example/shop:1", ""),
  ).rejects.toMatchObject({
    code: "unavailable",
  });
});

test("the engine gets a service's credentials only for the registry that they name", async () => {
  const sent: unknown[] = [];
  pull = (response) => {
    sent.push(response.req.headers["x-registry-auth"]);
    response.end();
  };
  const auth = btoa(JSON.stringify({ username: "u", password: "p", serveraddress: "r.example" }));
  for (const image of ["r.example/web:1", "other.example/web:1"]) {
    await new ImagePuller(engine, new ManualClock(), silentLogger).ensure(image, auth);
  }
  expect(sent).toEqual([auth, btoa("{}")]);
});

test("a task's pull is reported while the task waits for it", async () => {
  const lines = [
    { id: "1", status: "Pulling from shop" },
    { id: "old", status: "Already exists" },
    ...["a", "b", "c"].map((id) => ({ id, status: "Pulling fs layer" })),
    { id: "a", status: "Downloading", progressDetail: { current: 10, total: 100 } },
    { id: "b", status: "Downloading", progressDetail: { current: 20, total: 50 } },
    { id: "a", status: "Download complete" },
    { id: "a", status: "Extracting", progressDetail: { current: 1, total: 100 } },
    { id: "a", status: "Pull complete" },
  ];
  const asked = Promise.withResolvers<ServerResponse>();
  pull = asked.resolve;
  const puller = new ImagePuller(engine, new ManualClock(), silentLogger);
  const pulled = puller.follow("web.1.x", "shop:1", puller.ensure("shop:1", ""));
  const response = await asked.promise;
  const find = () => puller.findPull("web.1.x");
  response.writeHead(200).write(lines.map((it) => `${JSON.stringify(it)}\n`).join(""));
  await expect.poll(find).toEqual({ layers: 3, completeLayers: 1, bytes: 120, totalBytes: 0 });
  response.write('{"id": "c", "status": "Download complete"}\n');
  await expect.poll(find).toMatchObject({ bytes: 120, totalBytes: 150 });
  expect(puller.findPull("db.1.y")).toBeUndefined();
  response.end();
  await pulled;
  expect(find()).toBeUndefined();
});
