// Installs the product with npm outside the checkout, and runs a service with the installed programs.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { hasReleaseFor } from "../../scripts/lib/swarm/previous-release.ts";
import { SwarmApi } from "../../scripts/lib/swarm/swarm-api.ts";
import { flagsIn, makeTestDir } from "../../scripts/lib/swarm/swarmd-run.ts";
import { expectNativeModule } from "../lib/base/native-module.ts";
import { installWithNpm } from "../lib/hosts/npm-installation.ts";

const hasHistory = await hasReleaseFor("an installation from a Git URL", "HEAD");

test("the npm package runs a service", async () => {
  const prefix = makePrefix();
  await installWithNpm(prefix, process.platform, process.arch);
  await expectService(prefix, "lib/swarmkit");
});

// npm clones the repository, so uncommitted changes have no effect on this test.
test.runIf(hasHistory)("an installation from a Git URL runs a service", async () => {
  const prefix = makePrefix();
  const url = `git+${pathToFileURL(process.cwd())}`;
  const options = ["--global", `--prefix=${prefix}`, "--no-audit", "--prefer-offline"];
  await runOrThrow("npm", ["install", ...options, url], { cwd: prefix, timeoutMs: 540_000 });
  await expectService(prefix, "dist/package/lib/swarmkit");
});

function makePrefix(): string {
  const dir = makeTestDir();
  onTestFinished(() => dir.remove());
  return dir.path;
}

/** `programs` is the directory of the bundles in the package. */
async function expectService(prefix: string, programs: string): Promise<void> {
  const socket = join(prefix, "node.sock");
  const environment = { PATH: `${prefix}/bin:/usr/bin:/bin`, HOME: prefix, SWARM_SOCKET: socket };
  const ctl = async (line: string): Promise<string> =>
    (await runOrThrow(`${prefix}/bin/swarmctl`, line.split(" "), { cwd: prefix, environment }))
      .stdout;
  const flags = [...flagsIn(prefix, "node"), "--executor", "process"];
  const swarmd = spawn(`${prefix}/bin/swarmd`, flags, {
    cwd: prefix,
    env: environment,
    stdio: ["ignore", "ignore", "pipe"],
  });
  let log = "";
  swarmd.stderr.on("data", (chunk) => {
    log += chunk;
  });
  const exited = once(swarmd, "exit");
  const api = new SwarmApi(() => [socket]);
  try {
    await api.until("the node to be READY", ({ nodes }) =>
      nodes.find(({ status }) => status.state === "READY"),
    );
    expect(readlinkSync(`/proc/${swarmd.pid}/exe`)).toContain(`${prefix}/lib/node_modules/`);
    await ctl("service create --name web --replicas 2 --update-monitor 100ms none sleep 1000");
    expect(await ctl("service ls")).toMatch(/ web +none +2\/2\n$/);
    const maps = readFileSync(`/proc/${swarmd.pid}/maps`, "utf8");
    expectNativeModule(`${prefix}/lib/node_modules/swarmkit/${programs}`, maps, log);
    await ctl("service remove web");
    await api.until("every task to be deleted", ({ tasks }) => tasks.length === 0 || undefined);
  } finally {
    swarmd.kill();
    await exited;
  }
}
