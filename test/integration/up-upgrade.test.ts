// Tests `swarmctl up --upgrade` on hosts with systemd and Docker Engine. The previous release's own swarmctl installs the
// swarm and deploys the application.
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { runOrThrow, say } from "../../scripts/lib/base/run.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import {
  buildInstallTree,
  hasReleaseFor,
  previousCommit,
} from "../../scripts/lib/swarm/previous-release.ts";
import { SteadyCaller } from "../lib/apps/steady-caller.ts";
import { installEngine } from "../lib/hosts/debian-engine-host.ts";
import { DebianHosts, hasDebianHostsFor } from "../lib/hosts/debian-hosts.ts";
import { Operator } from "../lib/hosts/operator.ts";

const title = "a swarm of the previous release with an application";
const isPossible =
  hasGoEngine("up-upgrade.test.ts") &&
  (await hasReleaseFor(title)) &&
  (await hasDebianHostsFor(title));

/** Includes a build of the previous release. */
const setupTimeoutMs = 900_000;
const names = ["host-1", "host-2", "host-3", "host-4"];
const swarmctl = "swarmctl --host ssh://host-1 --timeout 3m";
const deploy = `${swarmctl} stack deploy --resolve-image never -f test/stacks/relay/compose.yaml app`;

let hosts: DebianHosts;
let operator: Operator;

describe.runIf(isPossible)(title, () => {
  beforeAll(async () => {
    using output = mkdtempDisposableSync(join(tmpdir(), "swarmkit-previous-"));
    const release = await buildInstallTree(output.path, previousCommit);
    hosts = await DebianHosts.start(names);
    operator = await Operator.install(hosts, release);
    await Promise.all(names.map((name) => installEngine(hosts.host(name))));
    await sh(`swarmctl up ${names.join(" ")}
      ${deploy}`);
    await expectAnswers();
  }, setupTimeoutMs);

  afterAll(async () => {
    operator?.remove();
    await hosts?.destroy();
  });

  test("is upgraded with no task restarted and no request failed", async () => {
    const containers = await listContainers();
    expect(containers).toHaveLength(6);
    await operator.installBuilt();
    const caller = new SteadyCaller(hosts.launcher, listUrls(), { everyMs: 50 });
    const upgrade = await operator.run(["up", "--upgrade", ...names]);
    const counts = await caller.stop();
    say(`${counts.done} requests answered during the upgrade`);
    expect(upgrade.status, upgrade.stderr).toBe(0);
    expect(upgrade.stderr.match(/: upgraded$/gm)).toHaveLength(names.length);
    expect(counts.failures).toEqual([]);
    expect(counts.done).toBeGreaterThan(100);
    expect(await listContainers()).toEqual(containers);
  });

  test("restarts no task when the same file is deployed again", async () => {
    const containers = await listContainers();
    await sh(deploy);
    expect(await listContainers()).toEqual(containers);
  });

  test("connects old tasks to new ones", async () => {
    await sh(`${swarmctl} service update --force app_back`);
    await expectAnswers();
  });
});

async function sh(script: string): Promise<void> {
  const { status, stderr } = await operator.runScript(script);
  expect(status, stderr).toBe(0);
}

function listUrls(): readonly string[] {
  return names.map((name) => `http://${hosts.host(name).address}:8080/cgi-bin/relay`);
}

async function expectAnswers(): Promise<void> {
  for (const url of listUrls()) {
    const [program = "", ...words] = [...hosts.launcher, "curl", "-sS", "--max-time", "10", url];
    expect((await runOrThrow(program, words)).stdout).toBe("hello\nswarmkit-test:latest\n");
  }
}

/** The name and start time of every running container. */
async function listContainers(): Promise<readonly string[]> {
  const script = "docker ps -q | xargs -r docker inspect -f '{{.Name}} {{.State.StartedAt}}'";
  const lists = await Promise.all(names.map((name) => hosts.host(name).run("sh", "-c", script)));
  return lists.flatMap((list) => list.match(/.+/g) ?? []).sort();
}
