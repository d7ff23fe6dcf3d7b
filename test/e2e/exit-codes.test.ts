// Tests that the built programs turn errors into one line on stderr and an exit code. Tests beside the sources cover the
// individual errors.
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { run } from "../../scripts/lib/base/run.ts";
import { LocalSwarm } from "../../scripts/lib/swarm/local-swarm.ts";
import {
  flagsIn,
  makeTestDir,
  runSwarmd,
  runSwarmdUnprivileged,
  swarmdRefusal,
} from "../../scripts/lib/swarm/swarmd-run.ts";

const swarmctlPath = resolve("packages/swarmctl/dist/swarmctl.cjs");
const fake = ["--executor", "fake"];
const dir = makeTestDir();
const swarm = new LocalSwarm({ directory: dir.path, flags: fake });

beforeAll(async () => {
  await swarm.startManager();
});

afterAll(async () => {
  await swarm.stopAll();
  dir.remove();
});

test("swarmd exits with 2 for an invalid flag", async () => {
  expect(await runSwarmd("--replicas", "3")).toEqual(
    swarmdRefusal(2, "unknown option '--replicas'; see swarmd --help [flag-invalid]"),
  );
});

test("swarmd exits with 1 if the state directory is not writable", async () => {
  const path = join(dir.path, "read-only");
  mkdirSync(path, { mode: 0o500 });
  expect(await runSwarmdUnprivileged(...flagsIn(dir.path, "read-only"), ...fake)).toEqual(
    swarmdRefusal(
      1,
      `cannot use the state directory ${path}: EACCES: permission denied, ` +
        `mkdir '${path}/certificates'; ` +
        "grant write permission to the user that runs swarmd [state-dir-unwritable]",
    ),
  );
  expect(readdirSync(path)).toEqual([]);
});

test("swarmctl exits with 5 if the manager reports a name conflict", async () => {
  const create = "service create --detach --name web --image x --replicas 0".split(" ");
  await swarm.mustCtl(...create);
  expect(await swarm.ctl(...create)).toEqual({
    status: 5,
    signal: undefined,
    stdout: "",
    stderr:
      "Error: service create failed: name conflicts with an existing object: service web already exists\n  Fix: " +
      "choose another name, or update the existing object\n",
  });
});

test("--env-file is read by swarmctl, and not by Node.js", async () => {
  const path = join(dir.path, "web.env");
  // Node.js would exit immediately on this option.
  writeFileSync(path, "NODE_OPTIONS=--no-such-option\nURL=a,b\n");
  const socket = ["--socket", swarm.manager.controlSocket];
  const words = ["service", "create", "--name", "filed", "--image", "x", "--replicas", "0", "-d"];
  const created = await run(swarmctlPath, [...socket, ...words, "--env-file", path]);
  expect(created).toMatchObject({ status: 0, stderr: "" });
  expect(JSON.stringify((await swarm.api.read()).services)).toContain(
    '"env":["NODE_OPTIONS=--no-such-option","URL=a,b"]',
  );
  const missing = await run(swarmctlPath, [...socket, ...words, "--env-file", "/no/such/file"]);
  expect(missing).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("cannot read /no/such"),
  });
});
