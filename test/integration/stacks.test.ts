// Deploys realistic applications to three hosts, each from a Compose file.

import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import type { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { deployTimeoutMs, hostNames, StackHosts } from "../lib/apps/stack-hosts.ts";

const isPossible =
  hasGoEngine("stacks.test.ts") &&
  hasNetworkLabFor("stacks") &&
  hasProgramsFor("stacks", ["nginx", "redis-server", "php", "mariadbd"]);
const timeout = deployTimeoutMs + 60_000;

let world: StackHosts;
let hosts: ContainerHosts;

beforeAll(async () => {
  if (!isPossible) return;
  world = await StackHosts.start(["voting", "press", "proxy"]);
  hosts = world.hosts;
}, 400_000);

afterAll(() => hosts?.destroy());

describe.runIf(isPossible)("a voting application", { timeout }, () => {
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

describe.runIf(isPossible)("WordPress", { timeout }, () => {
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

describe.runIf(isPossible)("a proxy", { timeout }, () => {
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

describe.runIf(isPossible)("stacks", { timeout }, () => {
  test("go again, and leave nothing but volumes", async () => {
    const stacks = await world.type("voting", ["ls", "--format", "{{.Name}}"]);
    expect(stacks).toBe("press\nproxy\nvoting\n");
    await world.type("voting", ["rm", "voting", "press", "proxy"]);
    for (const kind of ["service", "network", "secret", "config"]) {
      const left = await hosts.local.mustCtl(kind, "ls", "--format", "{{.Name}}");
      expect(left.replace(/^(?:ingress|bridge|host|none)\n/gm, "")).toBe("");
    }
    for (const name of hostNames) expect(await hosts.engine(name).docker("ps", "-aq")).toBe("");
  });
});
