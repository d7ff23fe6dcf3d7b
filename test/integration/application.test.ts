// Tests an application on three hosts under continuous load during swarm maintenance.

import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { counterPort, startCounterApp } from "../lib/apps/counter-app.ts";
import { type CallCounts, SteadyCaller } from "../lib/apps/steady-caller.ts";
import { hasTimeFor } from "../lib/base/long-tests.ts";

const isPossible =
  hasGoEngine("application.test.ts") &&
  hasNetworkLabFor("an application") &&
  hasProgramsFor("an application", ["nginx", "redis-server"]);
const names = ["one", "two", "three"] as const;

describe.runIf(isPossible)(
  "an application on three hosts",
  () => {
    let hosts: ContainerHosts;
    const ctl = (...words: readonly string[]) => hosts.local.mustCtl(...words);

    beforeAll(async () => {
      hosts = await ContainerHosts.start("a", names, { managers: 3 });
      await startCounterApp(hosts, "one");
    }, 360_000);

    afterAll(() => hosts?.destroy());

    test("answers on each of them, and knows its callers", async () => {
      for (const name of names) {
        const visit = (): Promise<string> => hosts.runOutside("curl", "-sS", urlOf(name));
        // Until a task has been asked whether it answers strangers, it sees a host's address.
        await hosts.until(`${name} to keep callers' addresses`, visit, /"caller":"192\.0\.2\.4"/);
      }
      const log = await ctl("service", "logs", "web");
      expect(log).toMatch(/ 192\.0\.2\.4 - - .* "GET \/ HTTP\/1\.1" 200 /);
    });

    test("has a store that nobody outside can reach", async () => {
      const host = hosts.engine("one").address;
      const connect = (address: string): Promise<string> =>
        hosts
          .runOutside("curl", "-sS", "--max-time", "2", `telnet://${address}:6379`)
          .catch(String);
      expect(await connect(host)).toMatch(/refused|Failed to connect/);
      // By way of the host that it runs on, as somebody on the same wire might try.
      const address = await hosts.addressOf("store");
      await hosts.runOutside("ip", "route", "replace", address, "via", host);
      expect(await connect(address)).toMatch(/timed out|Failed to connect/);
    });

    describe("misses no request", () => {
      let callers: readonly SteadyCaller[];

      beforeEach(async () => {
        callers = await startCallers(names);
      });

      afterEach(async () => {
        const counts = await stopCallers(callers);
        expect(counts.flatMap(({ failures }) => failures)).toEqual([]);
        expect(Math.min(...counts.map(({ done }) => done))).toBeGreaterThan(20);
      });

      test("in a rolling update", async () => {
        await ctl("service", "update", "counter", "--env-add", "VERSION=2");
      });

      test("while it grows and shrinks, and while a node is drained", async () => {
        await ctl("service", "scale", "counter=10");
        await ctl("node", "update", "two", "--availability", "drain");
        await ctl("service", "scale", "counter=3");
        await ctl("node", "update", "two", "--availability", "active");
        // The last of them are stopped after the command has ended.
        await hosts.until("tasks to stop", () => hosts.countContainers("counter"), /^3$/);
        // A node whose swarmd is away does not hear of a task that starts elsewhere, and could not answer it.
        await hosts.until("the node's own web", () => hosts.countContainers("web"), /^3$/);
      });

      test("while a swarmd is killed, and while managers restart", async () => {
        for (const node of hosts.local.nodes) {
          await node.stop(node.name === "two" ? "SIGKILL" : "SIGTERM");
          node.start();
          await hosts.local.waitUntilReachable(names.length, node);
        }
      });
    });

    test.runIf(hasTimeFor("the loss of an application's host"))(
      "misses requests only until a host that is lost is known to be down",
      async () => {
        const callers = await startCallers(["one", "two"]);
        await hosts.lose("three");
        const list = ["node", "ls", "--format", "{{.Hostname}} {{.Status}}"];
        await hosts.until("three to be down", () => ctl(...list), /^three down$/im);
        const downAt = Date.now();
        // The nodes hear of it at once; a task that replaces a lost one has to start.
        await hosts.until("tasks elsewhere", () => hosts.countContainers("counter"), /^3$/);
        const counts = await stopCallers(callers);
        const late = counts
          .flatMap(({ failures }) => failures)
          .filter((failure) => beginOf(failure) > downAt);
        expect(late).toEqual([]);
      },
    );

    function urlOf(name: string): string {
      return `http://${hosts.engine(name).address}:${counterPort}/`;
    }

    /** One opens a connection for each request, the other keeps them. */
    async function startCallers(called: readonly string[]): Promise<readonly SteadyCaller[]> {
      const launcher = await hosts.launcherOutside();
      return [false, true].map((keeps) => new SteadyCaller(launcher, called.map(urlOf), { keeps }));
    }
  },
  240_000,
);

function stopCallers(callers: readonly SteadyCaller[]): Promise<readonly CallCounts[]> {
  return Promise.all(callers.map((caller) => caller.stop()));
}

function beginOf(failure: string): number {
  return Date.parse(failure.split(" ", 1)[0] ?? "");
}
