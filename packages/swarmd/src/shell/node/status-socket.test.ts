import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterEach, beforeEach, expect, test } from "vitest";
import { silentLogger } from "../base/log.ts";
import { type NodeStatus, StatusSocket } from "./status-socket.ts";

let dir: string;
let path: string;
let status: NodeStatus;
let opened: StatusSocket[];

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "status-"));
  path = join(dir, "swarmd.sock");
  status = { state: "joining", managers: ["10.0.0.1:4242"] };
  opened = [];
});

afterEach(() => {
  for (const socket of opened) socket.close();
  rmSync(dir, { recursive: true, force: true });
});

async function open(): Promise<StatusSocket> {
  const socket = new StatusSocket(path, () => status, silentLogger);
  opened.push(socket);
  await socket.open();
  return socket;
}

async function ask(): Promise<unknown> {
  return JSON.parse(await text(connect(`${path}.status`)));
}

test("any local user can read the node's status, and no control socket is created", async () => {
  const socket = await open();
  expect(await ask()).toEqual(status);
  status = { state: "worker", managers: [] };
  expect(await ask()).toEqual(status);
  expect(statSync(`${path}.status`).mode & 0o777).toBe(0o666);
  expect(existsSync(path)).toBe(false);
  socket.close();
  expect(existsSync(`${path}.status`)).toBe(false);
});

test("only a stale socket from a killed process is replaced", async () => {
  const left = createServer().listen(`${path}.status`);
  await new Promise((resolve) => left.once("listening", resolve));
  await open();
  // The other one still listens, and does not answer.
  expect(opened).toHaveLength(1);
  await new Promise((resolve) => left.close(resolve));
  writeFileSync(`${path}.status`, "precious");
  await open();
  expect(statSync(`${path}.status`).size).toBe(8);
});
