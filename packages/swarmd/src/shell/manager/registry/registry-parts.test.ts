import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, onTestFinished, test } from "vitest";
import { makeTempDir } from "../raft/testing/temp-dir.ts";
import { isInsecureHost, readInsecureRegistries } from "./insecure-registries.ts";
import { parseChallenges } from "./registry-login.ts";

describe("authentication challenges", () => {
  test("have a scheme, and quoted or unquoted parameters", () => {
    const header = 'Bearer realm="https://a/b?c=d",service=x, scope="a,\\"b\\"", Basic realm="r"';
    const read = parseChallenges(header).map(({ scheme, parameters }) => [scheme, ...parameters]);
    expect(read).toEqual([
      ["bearer", ["realm", "https://a/b?c=d"], ["service", "x"], ["scope", 'a,"b"']],
      ["basic", ["realm", "r"]],
    ]);
  });

  test("are parsed from arbitrary input", async () => {
    await fc.assert(fc.property(fc.string(), (header) => void parseChallenges(header)));
  });
});

describe("insecure registries", () => {
  test.each([
    ["127.0.0.1:5000", true],
    ["[::1]:5000", true],
    ["192.0.2.1:5000", true],
    ["192.0.2.1", false],
    ["192.0.2.2:5000", true],
    ["192.0.2.3", true],
    ["198.51.100.7:443", true],
    ["203.0.113.1:5000", false],
  ])("whether daemon.json marks %s as insecure", async (host, expected) => {
    const { path, remove } = makeTempDir();
    onTestFinished(remove);
    const urls = ["http://192.0.2.2:5000", "HTTPS://192.0.2.3"];
    const listed = ["192.0.2.1:5000", ...urls, "198.51.100.0/24", "203.0.113.9/", "x/y", 5];
    writeFileSync(join(path, "daemon.json"), JSON.stringify({ "insecure-registries": listed }));
    const entries = await readInsecureRegistries({ directory: path });
    expect(await isInsecureHost(host, entries)).toBe(expected);
  });

  test("include those of the running engine, if there is one", async () => {
    const { path, remove } = makeTempDir();
    onTestFinished(remove);
    const engine = { directory: path, socketPath: join(path, "docker.sock") };
    expect(await readInsecureRegistries(engine)).toEqual([]);
    const RegistryConfig = {
      IndexConfigs: { "docker.io": { Secure: true }, "r.example:5000": { Secure: false } },
      InsecureRegistryCIDRs: ["10.0.0.0/8"],
    };
    const server = createServer((_, response) => response.end(JSON.stringify({ RegistryConfig })));
    await once(server.listen(engine.socketPath), "listening");
    onTestFinished(() => void server.close());
    expect(await readInsecureRegistries(engine)).toEqual(["r.example:5000", "10.0.0.0/8"]);
  });
});
