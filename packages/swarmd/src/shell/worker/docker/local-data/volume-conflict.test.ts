// The local driver on a real engine: test/integration/docker-executor.test.ts.
import { once } from "node:events";
import { createServer } from "node:http";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { makeTempDir } from "../../../manager/raft/testing/temp-dir.ts";
import { Engine } from "../engine.ts";
import { ensureVolume, findDifferentOptions } from "./volume-conflict.ts";

const nfs = { type: "nfs", o: "addr=old,rw", device: ":/data" };

test.each([
  ["the same options", "local", nfs, "local", nfs, []],
  ["mount options in another order", "local", nfs, "local", { ...nfs, o: "rw,addr=old" }, []],
  ["no options", "local", nfs, "local", {}, []],
  ["another value", "local", nfs, undefined, { ...nfs, o: "addr=new,rw" }, ["o"]],
  ["fewer options", "local", nfs, "local", { type: "nfs", device: ":/data" }, ["o"]],
  ["options for a plain volume", "local", null, "local", nfs, ["device", "o", "type"]],
  ["local options for a plugin's volume", "disks", null, undefined, { size: "1" }, ["size"]],
  ["a plugin's volume from another node", "disks:latest", null, "disks", { size: "1" }, []],
  ["a subset of a plugin's options", "disks", { size: "1", key: "k" }, "disks", { size: "1" }, []],
  ["another value for a plugin", "disks", { share: "a" }, "disks", { share: "b" }, ["share"]],
])("a mount with %s", (_, Driver, Options, driver, DriverOpts, expected) => {
  const wanted = { DriverOpts, ...(driver !== undefined && { Driver: driver }) };
  expect(findDifferentOptions({ Driver, Options }, wanted)).toEqual(expected);
});

test("a volume that the engine refuses is a conflict only if it has another driver", async () => {
  const directory = makeTempDir();
  const server = createServer(({ url = "" }, response) => {
    if (url.endsWith("/version")) response.end('{"ApiVersion":"1.41"}');
    else if (url.endsWith("/volumes/data")) response.end('{"Driver":"disks:latest"}');
    else response.writeHead(409).end('{"message":"refused by the engine"}');
  });
  const socketPath = join(directory.path, "docker.sock");
  await once(server.listen(socketPath), "listening");
  const engine = new Engine(socketPath);
  onTestFinished(() => {
    engine.close();
    server.close();
    directory.remove();
  });
  const ensure = (Driver: string): Promise<string | undefined> =>
    ensureVolume(engine, { Name: "data", Driver }, new AbortController().signal);
  expect(await ensure("local")).toContain("with driver disks:latest instead of local");
  await expect(ensure("disks")).rejects.toThrow("refused by the engine");
});
