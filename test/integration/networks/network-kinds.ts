// Tests IPv6 and encrypted overlay networks between the hosts one and two, and containers that are not tasks.
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { nativeModuleOf } from "../../../scripts/build/native-modules.ts";
import { findBaseContent } from "../../../scripts/lib/images/base-content.ts";
import { importPrograms } from "../../../scripts/lib/images/program-image.ts";
import {
  callFromTask,
  clearSwarm,
  containerHostname,
  countContainers,
  create,
  ctl,
  hosts,
  image,
  on,
  resolve,
} from "./shared-hosts.ts";

export function networkKindsSuite(): void {
  beforeAll(createServices);
  afterAll(async () => {
    for (const node of hosts.local.nodes.filter(({ isRunning }) => !isRunning)) node.start();
    await clearSwarm();
  });

  test("a service name resolves to an IPv6 virtual IP that balances over all tasks", testIpv6);
  test("an IPv6-only network works, or reports that the engine is too old", testIpv6Only);
  test("an encrypted network keeps working while swarmd is killed and restarted", testRestart);
  test("a standalone container gets an address, and releases it when removed", testAttachment);
  test("swarmd keeps its networks when it is moved into a container", testContainerized);
  test("swarmd in a container intercepts DNS if it has the engine's namespaces", testContainerDns);
}

async function createServices(): Promise<void> {
  await ctl("network", "create", "--ipv6", "--subnet", "fd00:1::/64", "dual");
  await ctl("network", "create", "--opt", "encrypted", "--attachable", "sealed");
  const each = ["--mode", "global", "--constraint", "node.hostname!=three"];
  const nets = ["--network", "dual", "--network", "sealed"];
  await Promise.all([
    create("web", ...each, ...nets, image),
    create("caller", "--network", "dual", ...on("one"), image),
    create("visitor", "--network", "sealed", ...on("one"), image),
  ]);
}

async function testIpv6(): Promise<void> {
  const [address = ""] = await resolve("caller", "web");
  expect(address).toMatch(/^fd00:1::/);
  expect(await resolve("caller", "tasks.web")).toHaveLength(2);
  expect(countContainers(await callFromTask("caller", address, 20))).toBe(2);
  expect(await ctl("network", "inspect", "dual")).toContain(address);
}

async function testIpv6Only(): Promise<void> {
  await ctl("network", "create", "--ipv6", "--ipv4=false", "six");
  await create("six", "--detach", "--network", "six", ...on("two"), image);
  const version = await hosts.engine("two").docker("version", "--format", "{{.Server.Version}}");
  const isAble = Number.parseInt(version, 10) >= 28;
  await hosts.local.untilOutput(
    ["service", "ps", "--no-trunc", "six"],
    isAble ? /RUNNING +RUNNING / : /require Docker 28/,
  );
  const addresses = ["sh", "-c", "ip -o addr show eth0; nslookup tasks.six"];
  const found = isAble ? await hosts.exec("six", ...addresses) : "inet6 fd, Address: fd";
  expect(found).toMatch(/inet6 fd(.|\n)*Address: fd/);
  expect(found).not.toMatch(/inet 10|Address: 10/);
  await ctl("service", "rm", "six");
}

async function testRestart(): Promise<void> {
  const tasks = await resolve("visitor", "tasks.web");
  const callAll = (): Promise<readonly string[]> =>
    Promise.all(tasks.map((task) => callFromTask("visitor", task)));
  const answers = await callAll();
  expect(countContainers(answers.join("\n"))).toBe(2);
  for (const node of hosts.local.nodes) await node.stop("SIGKILL");
  expect(await callAll()).toEqual(answers);
  const before = await hosts.runOn("two", "wg", "show", "sk-wg", "public-key");
  for (const node of hosts.local.nodes) node.start();
  await hosts.local.waitUntilServing();
  await hosts.local.api.until("node two to report the same key", ({ nodes }) => {
    const two = nodes.find(({ description }) => description?.hostname === "two");
    return (
      (two?.status.state === "READY" && JSON.stringify(two).includes(before.trim())) || undefined
    );
  });
  expect(await callAll()).toEqual(answers);
}

async function testAttachment(): Promise<void> {
  const engine = hosts.engine("two");
  const name = ["--name", "guest", "--network", "sealed"];
  await engine.docker("run", "--detach", ...name, image);
  const inspect = ["network", "inspect", "sealed"];
  const place = await engine.docker("inspect", "--format", addressOf("sealed"), "guest");
  expect(await ctl(...inspect)).toContain(place.trim());
  const [address = ""] = await resolve("visitor", "tasks.web");
  const seen = await engine.docker("exec", "guest", "ping", "-c", "1", "-W", "3", address);
  expect(seen).toContain("1 packets received");
  await engine.docker("rm", "--force", "guest");
  await hosts.local.untilOutput(inspect, new RegExp(`^(?!.*${place.trim()})`, "s"), 10_000);
}

async function testContainerized(): Promise<void> {
  const [task = ""] = await resolve("caller", "tasks.web");
  await importNodeImage("two");
  await startInContainer("two");
  const there = [...on("two"), "--network", "dual"];
  await create("late", ...there, image);
  const [late = ""] = await resolve("caller", "late");
  expect(await callFromTask("caller", late)).toMatch(containerHostname);
  expect(await callFromTask("caller", task)).toMatch(containerHostname);
  // It cannot enter containers' namespaces, so it is their engine's upstream DNS server.
  expect(await resolve("late", "tasks.web")).toContain(task);
  expect(await ctl("network", "doctor").catch(String)).toMatch(/add\s+'-v\s+\S+netns:\S+:rslave'/);
  await hosts.engine("two").docker("rm", "--force", "node");
  expect(await callFromTask("caller", late)).toMatch(containerHostname);
}

async function testContainerDns(): Promise<void> {
  const sandboxes = `${hosts.engine("two").path}/exec/netns`;
  await hosts.runOn("two", "mount", "--rbind", "--make-rshared", sandboxes, sandboxes);
  await startInContainer("two", [`${sandboxes}:${sandboxes}:rslave`]);
  const flags = [...on("two"), "--network", "dual"];
  await create("dots", ...flags, "--dns-option", "ndots:2", image);
  expect(await resolve("dots", "web")).toEqual(await resolve("caller", "web"));
  await hosts.engine("two").docker("rm", "--force", "node");
}

/** Like the Dockerfile's image, which test/e2e/image.test.ts builds. An import is several times faster. */
async function importNodeImage(host: string): Promise<void> {
  const { programs, entries = [] } = findBaseContent();
  const install = (name: string, source: string) =>
    ({
      type: "file",
      path: `usr/local/bin/${name}`,
      data: readFileSync(source),
      mode: 0o755,
    }) as const;
  const native = nativeModuleOf(process.arch);
  await importPrograms(hosts.engine(host).socketPath, {
    name: "swarmkit:test",
    programs,
    entries: [
      ...entries,
      install("swarmd", "packages/swarmd/dist/swarmd.cjs"),
      install(basename(native), native),
    ],
  });
}

/** Starts the node's swarmd as a container of its own engine, on the same state. */
async function startInContainer(name: string, moreMounts: readonly string[] = []): Promise<void> {
  const node = hosts.local.nodes.find((other) => other.name === name);
  const { address, socketPath } = hosts.engine(name);
  await node?.stop("SIGTERM");
  const mounts = [
    `${node?.stateDirectory}:/var/lib/swarmd`,
    `${socketPath}:/var/run/docker.sock`,
    "/dev/shm:/dev/shm",
    "/run/docker/plugins:/run/docker/plugins",
    "/run/netns:/run/netns:rshared",
    ...moreMounts,
  ].flatMap((mount) => ["--volume", mount]);
  const rights = [
    "--device",
    "/dev/net/tun",
    "--cap-add",
    "NET_ADMIN",
    "--cap-add",
    "SYS_ADMIN",
    "--network",
    "host",
  ];
  const paths = ["apparmor", "systempaths"].flatMap((kind) => [
    ...["--security-opt", `${kind}=unconfined`],
  ]);
  const flags = ["--detach", "--init", "--name", "node", ...rights, ...paths, ...mounts];
  const command = ["swarmd", "--hostname", name, "--listen-remote-api", `${address}:4242`];
  await hosts.engine(name).docker("run", ...flags, "swarmkit:test", ...command);
}

function addressOf(network: string): string {
  return `{{.NetworkSettings.Networks.${network}.IPAddress}}`;
}
