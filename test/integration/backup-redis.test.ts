// Runs the command that precedes a backup of Redis against a real server.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { describe, expect, onTestFinished, test } from "vitest";
import { getCodec } from "../../packages/proto/src/index.ts";
import { planRedisSave } from "../../packages/spec/src/backups/index.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { freePort } from "../../scripts/lib/swarm/local-swarm.ts";

const password = "s3cret";

/** Starts a server with one unsaved key, and returns what the command has made of it. */
async function save(flags: readonly string[], settings = "", env = {}) {
  const directory = mkdtempSync(`${tmpdir()}/redis-`);
  const port = `${await freePort()}`;
  writeFileSync(`${directory}/redis.conf`, `bind 127.0.0.1\r\nport ${port}\r\n${settings}`);
  const args = [`${directory}/redis.conf`, "--dir", directory, ...flags];
  const server = spawn("redis-server", args);
  onTestFinished(async () => {
    server.kill("SIGKILL");
    await once(server, "exit");
    rmSync(directory, { recursive: true });
  });
  const set = ["-p", port, "-a", password, "set", "key", "unsaved"];
  await expect.poll(() => String(spawnSync("redis-cli", set).stdout)).toBe("OK\n");
  const task = getCodec("TaskSpec").create({ container: { image: "redis:7", args } });
  const { input, words = ["true"] } = planRedisSave(task) ?? {};
  expect(words.join(" ")).not.toContain(password);
  const options = { input, env: { ...process.env, ...env }, encoding: "utf8" } as const;
  const { status, stderr } = spawnSync(words[0], words.slice(1), options);
  const dump = `${directory}/dump.rdb`;
  return { status, stderr, isSaved: existsSync(dump) && readFileSync(dump).includes("unsaved") };
}

describe.runIf(hasProgramsFor("Redis's backup", ["redis-server"]))("Redis", () => {
  test.each([
    [[], "", {}],
    [["--requirepass", password], "", {}],
    [["--save", "60", "1"], `requirepass "${password}"\r\n`, {}],
    [[], `user default on >${password} ~* +@all`, { REDIS_PASSWORD: password }],
  ])("with %j, %j and %j writes its keys", async (flags, settings, env) => {
    expect(await save(flags, settings, env)).toEqual({ status: 0, stderr: "", isSaved: true });
  });

  test.each([
    [["--save", ""], ""],
    [[], 'save ""'],
    [[], "appendonly yes"],
  ])("with %j and %j gets no snapshot", async (flags, settings) => {
    expect(await save(flags, settings)).toEqual({ status: 0, stderr: "", isSaved: false });
  });

  test.each([
    [`user default on >${password} ~* +@all`, "set REDISCLI_AUTH"],
    ['rename-command BGSAVE ""', "has refused"],
  ])("with %j makes the command fail", async (settings, reason) => {
    const failure = { status: 1, stderr: expect.stringContaining(reason), isSaved: false };
    expect(await save([], settings)).toEqual(failure);
  });
});
