import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readNodeStatus } from "./node-status.ts";

test.each([
  [
    '{"state":"manager","managers":[],"nodeId":"n1"}',
    { state: "manager", managers: [], nodeId: "n1" },
  ],
  [
    '{"state":"worker","managers":[],"isRegistered":false}',
    { state: "worker", managers: [], isRegistered: false },
  ],
  ['{"state":"worker","managers":["a:1",2]}', { state: "worker", managers: ["a:1"] }],
  ['{"state":"asleep"}', undefined],
  ["no JSON", undefined],
])("%s", async (answer, status) => {
  const dir = mkdtempSync(join(tmpdir(), "node-status-"));
  const socket = join(dir, "s");
  const server = createServer((connection) => connection.end(answer));
  await new Promise<void>((resolve) => server.listen(`${socket}.status`, resolve));
  try {
    expect(await readNodeStatus(socket)).toEqual(status);
  } finally {
    server.close();
    rmSync(dir, { recursive: true });
  }
});

test("there is no status without a socket", async () => {
  expect(await readNodeStatus("/nowhere/s")).toBeUndefined();
});
