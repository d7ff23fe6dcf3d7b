import { statSync, writeFileSync } from "node:fs";
import { afterEach, beforeEach, expect, test } from "vitest";
import { silentLogger } from "../base/log.ts";
import {
  createJoinRequest,
  loadJoinRequest,
  saveJoinRequest,
} from "../identity/join/join-request.ts";
import { openStateDir, type StateDir } from "../identity/state-dir/state-dir.ts";
import { makeTempDir } from "../manager/raft/testing/temp-dir.ts";
import { parseFlags } from "./flags.ts";
import { findMembership, type NodeMembership } from "./membership.ts";

let directory: ReturnType<typeof makeTempDir>;
let state: StateDir;

beforeEach(async () => {
  directory = makeTempDir();
  state = await openStateDir(directory.path);
});

afterEach(async () => {
  await state.close();
  directory.remove();
});

/** Starts without any flag about joining: to found a swarm. */
function found(): Promise<NodeMembership> {
  const command = parseFlags([]);
  if (command.kind !== "run") throw new Error("not a command to run");
  const { flags } = command;
  const { paths } = state;
  return findMembership({ flags, paths, ids: () => "id", nowMs: Date.now(), log: silentLogger });
}

test("a node with a pending join does not initialize a new swarm when a flag is omitted", async () => {
  const request = createJoinRequest("the root");
  await saveJoinRequest(state.paths, request);
  await expect(found()).rejects.toMatchObject({
    code: "flag-invalid",
    message: expect.stringContaining("start it with --join-addr again"),
  });
  expect(await loadJoinRequest(state.paths)).toEqual(request);
  expect(statSync(state.paths.joinRequest).mode & 0o777).toBe(0o600);
});

test.each(["", "{", "[]", '{"keyPem": "secret"}'])(
  "a corrupt join request %j is not quoted",
  async (text) => {
    writeFileSync(state.paths.joinRequest, text);
    const loading = loadJoinRequest(state.paths);
    await expect(loading).rejects.toMatchObject({
      code: "identity-invalid",
      message: expect.not.stringContaining("secret"),
    });
  },
);

test("a member's join request that a crash left behind is removed", async () => {
  await found();
  await saveJoinRequest(state.paths, createJoinRequest("the root"));
  expect((await found()).clusterInit).toBeUndefined();
  expect(await loadJoinRequest(state.paths)).toBeUndefined();
});
