// Tests real applications that share three manager hosts: WordPress and etcd from Compose files, then a three-tier
// application that loses a host under load.

import { resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import type { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { buildDebianImage } from "../../scripts/lib/images/debian-image.ts";
import { counterPort, startCounterApp } from "../lib/apps/counter-app.ts";
import { hostNames, StackHosts } from "../lib/apps/stack-hosts.ts";
import { SteadyCaller } from "../lib/apps/steady-caller.ts";

const isPossible =
  hasGoEngine("application.test.ts") &&
  hasNetworkLabFor("real applications") &&
  hasProgramsFor("real applications", ["nginx", "redis-server", "php", "mariadbd"]);

let world: StackHosts;
let hosts: ContainerHosts;

beforeAll(async () => {
  if (!isPossible) return;
  world = await StackHosts.start("press");
  hosts = world.hosts;
});

afterAll(() => hosts?.destroy());

describe.runIf(isPossible)("WordPress", () => {
  test("is installed, and keeps its posts when its password changes", async () => {
    world.write("password", "correct-horse-battery");
    await world.deploy();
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
    world.write("password", "another-password");
    await world.deploy();
    const readPosts = () => world.visit("three", 8000, "/?rest_route=/wp/v2/posts");
    await hosts.until("the posts", readPosts, /hello-world/);
  });

  test("is removed with its services, networks, secrets, configs and containers", async () => {
    expect(await world.run("ls", "--format", "{{.Name}}")).toBe("press\n");
    await world.run("rm", "press");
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

test.runIf(isPossible)("the members of etcd find each other by hostname", async () => {
  const packages = ["etcd-server", "etcd-client"];
  await world.install(
    await buildDebianImage({ name: "etcd:3", packages, changes: ['CMD ["etcd"]'] }),
  );
  const file = resolve("test/stacks/etcd/compose.yaml");
  await world.run("deploy", "--resolve-image", "never", "-f", file, "etcd");
  const etcdctl = (slot: number, ...words: readonly string[]): Promise<string> =>
    hosts.exec(`etcd_member.${slot}`, "etcdctl", ...words);
  await etcdctl(1, "put", "greeting", "hello");
  for (const slot of [1, 2, 3]) {
    const member = `--endpoints=http://etcd-${(slot % 3) + 1}:2379`;
    expect(await etcdctl(slot, member, "get", "greeting")).toBe("greeting\nhello\n");
  }
  await world.run("rm", "etcd");
});

describe.runIf(isPossible)("an application on three hosts", () => {
  beforeAll(() => startCounterApp(world, "one"));

  test("does not expose its internal network to machines outside the swarm", async () => {
    const host = hosts.engine("one").address;
    const connect = (address: string): Promise<string> =>
      hosts.runOutside("curl", "-sS", "--max-time", "2", `telnet://${address}:6379`).catch(String);
    expect(await connect(host)).toMatch(/refused|Failed to connect/);
    // A machine on the same link could route through the host that runs the task.
    const address = await hosts.addressOf("store");
    await hosts.runOutside("ip", "route", "replace", address, "via", host);
    expect(await connect(address)).toMatch(/timed out|Failed to connect/);
  });

  test("fails no more requests once a lost host is DOWN", async () => {
    const urls = ["one", "two"].map(
      (name) => `http://${hosts.engine(name).address}:${counterPort}/`,
    );
    for (const url of urls) {
      await hosts.until(url, () => hosts.runOutside("curl", "-sS", url), /"caller":"192\.0\.2\.4"/);
    }
    const launcher = await hosts.launcherOutside();
    const callers = [false, true].map(
      (keeps) => new SteadyCaller(launcher, urls, { keeps, everyMs: 100 }),
    );
    await hosts.lose("three");
    const list = ["node", "ls", "--format", "{{.Hostname}} {{.Status}}"];
    await hosts.local.untilOutput(list, /^three down$/im);
    const downAt = Date.now();
    // The clients keep sending while the lost tasks are replaced.
    await hosts.until("the replacements", () => hosts.countContainers("counter"), /^3$/);
    const counts = await Promise.all(callers.map((caller) => caller.stop()));
    const failures = counts.flatMap(({ failures }) => failures);
    expect(failures.filter((failure) => startTimeOf(failure) > downAt)).toEqual([]);
    expect(Math.min(...counts.map(({ done }) => done))).toBeGreaterThan(20);
  });
});

function startTimeOf(failure: string): number {
  return Date.parse(failure.split(" ", 1)[0] ?? "");
}
