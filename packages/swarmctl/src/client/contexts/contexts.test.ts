import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { aNode } from "../../testing/builders.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { type Run, runSwarmctl, transcribe } from "../../testing/run-swarmctl.ts";
import { formatCredential } from "../tls/credential.ts";
import { createUserKey } from "../tls/user-key.ts";
import { ContextStore } from "./context-store.ts";

const handlers = fakeCluster({ nodes: [aNode("a")] });

let settingsDir: string;

beforeEach(() => {
  settingsDir = mkdtempSync(join(tmpdir(), "swarmctl-contexts-"));
});

afterEach(() => rmSync(settingsDir, { recursive: true }));

function ctl(line: string, environment: Readonly<Record<string, string>> = {}): Promise<Run> {
  return runSwarmctl(line, { handlers, settingsDir, environment });
}

test("contexts are created, used, shown and removed", async () => {
  const lines = [
    "context ls",
    "context create shop --host ssh://me@manager --description 'The shop'",
    "context create shop --host ssh://other",
    "context create default --host ssh://other",
    "context create ../shop --host ssh://other",
    "context create test --host tcp://other",
    "context create test",
    "context use shop",
    "context show",
    "context ls",
    "context ls -q",
    "context ls --format '{{.Name}} {{.DockerEndpoint}}'",
    "context inspect shop default",
    "context inspect shop -f '{{.Endpoints.docker.Host}}'",
    "context create both --host ssh://one --host ssh://two",
    "context update shop --host ssh://me@other",
    "context ls",
    "context update shop --description ''",
    "context ls",
    "context update shop",
    "context update test --host ssh://other",
    "context update default --host ssh://other",
    "context use test",
    "context rm shop",
    "context rm --force shop default",
    "context ls --format json",
    "context create next --use --host ssh://one",
    "context show",
  ];
  const transcript = await transcribe(lines, { settingsDir });
  await expect(transcript).toMatchFileSnapshot("../../../testdata/context.txt");
});

test.each([
  ["node ls", {}, "ssh://used"],
  ["node ls", { SWARM_CONTEXT: "other" }, "ssh://other"],
  ["node ls", { SWARM_CONTEXT: "other", SWARM_HOST: "ssh://named" }, "ssh://named"],
  ["node ls", { SWARM_CONTEXT: "other", SWARM_SOCKET: "/a.sock" }, "/a.sock"],
  ["--context used node ls", { SWARM_HOST: "ssh://named" }, "ssh://used"],
  ["--context default node ls", { SWARM_CONTEXT: "other" }, "/var/run/swarmd.sock"],
  ["-H ssh://flag node ls", { SWARM_CONTEXT: "other", SWARM_SOCKET: "/a.sock" }, "ssh://flag"],
  ["node ls --host unix:///b.sock", {}, "/b.sock"],
  ["--socket /c.sock node ls", { SWARM_HOST: "ssh://named" }, "/c.sock"],
])("%s with %j reaches %s", async (line, environment, expected) => {
  await ctl("context create used --host ssh://used");
  await ctl("context create other --host ssh://other");
  await ctl("context use used");
  const { place, stderr } = await ctl(line, environment);
  expect(stderr).toBe("");
  expect(place?.ssh === undefined ? place?.socketPath : `ssh://${place.ssh.host}`).toBe(expected);
});

test.each([
  ["--socket /a.sock --host ssh://b node ls", {}, "both --socket and --host are set"],
  ["--context c --host ssh://b node ls", {}, "both --host and --context are set"],
  [
    "node ls",
    { SWARM_SOCKET: "/a", SWARM_HOST: "ssh://b" },
    "both $SWARM_SOCKET and $SWARM_HOST are set",
  ],
  ["service create --host ssh://b --image x", {}, 'invalid value "ssh://b" for --host'],
  ["node ls", { SWARM_HOST: "manager" }, 'invalid value "manager" in $SWARM_HOST'],
])("%s with %j is refused", async (line, environment, what) => {
  expect(await ctl(line, environment)).toMatchObject({
    exitCode: 2,
    place: undefined,
    stderr: expect.stringContaining(`Error: ${what}: `),
  });
});

test("a corrupt context is rejected, kept and listed, and does not hide the others", async () => {
  await ctl("context create sound --host ssh://sound");
  await ctl("context create shop --host ssh://manager");
  await ctl("context use shop");
  const path = join(settingsDir, "contexts/shop.json");
  writeFileSync(path, '{ "host": ');
  const line = `cannot read ${path}: it is not valid JSON\n  Fix: fix the file, or remove the context`;
  expect((await ctl("node ls")).stderr).toContain(line);
  expect((await ctl("context create shop --host ssh://new")).exitCode).toBe(5);
  expect(readFileSync(path, "utf8")).toBe('{ "host": ');
  const { stdout } = await ctl("context ls");
  expect(stdout).toContain(line.replace("\n  Fix: ", "; "));
  expect(stdout).toContain("ssh://sound");
  expect((await ctl("context rm -f shop")).exitCode).toBe(0);
  expect((await ctl("node ls")).exitCode).toBe(0);
});

const key = createUserKey();
const SWARM_CREDENTIAL = formatCredential({ key, ca: "root", addresses: ["a:1", "b:2"] });

test.each([
  ["node ls", {}, "a:1"],
  ["node ls", { SWARM_CONTEXT: "other" }, "a:1"],
  ["node ls", { SWARM_HOST: "tcp://named" }, "named:4243"],
  ["-H tcp://flag:5 node ls", {}, "flag:5"],
  ["node ls", { SWARM_HOST: "ssh://root" }, undefined],
  ["node ls", { SWARM_SOCKET: "/a.sock" }, undefined],
  ["node ls", { SWARM_CREDENTIAL: SWARM_CREDENTIAL.slice(0, -9) }, undefined],
])("%s with a credential, case %#", async (line, environment, address) => {
  const { exitCode, place, stderr } = await ctl(line, { SWARM_CREDENTIAL, ...environment });
  expect([exitCode, place?.address]).toEqual([address === undefined ? 2 : 0, address]);
  expect(stderr).not.toContain(SWARM_CREDENTIAL.slice(10, 30));
});

test("a context with a credential is exported for Docker", async () => {
  const files = new Map<string, Uint8Array>([["-", Buffer.from(SWARM_CREDENTIAL)]]);
  const options = { settingsDir, files };
  await runSwarmctl("context create shop --credential-file -", options);
  await runSwarmctl("context update shop --host tcp://name", options);
  await runSwarmctl("context update shop --credential-file -", options);
  const { stdout } = await runSwarmctl(`context export shop --docker ${settingsDir}`, options);
  expect(stdout).toContain("export DOCKER_HOST=tcp://name:4243\n");
  expect(Buffer.from(files.get(join(settingsDir, "key.pem")) ?? []).toString()).toBe(key);
});

test("what a command has learned does not undo a change or a removal of its context", async () => {
  const contexts = new ContextStore(settingsDir);
  const learned = { host: "ssh://old", managers: ["ssh://other"] };
  await ctl("context create shop --host ssh://new");
  contexts.remember("shop", learned);
  contexts.remember("gone", learned);
  expect(contexts.list().map((name) => contexts.read(name))).toEqual([
    { host: "ssh://new", description: "" },
  ]);
});

test("context names are completed", async () => {
  await ctl("context create shop --host ssh://manager");
  expect((await ctl("__complete --context s")).stdout).toBe("shop\n");
  expect((await ctl("__complete context use ''")).stdout).toBe("default\nshop\n");
  expect((await ctl("__complete --context shop node drain n")).place?.ssh?.host).toBe("manager");
});

test.each([
  ["--host ssh://a --host ssh://b node ls", 1],
  ["-H ssh://a node ls --host ssh://b", 1],
  ["--socket /a node --socket /b ls", 1],
  ["-H ssh://a node ls -H ssh://a", 0],
  ["-H ssh://a context create b --host ssh://b", 0],
])("%s prints %d notes about a dropped manager", async (line, count) => {
  const { exitCode, stderr } = await ctl(line);
  expect([exitCode, stderr.split("only the last one is used").length - 1]).toEqual([0, count]);
});
