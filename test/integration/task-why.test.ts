// Tests the advice of `task why`, and which task a slot name refers to, after real failures.
import { beforeAll, describe, expect, test } from "vitest";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";

const isPossible = hasGoEngine("task-why.test.ts") && hasNetworkLabFor("task why");
const image = "swarmkit-test:latest";

describe.runIf(isPossible)("task why", () => {
  let hosts: ContainerHosts;
  const ctl = (...words: readonly string[]) => hosts.local.mustCtl(...words);
  const create = (name: string, ...words: readonly string[]) =>
    ctl("service", "create", "--name", name, "--no-resolve-image", ...words);

  beforeAll(async () => {
    // The last test waits for a node to be DOWN.
    hosts = await ContainerHosts.start("w", ["one", "two"], { heartbeatSeconds: 3 });
    return () => hosts.destroy();
  });

  test("explains a rollback, and resolves a slot name to the task that is still running", async () => {
    const policy = ["--update-order", "start-first", "--update-failure-action", "rollback"];
    const command = ["sh", "-c", '[ -z "$BROKEN" ] && exec sleep 999'];
    const health = ["--health-cmd", '[ -z "$BROKEN" ]', "--health-interval", "500ms"];
    await create("web", ...policy, ...health, image, ...command);
    const update = await hosts.local.ctl("service", "update", "web", "--env-add", "BROKEN=1");
    expect(update.status).toBe(8);
    expect(await ctl("task", "exec", "web.1", "echo", "alive")).toBe("alive\n");
    expect(await ctl("task", "why", "web.1")).toMatch(
      /^Task web\.1 is running on .*\nWhy +: the last update of web was rolled back .* the new version failed/,
    );
  });

  test("names the health check that a task waits for", async () => {
    const health = ["--health-cmd", "echo not ready, $TOKEN; false", "--health-interval", "500ms"];
    const flags = [
      "--detach",
      "--env",
      "TOKEN=hush-hush-hush",
      "--health-retries",
      "1200",
      ...health,
    ];
    await create("slow", ...flags, image, "sleep", "999");
    // A probe causes no event.
    const why = async () => (await hosts.local.ctl("task", "why", "slow")).stdout;
    await expect
      .poll(why, { timeout: 60_000, interval: 500 })
      .toMatch(
        /health check \(echo not ready, \$TOKEN; false\), whose last output was: not ready, \*{3}; it has about \d+ minutes left/,
      );
    await ctl("service", "rm", "slow");
  });

  test("quotes a crash's masked log, as does status", async () => {
    const command = ["sh", "-c", "echo FATAL: bad token $TOKEN >&2; exit 1"];
    await create("crash", "--detach", "--env", "TOKEN=hush-hush-hush", image, ...command);
    for (const line of [["task", "why", "crash"], ["status"]])
      await expect
        .poll(async () => (await hosts.local.ctl(...line)).stdout, {
          timeout: 60_000,
          interval: 500,
        })
        .toMatch(
          /^(error: )?crash is down.*\n(Task .*\n)?Why .*\nLog +: FATAL: bad token \*{3}\nWhat to do /,
        );
    await ctl("service", "rm", "crash");
  });

  test("advises waiting for a pinned database's node, not moving it", async () => {
    const place = ["--constraint", "node.hostname==two", "--mount", "source=data,target=/data"];
    await create("db", ...place, image, "sleep", "999");
    await hosts.lose("two");
    const text = await hosts.local.untilOutput(["task", "why", "db"], /two is DOWN\)/);
    expect(text.match(/(?<=What to do +: ).*/g)).toEqual([
      expect.stringMatching(/^wait for two to come back/),
      expect.stringMatching(
        /^keep the constraints: .* \(volume data\) is stored on two and does not move with it to another node;/,
      ),
    ]);
  });
});
