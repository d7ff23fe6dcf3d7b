import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Engine } from "./engine.ts";

let directory: string;
/** On the socket that the engine's client is given, and on a port. */
let given: Server;
let other: Server;
/** Where the engine was asked for its name. */
let asked: string[];

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), "engine-client-"));
  asked = [];
  given = createEngine("given").listen(join(directory, "docker.sock"));
  other = createEngine("other").listen(0, "127.0.0.1");
  await Promise.all([once(given, "listening"), once(other, "listening")]);
});

afterEach(() => {
  vi.unstubAllEnvs();
  for (const server of [given, other]) {
    server.closeAllConnections();
    server.close();
  }
  rmSync(directory, { recursive: true, force: true });
});

test("a container's environment is not in the URL, which the engine may log", async () => {
  const urls = [];
  given.on("request", ({ method, url }) => method === "POST" && urls.push(url));
  const engine = new Engine(join(directory, "docker.sock"));
  await engine.createContainer({ name: "web.1", Env: ["PASSWORD=secret"] });
  expect(urls).toEqual([expect.stringMatching(/\/containers\/create\?name=web\.1$/)]);
  engine.close();
});

test.each([
  ["another engine", { DOCKER_HOST: "tcp://OTHER" }],
  ["another engine without a scheme", { DOCKER_HOST: "OTHER" }],
  ["an engine behind TLS", { DOCKER_HOST: "tcp://OTHER", DOCKER_TLS_VERIFY: "1" }],
  ["certificates that are missing", { DOCKER_HOST: "tcp://OTHER", DOCKER_CERT_PATH: "/no/such" }],
  ["certificates and no engine", { DOCKER_TLS_VERIFY: "1", DOCKER_CERT_PATH: "/no/such" }],
  ["a path and a time limit", { DOCKER_PATH_PREFIX: "/x", DOCKER_CLIENT_TIMEOUT: "1" }],
  ["an engine behind ssh", { DOCKER_HOST: "ssh://user@OTHER" }],
  ["another socket", { DOCKER_HOST: "unix:///no/such.sock" }],
  ["something that is no address", { DOCKER_HOST: "tcp://[" }],
])(
  "the engine is the one that was given, though the environment names %s",
  async (_, variables) => {
    const { port } = other.address() as AddressInfo;
    const place = `127.0.0.1:${port}`;
    for (const [name, value] of Object.entries(variables)) {
      vi.stubEnv(name, value.replace("OTHER", place));
    }
    const before = { ...process.env };
    const engine = new Engine(join(directory, "docker.sock"));
    expect(await engine.info()).toEqual({ Name: "given" });
    expect(asked).toEqual(["given"]);
    // Programs that swarmd starts may need what it does not.
    expect({ ...process.env }).toEqual(before);
    engine.close();
  },
);

test("engine info is fetched once per connection", async () => {
  const engine = new Engine(join(directory, "docker.sock"));
  await Promise.all([engine.setup(), engine.setup()]);
  await engine.setup();
  expect(asked).toEqual(["given"]);
  engine.connectionLost();
  await engine.setup();
  expect(asked).toEqual(["given", "given"]);
  engine.close();
});

function createEngine(name: string): Server {
  return createServer(({ url = "" }, response) => {
    if (url.endsWith("/info")) asked.push(name);
    response.end(url.endsWith("/version") ? '{"ApiVersion":"1.41"}' : `{"Name":"${name}"}`);
  });
}
