import { execFileSync, spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { VolumeOperation } from "../../../core/local-data/volume-request.ts";
import { DirectoryEngine, volumesOf } from "../../../testing/directory-engine.ts";
import { VolumeConnection } from "./volume-connection.ts";

/** Without this privilege, every program of a transfer fails to start, which must be just as harmless. */
const canConfine = spawnSync("unshare", ["--mount", "--pid", "--fork", "true"]).status === 0;

const scanQuery = `key=${"0".repeat(32)}&settle=0`;

let engine: DirectoryEngine;
let canceling: AbortController;

beforeEach(async () => {
  [engine, canceling] = [new DirectoryEngine(), new AbortController()];
  await create("data", "old");
});
afterEach(() => {
  canceling.abort();
  engine.root.remove();
});

async function create(name: string, file: string) {
  await engine.createVolume({ Name: name });
  writeFileSync(join(engine.pathOf(name), file), file);
}

function open(operation: VolumeOperation, name: string, query = "") {
  const volumes = volumesOf(engine);
  const { signal } = canceling;
  return new VolumeConnection(operation, {
    volumes,
    name,
    query: new URLSearchParams(query),
    signal,
  });
}

/** Status 0 stands for a response that fails after it has begun. */
async function read({ response }: VolumeConnection) {
  const { output, status } = await response;
  return await text(output).then(
    (body) => ({ status, body }),
    (error) => ({ status: 0, body: String(error) }),
  );
}

async function request(operation: VolumeOperation, name: string, query = "", body?: Uint8Array) {
  const connection = open(operation, name, query);
  if (body !== undefined) void connection.write(body);
  await connection.end();
  return await read(connection);
}

/** Returns the name of a staging volume that has the file `new`. */
async function stage(name: string): Promise<string> {
  const { staging } = JSON.parse((await request("stage", name)).body);
  writeFileSync(join(engine.pathOf(staging), "new"), "new");
  return staging;
}

/** An archive of the files `a`, which looks like an end marker, and `b`. Its 3,584 bytes include no padding. */
function makeArchive(): Buffer {
  const directory = engine.root.path;
  writeFileSync(join(directory, "a"), Buffer.alloc(1024));
  writeFileSync(join(directory, "b"), "x".repeat(512));
  return execFileSync("tar", ["--format=ustar", "-b1", "-C", directory, "-cf", "-", "a", "b"]);
}

test.each<[VolumeOperation, string, string, number]>([
  ["export", "missing", "", 404],
  ["export", "remote", "", 400],
  ["changes", "data", "since=yesterday", 400],
  ["verify", "data", "key=short&settle=0", 400],
  ["witness", "data", "token=a/b", 400],
  ["activate", "data", "", 400],
  ["receive", "data", "", 404],
  ["repair", "data", scanQuery, 404],
  ["invalidate", "data", "", 404],
  ["activate", "data", "staging=read", 404],
  ["import", "data", "", 409],
  ["restore", "data", "archive&idShift=200000.200000", 409],
  ["import", "read", "replace", 409],
  ["stage", "read", "", 409],
  ["send", "written", "final", 409],
  ["measure", "written", "", 409],
])("%s of volume %s (%s) is refused with %d and changes nothing", async (...row) => {
  const [operation, name, query, status] = row;
  for (const other of ["remote", "read", "written"]) await create(other, other);
  engine.remote.add("remote");
  engine.mounted.set("read", false).set("written", true);
  const before = engine.contents();
  expect(await request(operation, name, query)).toMatchObject({ status });
  expect(engine.contents()).toEqual(before);
});

test("a volume is not replaced under a container that started during the copy", async () => {
  const staging = await stage("data");
  engine.mounted.set("data", false);
  expect(await request("activate", "data", `staging=${staging}`)).toMatchObject({ status: 409 });
  expect(engine.contents()).toEqual({ data: ["old"], [staging]: ["new"] });
});

test("an activation loses no data, whichever engine request fails", async () => {
  for (let served = 0; ; served += 1) {
    const name = `volume-${served}`;
    await create(name, name);
    const staging = await stage(name);
    engine.requestsLeft = served;
    const { body, status } = await request("activate", name, `staging=${staging}`);
    const wasRefused = engine.requestsLeft < 0;
    engine.requestsLeft = Number.POSITIVE_INFINITY;
    await request("unstage", name);
    const contents = engine.contents();
    expect([["new"], [name]]).toContainEqual(contents[name]);
    expect(Object.values(contents)).toContainEqual([name]);
    if (status === 200) {
      expect([contents[name], contents[JSON.parse(body).keptAs]]).toEqual([["new"], [name]]);
    }
    if (!wasRefused) return expect([status, served > 0]).toEqual([200, true]);
  }
});

test.each(["idShift=0.0", "idShift=", ""])("a restore with %j goes ahead", async (query) => {
  expect(await request("restore", "data", query)).toMatchObject({ status: 200 });
});

test("a new copy removes the partial copies of its own volume only", async () => {
  await create("data.incoming-mine", "mine");
  const [other, abandoned] = [await stage("data2"), await stage("data")];
  const current = await stage("data");
  expect(current).not.toBe(abandoned);
  expect(Object.keys(engine.contents())).toEqual(["data", "data.incoming-mine", other, current]);
});

test.each([
  ["empty", 0, /tar/],
  ["cut off inside a file", 2300, /Unexpected EOF/],
  ["cut off between two files", 1536, /not a complete tar archive/],
])("importing an archive that is %s fails and changes nothing", async (_, length, reason) => {
  const { body, status } = await request(
    "import",
    "data",
    "replace",
    makeArchive().subarray(0, length),
  );
  expect(status).toBeGreaterThanOrEqual(400);
  expect(body).toMatch(canConfine ? reason : /unshare/);
  expect(engine.contents()).toEqual({ data: ["old"] });
});

test("an import fails wherever its archive is cut off", async () => {
  const archive = makeArchive();
  // tar reads whole blocks of 512 bytes, so these stand for all lengths.
  const lengths = [...archive.keys()].filter((length) => [0, 1, 511].includes(length % 512));
  for (const length of lengths) {
    const { status } = await request("import", "data", "replace", archive.subarray(0, length));
    expect([length, status >= 400, engine.contents()]).toEqual([length, true, { data: ["old"] }]);
  }
  await request("import", "data", "replace", archive);
  expect(engine.contents()["data"]).toEqual(canConfine ? ["a", "b"] : ["old"]);
});

test("an import succeeds exactly if it has replaced the data, whichever engine request fails", async () => {
  const archive = makeArchive();
  for (let served = 0, wasRefused = true; wasRefused; served += 1) {
    const name = `volume-${served}`;
    await create(name, name);
    engine.requestsLeft = served;
    const { body, status } = await request("import", name, "replace", archive);
    wasRefused = engine.requestsLeft < 0;
    engine.requestsLeft = Number.POSITIVE_INFINITY;
    const contents = engine.contents();
    expect([contents[name], contents[JSON.parse(body).keptAs]]).toEqual(
      status === 200 ? [["a", "b"], [name]] : [[name], undefined],
    );
  }
});

test("an import whose client disconnects changes nothing, even if all data has arrived", async () => {
  const connection = open("import", "data", "replace");
  // More than the pipes hold, so tar has read the whole archive when this write completes.
  const written = connection.write(Buffer.concat([makeArchive(), Buffer.alloc(2 ** 20)]));
  await Promise.race([
    written.then(() => connection.write(Buffer.alloc(2 ** 20))),
    connection.response,
  ]);
  canceling.abort();
  expect(await read(connection)).toMatchObject({ status: 500 });
  expect(engine.contents()).toEqual({ data: ["old"] });
});

test.each<VolumeOperation>([
  "export",
  "measure",
  "checkpoint",
  "changes",
  "send",
  "digest",
  "hash",
  "verify",
  "manifest",
])("a canceled %s does not look like a success", async (operation) => {
  canceling.abort();
  expect((await request(operation, "data", `since=0&${scanQuery}`)).status).toBeOneOf([0, 500]);
});

test("a transfer fails if its sender hangs up", async () => {
  expect(await request("receive", await stage("data"))).toMatchObject({ status: 0 });
});

test("an import leaves a restore's staged data alone, whether it fails or succeeds", async () => {
  const { staging } = JSON.parse((await request("restore", "data", "archive", makeArchive())).body);
  expect((await request("import", "data", "replace", makeArchive().subarray(0, 1536))).status).toBe(
    400,
  );
  expect((await request("import", "data", "replace", makeArchive())).status).toBe(200);
  expect(engine.contents()[staging]).toEqual(["a", "b"]);
});
