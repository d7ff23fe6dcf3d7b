// A chaos test for overlay networks on two hosts with real kernel networking. Services, ports and replica counts change
// at random while swarmd and entire hosts are killed. Once the faults stop, each host's kernel state must converge to
// what core/network computes from the managers' endpoints. No address may ever have two owners.
import { getCodec, services } from "../../../packages/proto/src/index.ts";
import { bare } from "../../../packages/swarmd/src/core/network/addresses.ts";
import { EndpointMap } from "../../../packages/swarmd/src/core/network/endpoint-map.ts";
import { toKnownNeighbors } from "../../../packages/swarmd/src/core/network/kernel-network.ts";
import type { NetworkPlan } from "../../../packages/swarmd/src/core/network/network-plan.ts";
import { RpcClient } from "../../../packages/swarmd/src/shell/grpc/client/client.ts";
import { planNetworks } from "../../../packages/swarmd/src/testing/endpoint-world.ts";
import { seededRandom } from "../../../scripts/lib/base/random.ts";
import { describeError, waitUntil } from "../../../scripts/lib/base/run.ts";
import { ContainerHosts } from "../../../scripts/lib/hosts/container-hosts.ts";

const image = "swarmkit-test:latest";
const hostNames = ["one", "two"] as const;
const networkNames = ["red", "blue"] as const;
const servicesMax = 4;
const replicasMax = 4;
/** Allows for two periodic reconciliations, plus delays on a busy machine. */
const settleTimeoutMs = 120_000;

export interface NetworkChaosPlan {
  readonly seed: number;
  /** How long to continue after every event has occurred once. */
  readonly durationMs: number;
}

type Event = readonly [name: string, act: () => Promise<unknown>];

export class NetworkChaos {
  readonly #hosts: ContainerHosts;
  readonly #random: () => number;
  readonly #counts: Record<string, number> = {};
  readonly #services = new Set<string>();
  #created = 0;

  private constructor(hosts: ContainerHosts, seed: number) {
    this.#hosts = hosts;
    this.#random = seededRandom(seed);
  }

  /** Returns the count of each event. Errors include the counts and the seed. */
  static async run({ durationMs, seed }: NetworkChaosPlan): Promise<Record<string, number>> {
    const hosts = await ContainerHosts.start("c", hostNames);
    const chaos = new NetworkChaos(hosts, seed);
    try {
      await chaos.#run(durationMs);
      return chaos.#counts;
    } catch (error) {
      const story = `seed ${seed}, ${JSON.stringify(chaos.#counts)}`;
      throw new Error(`${describeError(error)}\n${story}`, { cause: error });
    } finally {
      await hosts.destroy();
    }
  }

  async #run(durationMs: number): Promise<void> {
    for (const name of networkNames) await this.#ctl("network", "create", name);
    // A global service attaches every host to every network, so each host learns about all endpoints.
    const all = networkNames.flatMap((name) => ["--network", name]);
    const flags = ["--name", "everywhere", "--mode", "global", "--publish", "8000:80", ...all];
    await this.#ctl("service", "create", ...flags, image);
    const events = this.#events();
    for (const event of events) await this.#happen(event);
    const end = performance.now() + durationMs;
    while (performance.now() < end) await this.#happen(this.#pick(events));
    await this.#settle("each kernel to have what it shall have", () => this.#findFaults());
    for (const name of [...this.#services, "everywhere"]) await this.#ctl("service", "rm", name);
    for (const name of networkNames) await this.#ctl("network", "rm", name);
    await this.#settle("nothing to be left over", () => this.#findLeftovers());
  }

  #events(): readonly Event[] {
    return [
      ["create", () => this.#create()],
      ["create", () => this.#create()],
      ["scale", () => this.#scale()],
      ["kill a container", () => this.#killContainer()],
      ["kill swarmd", () => this.#killNode()],
      ["create", () => this.#create()],
      ["remove", () => this.#remove()],
      ["cut the power", () => this.#hosts.restart("two")],
      ["scale", () => this.#scale()],
    ];
  }

  async #happen([name, act]: Event): Promise<void> {
    this.#counts[name] = (this.#counts[name] ?? 0) + 1;
    await act();
    const owners = findSharedAddresses(await this.#readMap());
    if (owners.length > 0) throw new Error(`addresses with two owners: ${owners.join(", ")}`);
  }

  async #create(): Promise<void> {
    if (this.#services.size >= servicesMax) return;
    this.#created += 1;
    const name = `s${this.#created}`;
    const port = this.#random() < 0.5 ? ["--publish", `${8000 + this.#created}:80`] : [];
    const replicas = String(Math.floor(this.#random() * (replicasMax + 1)));
    const flags = ["--name", name, "--replicas", replicas, "--network", this.#pick(networkNames)];
    await this.#ctl("service", "create", "--detach", ...flags, ...port, image);
    this.#services.add(name);
  }

  async #scale(): Promise<void> {
    if (this.#services.size === 0) return await this.#create();
    const replicas = Math.floor(this.#random() * (replicasMax + 1));
    const name = this.#pick([...this.#services]);
    await this.#ctl("service", "scale", "--detach", `${name}=${replicas}`);
  }

  async #remove(): Promise<void> {
    if (this.#services.size === 0) return await this.#create();
    const name = this.#pick([...this.#services]);
    await this.#ctl("service", "rm", name);
    this.#services.delete(name);
  }

  async #killContainer(): Promise<void> {
    const engine = this.#hosts.engine(this.#pick(hostNames));
    const ids = (await engine.docker("ps", "--quiet")).trim().split("\n");
    // The container may already have exited.
    await engine.docker("kill", this.#pick(ids)).catch(() => undefined);
  }

  async #killNode(): Promise<void> {
    const node = this.#pick(this.#hosts.local.nodes);
    await node.stop("SIGKILL");
    node.start();
    await this.#hosts.local.waitUntilServing();
  }

  /** Reads the endpoint map that a manager sends to the first host. */
  async #readMap(): Promise<EndpointMap> {
    const client = new RpcClient(`unix:${this.#hosts.local.manager.controlSocket}`, {
      kind: "local",
    });
    const map = new EndpointMap();
    const leaving = new AbortController();
    try {
      const request = getCodec("FollowEndpointsRequest").create({});
      const messages = client.stream(services.Endpoints.FollowEndpoints, request, leaving.signal);
      for await (const message of messages) if (map.take(message)) break;
    } finally {
      leaving.abort();
      client.close();
    }
    return map;
  }

  async #findFaults(): Promise<readonly string[]> {
    const map = await this.#readMap();
    const { nodes } = await this.#hosts.local.api.read();
    const faults: string[] = [];
    for (const { description, id } of nodes) {
      const host = description?.hostname ?? "";
      const plans = planNetworks(map, id);
      if (plans.length !== networkNames.length + 1) faults.push(`${host} has no place everywhere`);
      const namespaces = (await this.#hosts.listNamespaces(host)).split("\n").sort();
      compare(`${host}: namespaces`, namespaces, plans.map(({ namespace }) => namespace).sort());
      for (const plan of plans) faults.push(...(await this.#compareKernel(host, plan)));
      faults.push(...(await this.#findDevices(host)));
      function compare(what: string, actual: readonly string[], wanted: readonly string[]): void {
        if (actual.join() !== wanted.join()) faults.push(`${what}: ${actual}, not ${wanted}`);
      }
    }
    return faults;
  }

  async #compareKernel(host: string, plan: NetworkPlan): Promise<readonly string[]> {
    const { address, balancers, localAddresses, namespace, neighbors } = plan;
    const read = async (tool: string, ...words: readonly string[]) =>
      JSON.parse((await this.#hosts.runOn(host, tool, "-n", namespace, "-j", ...words)) || "[]");
    const known = toKnownNeighbors(
      await read("ip", "neigh", "show", "nud", "permanent"),
      await read("bridge", "fdb", "show"),
    );
    const [bridge] = await read("ip", "-4", "addr", "show", "dev", "br0");
    const addresses = bridge.addr_info.map(
      (each: { local: string; prefixlen: number }) => `${each.local}/${each.prefixlen}`,
    );
    const links: readonly { ifname: string; ifalias?: string }[] = await read("ip", "link");
    const ports = links.filter(({ ifname }) => /^v[0-9a-f]{8}$/.test(ifname));
    const inside = ["nsenter", `--net=/run/netns/${namespace}`, "nft", "list", "table"];
    const rules = await this.#hosts.runOn(host, ...inside, "ip", "swarmkit");
    const pairs = {
      neighbors: [[...known.values()].map(toText), neighbors.map(toText)],
      addresses: [addresses, [address, ...balancers.map((each) => `${each.address}/32`)]],
      ports: [ports.map(({ ifalias }) => ifalias), localAddresses.map(toMac)],
      rules: [readTargets(rules), balancers.map((each) => `${each.address}: ${each.targets}`)],
    };
    return Object.entries(pairs).flatMap(([what, [actual = [], wanted = []]]) => {
      const [left, right] = [[...actual].sort().join(" "), [...wanted].sort().join(" ")];
      return left === right ? [] : [`${host} ${plan.name} ${what}: ${left}, not ${right}`];
    });
  }

  /** Finds container interfaces that were left in the host's namespace. */
  async #findDevices(host: string): Promise<readonly string[]> {
    const links = await this.#hosts.runOn(host, "ip", "-brief", "link");
    return links.match(/^sk[0-9a-f]{8}/gm) ?? [];
  }

  async #findLeftovers(): Promise<readonly string[]> {
    const faults: string[] = [];
    for (const host of hostNames) {
      const namespaces = (await this.#hosts.listNamespaces(host)).split("\n");
      if (namespaces.length > 1) faults.push(`${host} has ${namespaces}`);
      const networks = ["network", "ls", "--quiet", "--filter", "driver=swarmkit"];
      const left = (await this.#hosts.engine(host).docker(...networks)).trim();
      if (left !== "") faults.push(`the engine of ${host} has ${left}`);
      faults.push(...(await this.#findDevices(host)));
    }
    return faults;
  }

  async #settle(what: string, find: () => Promise<readonly string[]>): Promise<void> {
    let last: readonly string[] = [];
    const check = async (): Promise<true | undefined> => {
      last = await find().catch((error: unknown) => [describeError(error)]);
      return last.length === 0 ? true : undefined;
    };
    await waitUntil(check, { what, timeoutMs: settleTimeoutMs }).catch((error) => {
      throw new Error(`${describeError(error)}:\n${last.join("\n")}`, { cause: error });
    });
  }

  #pick<T>(items: readonly T[]): T {
    const item = items[Math.floor(this.#random() * items.length)];
    if (item === undefined) throw new Error("there is nothing to choose from");
    return item;
  }

  #ctl(...words: readonly string[]): Promise<string> {
    return this.#hosts.local.mustCtl(...words);
  }
}

function findSharedAddresses({ endpoints, services: known }: EndpointMap): readonly string[] {
  const places = [
    ...[...endpoints.values()].map(({ address, networkId }) => `${networkId} ${bare(address)}`),
    ...[...known.values()].flatMap((service) =>
      service.places
        .filter(({ virtualAddress }) => virtualAddress !== "")
        .map(({ networkId, virtualAddress }) => `${networkId} ${bare(virtualAddress)}`),
    ),
  ];
  return places.filter((place, position) => places.indexOf(place) !== position);
}

function toText({ address, iface, host, mac }: NetworkPlan["neighbors"][number]): string {
  return `${address}/${mac}/${iface}/${host}`;
}

/** Returns the MAC address that the engine is given for a container with this IP address. */
function toMac(address: string): string {
  const octets = address.split(".").map((octet) => Number(octet).toString(16).padStart(2, "0"));
  return ["02", "42", ...octets].join(":");
}

/** Parses the backends of each service VIP from the nftables rules. */
function readTargets(rules: string): readonly string[] {
  const chains = [...rules.matchAll(/chain to-([\d.]+) \{(.*?)\n\t\}/gs)].map(
    ([, address, rule = ""]) =>
      `${address}: ${[...rule.matchAll(/\d+ : ([\d.]+)/g)].map(([, target]) => target)}`,
  );
  const deserted = /set deserted \{[^}]*elements = \{([^}]*)\}/.exec(rules)?.[1] ?? "";
  const addresses = deserted.split(",").map((address) => address.trim());
  return [...chains, ...addresses.filter(Boolean).map((address) => `${address}: `)];
}
