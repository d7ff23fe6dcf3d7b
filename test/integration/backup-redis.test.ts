// Runs the command that precedes a backup or a stop of Redis against a real server.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { describe, expect, onTestFinished, test } from "vitest";
import { planRedisSave, redisExit } from "../../packages/spec/src/backups/redis.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { freePort } from "../../scripts/lib/swarm/local-swarm.ts";

const password = "s3cret";

/** Starts a server with one unsaved key, and returns what the command has made of it. */
async function save(flags: readonly string[], settings = "", env = {}, more = "") {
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
  writeFileSync(`${directory}/secret`, `${password}\n`);
  const command = ["redis-server", ...args, more.replace("DIR", directory)].join(" ");
  // A directory in the way of the snapshot makes the save fail, as a full disk does.
  if (more === "blocked") mkdirSync(`${directory}/blocked/x`, { recursive: true });
  const processes = [`redis-server 127.0.0.1:${port}`];
  const dataPaths = [more === "elsewhere" ? `${directory}-other/data` : directory];
  const program = { image: "mycache", command, processes, dataPaths };
  const request = more === "persists" ? more : "save";
  const { env: own = [], words = ["true"] } = planRedisSave(program, request) ?? {};
  expect(words.join(" ")).not.toContain(password);
  const added = Object.fromEntries(own.map((it) => it.split(/=(.*)/s)));
  const options = { env: { ...process.env, ...env, ...added }, encoding: "utf8" } as const;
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
    [[], 'rename-command BGSAVE ""', {}],
  ])("with %j, %j and %j writes its keys", async (flags, settings, env) => {
    expect(await save(flags, settings, env)).toEqual({ status: 0, stderr: "", isSaved: true });
  });

  test.each(['--requirepass "$PW"', '--requirepass "$(cat DIR/secret)"'])(
    "with %s is reached",
    async (more) => {
      const result = await save(
        [],
        `user default on >${password} ~* +@all`,
        { PW: password },
        more,
      );
      expect(result).toEqual({ status: 0, stderr: "", isSaved: true });
    },
  );

  test("that cannot write its snapshot makes the command fail", async () => {
    const result = await save(["--dbfilename", "blocked"], "", {}, "blocked");
    expect(result.status).toBe(redisExit.failed);
  });

  test("that saves outside the data mounts is left alone", async () => {
    expect((await save([], "", {}, "elsewhere")).status).toBe(redisExit.hasNoSnapshots);
  });

  test.each([
    [["--save", ""], ""],
    [[], 'save ""'],
    [[], "appendonly yes"],
  ])("with %j and %j gets no snapshot", async (flags, settings) => {
    expect(await save(flags, settings)).toEqual({
      status: redisExit.hasNoSnapshots,
      stderr: "",
      isSaved: false,
    });
  });

  test.each([
    ["", 0],
    ['save ""\nappendonly yes', 0],
    ['save ""', redisExit.hasNoSnapshots],
  ])("with %j answers the question of its persistence with %i", async (settings, status) => {
    expect(await save([], settings, {}, "persists")).toMatchObject({ status, isSaved: false });
  });

  test.each([
    [`user default on >${password} ~* +@all`, "REDISCLI_AUTH"],
    ['rename-command BGSAVE ""\nrename-command SAVE ""', "has refused"],
  ])("with %j makes the command fail", async (settings, reason) => {
    const failure = {
      status: redisExit.unreachable,
      stderr: expect.stringContaining(reason),
      isSaved: false,
    };
    expect(await save([], settings)).toEqual(failure);
  });
});

test.each([
  [["sh -c start", "/usr/bin/valkey-server *:6379"], true],
  [["redis-server *:26379 [sentinel]"], false],
  [["redis-cli monitor"], false],
  [undefined, true],
])("whether the image redis with the processes %j is a server is %s", (processes, isServer) => {
  const program = { image: "redis:7", command: "start", processes, dataPaths: ["/data"] };
  expect(planRedisSave(program, "save") !== undefined).toBe(isServer);
});
