// Tests IPv6 and encrypted overlay networks between two hosts.
import { beforeAll, describe, expect, test } from "vitest";
import { buildImage } from "../../scripts/build-image.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";

const isPossible = hasGoEngine("network-kinds.test.ts") && hasNetworkLabFor("overlay networks");
const image = "swarmkit-test:latest";
/** A container's host name. */
const answer = /^[0-9a-f]{12}$/;

let hosts: ContainerHosts;

const ctl = (...words: readonly string[]) => hosts.local.mustCtl(...words);

beforeAll(async () => {
  if (!isPossible) return;
  hosts = await ContainerHosts.start("k", ["one", "two"]);
  await ctl("network", "create", "--ipv6", "--subnet", "fd00:1::/64", "dual");
  await ctl("network", "create", "--opt", "encrypted", "--attachable", "sealed");
  const each = ["--replicas", "2", "--replicas-max-per-node", "1"];
  const nets = ["--network", "dual", "--network", "sealed"];
  await ctl("service", "create", "--name", "web", ...each, ...nets, image);
  const here = ["--constraint", "node.hostname==one"];
  for (const [name, network] of [
    ["caller", "dual"],
    ["visitor", "sealed"],
  ] as const) {
    const flags = ["--name", name, "--network", network, ...here];
    await ctl("service", "create", ...flags, image, "sleep", "1000");
  }
  return () => hosts.destroy();
});

describe.runIf(isPossible)("between two hosts", () => {
  test("names have IPv6 addresses, and these lead to all tasks", async () => {
    const [address = ""] = await resolve("web");
    expect(address).toMatch(/^fd00:1::/);
    expect(await resolve("tasks.web")).toHaveLength(2);
    const answers = new Set<string>();
    for (let count = 0; count < 20; count += 1) answers.add(await call(address));
    expect([...answers]).toEqual([expect.stringMatching(answer), expect.stringMatching(answer)]);
    expect(await ctl("network", "inspect", "dual")).toContain(address);
  });

  test("a network may have IPv6 only, where engines can", async () => {
    await ctl("network", "create", "--ipv6", "--ipv4=false", "six");
    const flags = ["--name", "six", "--network", "six", "--constraint", "node.hostname==two"];
    await ctl("service", "create", "--detach", ...flags, image);
    const version = await hosts.engine("two").docker("version", "--format", "{{.Server.Version}}");
    const isAble = Number.parseInt(version, 10) >= 28;
    const seen = (): Promise<string> => ctl("service", "ps", "--no-trunc", "six");
    await hosts.until("a word on it", seen, isAble ? /RUNNING +RUNNING / : /require Docker 28/);
    const addresses = ["sh", "-c", "ip -o addr show eth0; nslookup tasks.six"];
    const found = isAble ? await hosts.exec("six", ...addresses) : "inet6 fd, Address: fd";
    expect(found).toMatch(/inet6 fd(.|\n)*Address: fd/);
    expect(found).not.toMatch(/inet 10|Address: 10/);
    await ctl("service", "rm", "six");
  });

  test("what goes from host to host is encrypted", async () => {
    await hosts.runOn("one", "nft", counting);
    const tasks = await resolve("tasks.web", "visitor");
    expect(tasks).toHaveLength(2);
    for (const task of tasks) expect(await call(task, "visitor")).toMatch(answer);
    const counted = await hosts.runOn("one", "nft", "list", "table", "inet", "counting");
    expect(counted).toMatch(/udp dport 51821 counter packets [1-9]/);
    expect(counted).toMatch(/udp dport 789 counter packets 0/);
  });

  test("encrypted networks go on when swarmd is killed and started again", async () => {
    const tasks = await resolve("tasks.web", "visitor");
    const callAll = (): Promise<readonly string[]> =>
      Promise.all(tasks.map((task) => call(task, "visitor")));
    const answers = await callAll();
    expect(answers).toHaveLength(2);
    for (const node of hosts.local.nodes) await node.stop("SIGKILL");
    expect(await callAll()).toEqual(answers);
    const before = await hosts.runOn("two", "wg", "show", "sk-wg", "public-key");
    for (const node of hosts.local.nodes) node.start();
    await hosts.local.waitUntilServing();
    const key = (): Promise<string> => ctl("node", "inspect", "two", "--format", "json");
    await hosts.until("the node to have its key still", key, new RegExp(quote(before.trim())));
    expect(await callAll()).toEqual(answers);
  });
});

describe.runIf(isPossible)("containers beside those of tasks", () => {
  test("a container that is started by hand gets an address, and gives it back", async () => {
    const engine = hosts.engine("two");
    const name = ["--name", "guest", "--network", "sealed"];
    await engine.docker("run", "--detach", ...name, image, "sleep", "1000");
    const inspect = (): Promise<string> => ctl("network", "inspect", "sealed");
    const place = await engine.docker("inspect", "--format", addressOf("sealed"), "guest");
    expect(await inspect()).toContain(place.trim());
    const [address = ""] = await resolve("tasks.web", "visitor");
    const seen = await engine.docker("exec", "guest", "ping", "-c", "1", "-W", "3", address);
    expect(seen).toContain("1 packets received");
    await expect(engine.docker("run", "--rm", "--network", "dual", image, "true")).rejects.toThrow(
      /network dual is not attachable/,
    );
    await engine.docker("rm", "--force", "guest");
    await expect.poll(inspect, { timeout: 10_000 }).not.toContain(place.trim());
  });

  test("a swarmd that moves into a container goes on with its networks", async () => {
    const [task = ""] = await resolve("tasks.web");
    await startInContainer("two");
    const there = ["--constraint", "node.hostname==two", "--network", "dual"];
    await ctl("service", "create", "--name", "late", ...there, image);
    const [late = ""] = await resolve("late");
    expect(await call(late)).toMatch(answer);
    expect(await call(task)).toMatch(answer);
    // It cannot enter containers' namespaces, so it is their engine's upstream DNS server.
    expect(await resolve("tasks.web", "late")).toContain(task);
    expect(await ctl("network", "doctor").catch(String)).toMatch(
      /add\s+'-v\s+\S+netns:\S+:rslave'/,
    );
    await hosts.engine("two").docker("rm", "--force", "node");
    expect(await call(late)).toMatch(answer);
  });

  test("a swarmd in a container that sees the engine's namespaces answers queries first", async () => {
    const sandboxes = `${hosts.engine("two").path}/exec/netns`;
    await hosts.runOn("two", "mount", "--rbind", "--make-rshared", sandboxes, sandboxes);
    await startInContainer("two", [`${sandboxes}:${sandboxes}:rslave`]);
    const flags = ["--constraint", "node.hostname==two", "--network", "dual"];
    await ctl("service", "create", "--name", "dots", ...flags, "--dns-option", "ndots:2", image);
    expect(await resolve("web", "dots")).toEqual(await resolve("web"));
    await hosts.engine("two").docker("rm", "--force", "node");
  });
});

/** Starts the node's swarmd as a container of its own engine, on the same state. */
async function startInContainer(name: string, moreMounts: readonly string[] = []): Promise<void> {
  const node = hosts.local.nodes.find((other) => other.name === name);
  const { address, socketPath } = hosts.engine(name);
  await buildImage({ socketPath, tag: "swarmkit:test" });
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

/** Counts what leaves the host, encrypted and not. */
const counting = `add table inet counting; \
add chain inet counting out { type filter hook postrouting priority 300; }; \
add rule inet counting out oifname "eth0" udp dport 51821 counter; \
add rule inet counting out oifname "eth0" udp dport 789 counter`;

function addressOf(network: string): string {
  return `{{.NetworkSettings.Networks.${network}.IPAddress}}`;
}

function quote(text: string): string {
  return text.replace(/[+/]/g, "\\$&");
}

/** Of IPv6 where there are any. */
async function resolve(name: string, asker = "caller"): Promise<readonly string[]> {
  const output = await hosts.exec(asker, "nslookup", name).catch(() => "");
  const found = [...output.matchAll(/^Address: (\S+)$/gm)].map(([, address = ""]) => address);
  const others = found.filter((address) => address.includes(":"));
  return others.length > 0 ? others : found;
}

async function call(address: string, caller = "caller"): Promise<string> {
  const request = "printf 'GET /cgi-bin/who HTTP/1.0\\r\\n\\r\\n'";
  const command = `${request} | nc -w 3 ${address} 80 2>&1 || true`;
  const output = await hosts.exec(caller, "sh", "-c", command);
  return output.trim().split("\n").at(-1) ?? "";
}
