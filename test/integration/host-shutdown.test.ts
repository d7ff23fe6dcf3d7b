// Tests swarmd's units and Docker Engine under real systemd. The engine must never wait for a stopped network driver.
import { beforeAll, describe, expect, test } from "vitest";
import { installSwarm } from "../../scripts/debian-hosts/debian-engine-host.ts";
import type { DebianHost } from "../../scripts/debian-hosts/debian-host.ts";
import { DebianHosts, hasDebianHostsFor } from "../../scripts/debian-hosts/debian-hosts.ts";
import { waitUntil } from "../../scripts/lib/base/run.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { SwarmApi, type SwarmState } from "../../scripts/lib/swarm/swarm-api.ts";

const title = "a host with systemd and a task on an overlay network";
const isPossible = hasGoEngine("host-shutdown.test.ts") && (await hasDebianHostsFor(title));

let host: DebianHost;

const sh = async (script: string) => (await host.run("sh", "-ec", script)).trim();

describe.runIf(isPossible)(title, () => {
  beforeAll(async () => {
    const hosts = await DebianHosts.start(["one"]);
    try {
      host = hosts.host("one");
      await installSwarm(host);
      await sh(`swarmctl network create app
        swarmctl service create --name web --network app --publish 8080:80 --no-resolve-image \\
          --restart-condition on-failure --restart-delay 0s swarmkit-test:latest`);
    } catch (error) {
      await hosts.destroy();
      throw error;
    }
    return () => hosts.destroy();
  });

  test("shuts down without a stall, and runs the task again after the boot", async () => {
    await host.restart();
    expect(await untilReplaced(1)).toEqual(["RUNNING", "SHUTDOWN"]);
    await expectNoStall();
    expect(await readStopReasons()).toEqual(["shutdown"]);
  });

  test("runs the task again after a restart of the engine", async () => {
    await sh("systemctl restart docker");
    expect(await untilReplaced(2)).toEqual(["RUNNING", "SHUTDOWN", "SHUTDOWN"]);
  });

  test("stops a container without a stall while swarmd is stopped", async () => {
    await sh("systemctl stop swarmd; docker stop $(docker ps --quiet)");
    await expectNoStall();
    await expect(sh("docker start $(docker ps --latest --quiet)")).rejects.toThrow(
      "swarmd is stopped on this host",
    );
  });

  test("returns the network driver's socket to swarmd when it starts or restarts", async () => {
    await sh("systemctl start swarmd; systemctl restart swarmd");
    expect(await sh("systemctl show --value -p ActiveState swarmd-standby.socket")).toBe(
      "inactive",
    );
    // The update also waits for the session, without which a restart is not announced.
    await sh("swarmctl service update --force web; systemctl restart swarmd");
    expect((await readStopReasons()).join()).toMatch(/^shutdown,shutdown(,restart)+$/);
  });

  test("restarts swarmd immediately after one crash, and with a delay after a second", async () => {
    expect(await measureRestartMs()).toBeLessThan(2000);
    expect(await measureRestartMs()).toBeGreaterThan(2000);
  });
});

/** Waits until a task runs in place of `count` earlier ones. Returns the states of all tasks in alphabetical order. */
function untilReplaced(count: number): Promise<readonly string[]> {
  const check = ({ tasks }: SwarmState): readonly string[] | undefined => {
    const states = tasks.map(({ status }) => status.state).sort();
    return states.length > count && states.includes("RUNNING") ? states : undefined;
  };
  return new SwarmApi(() => [host.pathOf("/run/swarmd.sock")]).until(
    "the next task",
    check,
    90_000,
  );
}

async function readStopReasons(): Promise<readonly string[]> {
  const log = await sh("journalctl --unit swarmd --output cat");
  return log.match(/(?<="reason":"announced a )\w+/g) ?? [];
}

async function expectNoStall(): Promise<void> {
  const log = await sh("journalctl --unit docker --output cat");
  // The first retry is harmless: the engine may call before systemd has opened the standby socket.
  expect(log).not.toMatch(/plugin.*retrying in [248]s|Force shutdown/);
}

/** From a kill of swarmd to the start of the next process, by systemd's clock. */
async function measureRestartMs(): Promise<number> {
  const show = (property: string) => sh(`systemctl show --value -p ${property} swarmd`);
  const startOf = async () => Number(await show("ExecMainStartTimestampMonotonic"));
  const before = await startOf();
  const pid = await show("MainPID");
  // The host shares this machine's monotonic clock.
  const killedAtMs = Number(process.hrtime.bigint() / 1_000_000n);
  await sh(`kill -KILL ${pid}`);
  const check = async () => ((await startOf()) > before ? true : undefined);
  await waitUntil(check, { what: "swarmd to start", timeoutMs: 30_000 });
  return (await startOf()) / 1000 - killedAtMs;
}
