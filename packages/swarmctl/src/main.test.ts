// The program as a process of its own: what only that can show.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdtempSync, openSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, expect, test } from "vitest";
import { aNode, aService } from "./testing/builders.ts";
import { fakeCluster } from "./testing/fake-cluster.ts";
import { listenGrpc, listenHttp2, type TestServer } from "./testing/grpc-server.ts";

const main = fileURLToPath(new URL("./main.ts", import.meta.url));

let directory: string;
let socketPath: string;
let server: TestServer | undefined;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "swarmctl-"));
  socketPath = join(directory, "swarmd.sock");
});

afterEach(async () => {
  await server?.close();
  server = undefined;
  rmSync(directory, { recursive: true });
});

function start(...words: readonly string[]): ChildProcess {
  return spawn(process.execPath, ["--conditions=@swarmkit/source", main, ...words], {
    env: { ...process.env, SWARM_SOCKET: socketPath },
    stdio: ["ignore", "pipe", "pipe"],
  });
}

async function finish(child: ChildProcess): Promise<readonly [number, string, string]> {
  const { stdout, stderr } = child;
  if (stdout === null || stderr === null) throw new Error("the outputs are not piped");
  const [output, errors, [exitCode]] = await Promise.all([
    text(stdout),
    text(stderr),
    once(child, "close"),
  ]);
  return [exitCode as number, output, errors];
}

test("data goes to stdout, errors go to stderr, and the exit code gives the result", async () => {
  server = await listenGrpc(socketPath, fakeCluster({ nodes: [aNode("a")] }));
  expect(await finish(start("node", "ls", "-q"))).toEqual([0, "nodeaid\n", ""]);
  await server.close();
  server = undefined;
  expect(await finish(start("node", "ls", "-q"))).toEqual([
    6,
    "",
    `Error: cannot reach swarmd at ${socketPath}: the socket does not exist\n  Fix: ` +
      "start swarmd, specify its socket with --socket or $SWARM_SOCKET, or use --host ssh://MANAGER for a remote swarm\n",
  ]);
});

test("Ctrl-C cancels a call, prints a message, and exits with 130", async () => {
  let child: ChildProcess | undefined;
  server = await listenHttp2(socketPath, () => child?.kill("SIGINT"));
  child = start("node", "ls");
  const [exitCode, stdout, stderr] = await finish(child);
  expect([exitCode, stdout]).toEqual([130, ""]);
  expect(stderr).toMatch(/^Error: interrupted: .+\n {2}Fix: .+\n$/);
});

test("Ctrl-C silently stops followed logs", async () => {
  const followed = Promise.withResolvers<never>().promise;
  const context = { taskId: "a" };
  async function* subscribeLogs() {
    yield { messages: [{ context, stream: "LOG_STREAM_STDOUT" as const, data: Buffer.of(10) }] };
    yield await followed;
  }
  const handlers = { ...fakeCluster({ services: [aService("web")] }), subscribeLogs };
  server = await listenGrpc(socketPath, handlers);
  const child = start("service", "logs", "web", "--follow", "--raw");
  child.stdout?.once("data", () => child.kill("SIGINT"));
  expect(await finish(child)).toEqual([130, "\n", ""]);
});

test("a closed pipe is not an error", async () => {
  // More than a pipe holds, so that some of it is written after the reader is gone.
  const nodes = Array.from({ length: 20_000 }, (_, index) => aNode(`node-${index}`));
  server = await listenGrpc(socketPath, fakeCluster({ nodes }));
  const child = start("node", "ls");
  child.stdout?.once("data", () => child.stdout?.destroy());
  const [[exitCode], stderr] = await Promise.all([
    once(child, "close"),
    child.stderr === null ? "" : text(child.stderr),
  ]);
  expect([exitCode, stderr]).toEqual([0, ""]);
});

test("a failed write of the output is an error, not a truncated list", async () => {
  server = await listenGrpc(socketPath, fakeCluster({ nodes: [aNode("a")] }));
  const full = openSync("/dev/full", "w");
  const child = spawn(process.execPath, ["--conditions=@swarmkit/source", main, "node", "ls"], {
    env: { ...process.env, SWARM_SOCKET: socketPath },
    stdio: ["ignore", full, "pipe"],
  });
  closeSync(full);
  if (child.stderr === null) throw new Error("the errors are not piped");
  const [errors, [exitCode]] = await Promise.all([text(child.stderr), once(child, "close")]);
  expect([exitCode, errors]).toEqual([
    1,
    expect.stringMatching(/^Error: cannot write the output: ENOSPC/),
  ]);
});
