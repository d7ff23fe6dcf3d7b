// Real applications on three manager hosts, which they share: first three stacks from Compose files, then one
// application under continuous load during swarm maintenance.

import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import type { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { counterPort, startCounterApp } from "../lib/apps/counter-app.ts";
import { hostNames, StackHosts } from "../lib/apps/stack-hosts.ts";
import { type CallCounts, SteadyCaller } from "../lib/apps/steady-caller.ts";

const isPossible =
  hasGoEngine("application.test.ts") &&
  hasNetworkLabFor("real applications") &&
  hasProgramsFor("real applications", ["nginx", "redis-server", "php", "mariadbd"]);

let world: StackHosts;
let hosts: ContainerHosts;

beforeAll(async () => {
  if (!isPossible) return;
  world = await StackHosts.start(["voting", "press", "proxy"]);
  hosts = world.hosts;
});

afterAll(() => hosts?.destroy());

describe.runIf(isPossible)("a voting application", () => {
  test("takes votes on each host, and counts them", async () => {
    await world.deploy("voting", { SEAL: "wax" });
    const front = JSON.parse(await world.visit("two", 5000));
    expect(front).toMatchObject({ greeting: "Welcome", seal: "wax" });
    for (const host of hostNames) {
      expect(await world.visit(host, 5000, "/?for=cats")).toBe("counted");
    }
    await hosts.until("three votes", () => world.visit("three", 5001), /"cats":3/);
  });

  test("keeps its tasks when nothing has changed", async () => {
    const list = () => world.type("voting", ["ps", "-q", "--current", "voting"]);
    const before = await list();
    const plan = await world.deploy("voting", { SEAL: "wax" });
    expect(plan).toBe("Stack voting is up to date\n");
    expect(await list()).toBe(before);
  });

  test("changes its image, config, secret and size together, and goes back", async () => {
    const variables = { SEAL: "lead", GREETING: "Hello", VOTES: "3", PROGRAMS: "programs:2" };
    const plan = await world.deploy("voting", variables);
    expect(plan).toMatch(
      /^~ service voting_vote +image programs:1 → programs:2, .*; replaces tasks$/m,
    );
    const changed = { greeting: "Hello", seal: "lead", version: "programs:2" };
    expect(JSON.parse(await world.visit("one", 5000))).toMatchObject(changed);
    expect(await hosts.countContainers("voting_vote")).toBe("3");
    await hosts.local.mustCtl("service", "rollback", "voting_vote");
    const before = { greeting: "Welcome", seal: "wax", version: "programs:1" };
    expect(JSON.parse(await world.visit("one", 5000))).toMatchObject(before);
    // The votes are in a volume.
    expect(JSON.parse(await world.visit("one", 5001))).toEqual({ cats: 3 });
  });
});

describe.runIf(isPossible)("WordPress", () => {
  test("is installed, and keeps its posts when its password changes", async () => {
    world.write("press/password", "correct-horse-battery");
    await world.deploy("press");
    const fields = {
      weblog_title: "Shop",
      user_name: "me",
      admin_email: "me@shop.example",
      pw_weak: "1",
      admin_password: "a-long-password",
      admin_password2: "a-long-password",
    };
    const form = Object.entries(fields).flatMap(([name, value]) => [
      "--data-urlencode",
      `${name}=${value}`,
    ]);
    const answer = await world.visit("one", 8000, "/wp-admin/install.php?step=2", ...form);
    expect(answer).toContain("WordPress has been installed");
    world.write("press/password", "another-password");
    await world.deploy("press");
    const readPosts = () => world.visit("three", 8000, "/?rest_route=/wp/v2/posts");
    await hosts.until("the posts", readPosts, /hello-world/);
  });
});

describe.runIf(isPossible)("a proxy", () => {
  test("finds services by their labels, also those that come later", async () => {
    const { controlSocket } = hosts.local.manager;
    await world.deploy("proxy", { CONTROL_SOCKET: controlSocket });
    const ask = (host: string) => world.visit("two", 9000, "/", "-H", `Host: ${host}`);
    await hosts.until("the first service", () => ask("hello.example"), /^hello$/);
    await hosts.local.mustCtl(
      ...["service", "create", "--no-resolve-image", "--name", "later"],
      ...["--network", "proxy_proxied", "--label", "proxy.host=later.example", "programs:1"],
      ...["node", "-e", "require('http').createServer((_, to) => to.end('later')).listen(80)"],
    );
    await hosts.until("the second", () => ask("later.example"), /^later$/);
    await hosts.local.mustCtl("service", "rm", "later");
  });
});

describe.runIf(isPossible)("stacks", () => {
  test("are removed, and leave nothing but volumes", async () => {
    const stacks = await world.type("voting", ["ls", "--format", "{{.Name}}"]);
    expect(stacks).toBe("press\nproxy\nvoting\n");
    await world.type("voting", ["rm", "voting", "press", "proxy"]);
    for (const kind of ["service", "network", "secret", "config"]) {
      const left = await hosts.local.mustCtl(kind, "ls", "--format", "{{.Name}}");
      expect(left.replace(/^(?:ingress|bridge|host|none)\n/gm, "")).toBe("");
    }
    for (const name of hostNames) {
      const engine = hosts.engine(name);
      expect(await engine.docker("ps", "-q")).toBe("");
      // A node deletes a container after the manager has deleted its task.
      await hosts.until(`${name} to delete its containers`, () => engine.docker("ps", "-aq"), /^$/);
    }
  });
});

describe.runIf(isPossible)("an application on three hosts", () => {
  const ctl = (...words: readonly string[]) => hosts.local.mustCtl(...words);

  beforeAll(() => startCounterApp(hosts, "one"));

  test("answers on each of them, and knows its callers", async () => {
    for (const name of hostNames) {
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
      hosts.runOutside("curl", "-sS", "--max-time", "2", `telnet://${address}:6379`).catch(String);
    expect(await connect(host)).toMatch(/refused|Failed to connect/);
    // By way of the host that it runs on, as somebody on the same wire might try.
    const address = await hosts.addressOf("store");
    await hosts.runOutside("ip", "route", "replace", address, "via", host);
    expect(await connect(address)).toMatch(/timed out|Failed to connect/);
  });

  describe("misses no request", () => {
    let callers: readonly SteadyCaller[];

    beforeEach(async () => {
      callers = await startCallers(hostNames);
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
        await hosts.local.waitUntilReachable(hostNames.length, node);
      }
    });
  });

  test("misses requests only until a host that is lost is known to be down", async () => {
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
  });

  function urlOf(name: string): string {
    return `http://${hosts.engine(name).address}:${counterPort}/`;
  }

  /** One opens a connection for each request, the other keeps them. */
  async function startCallers(called: readonly string[]): Promise<readonly SteadyCaller[]> {
    const launcher = await hosts.launcherOutside();
    return [false, true].map((keeps) => new SteadyCaller(launcher, called.map(urlOf), { keeps }));
  }
});

function stopCallers(callers: readonly SteadyCaller[]): Promise<readonly CallCounts[]> {
  return Promise.all(callers.map((caller) => caller.stop()));
}

function beginOf(failure: string): number {
  return Date.parse(failure.split(" ", 1)[0] ?? "");
}
