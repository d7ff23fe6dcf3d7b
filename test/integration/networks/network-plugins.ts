// Tests legacy and managed network plugins with real engines. Each test builds on the previous ones.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { callFromTask, containerHostname, create, ctl, hosts, image, on } from "./shared-hosts.ts";

const program = join(import.meta.dirname, "../../lib/servers/network-plugin-program.ts");
/** The hosts must serve the Docker API here. */
export const apiSocket = "unix:///run/docker/swarm-api.sock";
const plugins: ChildProcess[] = [];

export function networkPluginsSuite(): void {
  afterAll(() => {
    for (const plugin of plugins) plugin.kill();
  });

  describe("legacy", legacySuite);
  describe("managed", managedSuite);
}

function legacySuite(): void {
  test("tasks wait for a legacy plugin, and then run only on its node", async () => {
    await ctl("network", "create", "--driver", "wire", "--config-from", "here", "lan");
    await create("web", "-d", "--replicas", "2", "--network", "lan", image);
    expect(await untilWhy("web", /2 without config-only network here/)).toContain("--config-only");
    await configure("one", "here", "--subnet=192.0.2.0/24");
    await configure("two", "here", "--subnet=192.0.2.0/24", "--ipam-driver=leases");
    await untilWhy("web", /2 without network driver wire/);
    await startLegacy("two", "wire");
    await untilWhy("web", /1 without IPAM driver leases/);
    await startLegacy("two", "leases");
    await hosts.until("web to run", () => hosts.countContainers("web"), /^2$/);
    expect(await nodesOf("web")).toEqual(["two", "two"]);
    const address = await hosts.addressOf("web.2");
    expect(address).toMatch(/^192\.0\.2\.24\d$/);
    expect(await hosts.exec("web.1", "ip", "link")).toContain("wire0");
    expect(await callFromTask("web.1", address)).toMatch(containerHostname);
  });

  test("a Compose service and a standalone container follow the plugin", async () => {
    const file = join(hosts.engine("one").path, "compose.yaml");
    const deploy = { update_config: { monitor: "2s" } };
    const services = { app: { image, networks: ["lan", "default"], deploy } };
    writeFileSync(file, JSON.stringify({ services, networks: { lan: { external: true } } }));
    await ctl("stack", "deploy", "--no-resolve-image", "-c", file, "shop");
    expect(await nodesOf("shop_app")).toEqual(["two"]);
    expect(await callFromTask("shop_app", await hosts.addressOf("web.1"))).toMatch(
      containerHostname,
    );
    expect(await docker("run", "--rm", "--network", "lan", image, "ip", "link")).toContain("wire0");
  });

  test("a global-scope plugin is refused", async () => {
    const flags = ["--driver", "wide", "--config-from", "here"];
    await ctl("network", "create", ...flags, "early");
    await create("far", "-d", "--network", "early", image);
    await startLegacy("one", "wide", "global");
    await untilWhy("far", /1 with unsupported global-scope network driver wide/);
    await expect(ctl("network", "create", ...flags, "late")).rejects.toThrow(
      "wide has global scope on one",
    );
  });

  test("traffic crosses hosts once the other node has the plugin", async () => {
    await startLegacy("one", "wire");
    await create("peer", "--network", "lan", ...on("one"), image);
    expect(await callFromTask("peer", await hosts.addressOf("web.1"))).toMatch(containerHostname);
  });
}

function managedSuite(): void {
  test("a managed plugin works through the Docker API, with and without its tag", async () => {
    await installManaged("two", "example/cable");
    const settings = ["--subnet=198.51.100.0/24", "--ipam-driver=example/cable:latest"];
    await configure("two", "managed", ...settings);
    const list = () => hosts.engine("two").docker("network", "ls", "-q", "-f", "name=cable");
    for (const [index, driver] of ["example/cable", "example/cable:latest"].entries()) {
      const name = `cable${index}`;
      await docker(
        "network",
        "create",
        "--scope=swarm",
        "-d",
        driver,
        "--config-from=managed",
        name,
      );
      await create(name, "--network", name, image);
      expect(await nodesOf(name)).toEqual(["two"]);
      expect(await hosts.exec(name, "ip", "address", "show", "wire0")).toContain("198.51.100.24");
      await ctl("service", "rm", name);
      await hosts.until("the node to remove the network", list, /^\s*$/);
    }
  });
}

function docker(...words: readonly string[]): Promise<string> {
  return hosts.runOn("one", "docker", "--host", apiSocket, ...words);
}

function configure(host: string, ...words: readonly string[]): Promise<string> {
  return hosts
    .engine(host)
    .docker("network", "create", "--config-only", "--opt=uplink=eth0", ...words);
}

function untilWhy(service: string, wanted: RegExp): Promise<string> {
  return hosts.local.untilOutput(["task", "why", `${service}.1`], wanted);
}

/** Includes the nodes of failed tasks. */
async function nodesOf(service: string): Promise<readonly string[]> {
  return (await ctl("service", "ps", "--format", "{{.Node}}", service)).trim().split("\n");
}

async function startLegacy(host: string, name: string, scope = "local"): Promise<void> {
  const { launcher, path } = hosts.engine(host);
  const command = [process.execPath, program, join(path, "run/plugins", `${name}.sock`), scope];
  const plugin = spawn("setpriv", ["--pdeathsig", "KILL", ...launcher, ...command]);
  plugins.push(plugin);
  await once(plugin.stdout, "data");
}

/** The plugin's root file system is empty, apart from read-only mounts of this machine's programs. */
async function installManaged(host: string, name: string): Promise<void> {
  const engine = hosts.engine(host);
  const directory = join(engine.path, "plugin");
  const sources = ["/bin", "/lib", "/lib64", "/usr", process.execPath, program].filter(existsSync);
  const config = {
    entrypoint: [process.execPath, program, "/run/docker/plugins/plugin.sock", "local"],
    interface: {
      socket: "plugin.sock",
      types: ["docker.networkdriver/1.0", "docker.ipamdriver/1.0"],
    },
    network: { type: "host" },
    linux: { capabilities: ["CAP_NET_ADMIN"] },
    mounts: sources.map((source) => ({
      source,
      destination: source,
      type: "bind",
      options: ["rbind", "ro"],
    })),
  };
  mkdirSync(join(directory, "rootfs/tmp"), { recursive: true });
  writeFileSync(join(directory, "config.json"), JSON.stringify(config));
  await engine.docker("plugin", "create", name, directory);
  await engine.docker("plugin", "enable", name);
}
