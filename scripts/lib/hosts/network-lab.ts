// Simulates machines as network namespaces, connected by a bridge in a separate namespace so that the real network is
// untouched. Partitions are nftables rules on the receiving side, so a one-way partition is a rule on one machine.

import { execFileSync } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { describeError, run, runOrThrow } from "../base/run.ts";
import { skip } from "../base/skip.ts";
import { findMissingPackages } from "../debian/test-programs.ts";
import type { NodePlace } from "../swarm/local-node.ts";
import { NatRouter } from "./nat-router.ts";

/** The remote API port of every node. Each node has its own IP address. */
const port = 4242;
const namespacesDir = "/run/netns";
/** TEST-NET-1, which is reserved for documentation. */
export const subnet = "192.0.2";
const firstRouterNumber = 200;
/** netem options for traffic between machines, such as `delay 20ms loss 1%`. Many kernels lack netem. */
const { SWARMKIT_TEST_NETEM: netem = "" } = process.env;

interface Machine {
  readonly name: string;
  readonly number: number;
  readonly namespace: string;
  readonly address: string;
  readonly router?: NatRouter | undefined;
}

/** A one-way partition: packets from one machine to another are dropped. */
export interface Cut {
  readonly from: string;
  readonly to: string;
}

/** Returns the reason why a NetworkLab cannot be created here, or undefined if it can. */
export function whyNoNetworkLab(): string | undefined {
  if (process.getuid?.() !== 0) return "network namespaces need root";
  const missing = findMissingPackages(["ip", "nft"]);
  if (missing.length > 0) return `missing Debian packages: ${missing.join(" ")}`;
  const name = `sk${process.pid}-probe`;
  try {
    execFileSync("ip", ["netns", "add", name], { stdio: "pipe" });
    try {
      const words = [`--net=${namespacesDir}/${name}`, "nft", "-f", "-"];
      execFileSync("nsenter", words, { stdio: "pipe", input: rulesOf([`${subnet}.1`]) });
    } finally {
      execFileSync("ip", ["netns", "delete", name], { stdio: "pipe" });
    }
    return undefined;
  } catch (error) {
    return `ip, nsenter and nft cannot be used (${describeError(error).split("\n")[0]})`;
  }
}

/**
 * Whether a NetworkLab can be created. Reports `what` as skipped if not. Throws instead when running as root in CI,
 * where skipped tests would go unnoticed.
 */
export function hasNetworkLabFor(what: string): boolean {
  const why = whyNoNetworkLab();
  if (why === undefined) return true;
  if (process.env["CI"] === "true" && process.getuid?.() === 0) {
    throw new Error(`CI has to test ${what}, but ${why}`);
  }
  return skip(what, why);
}

export class NetworkLab {
  readonly #prefix: string;
  readonly #machines = new Map<string, Machine>();
  readonly #routers = new Map<string, NatRouter>();

  private constructor(prefix: string) {
    this.#prefix = prefix;
  }

  /** `tag` distinguishes the labs of one process and has at most three letters. */
  static async create(tag: string): Promise<NetworkLab> {
    await removeLeftNamespaces();
    const lab = new NetworkLab(`sk${process.pid}${tag}`);
    const wire = lab.#wire;
    await ip(`netns add ${wire}`);
    await ip(`-n ${wire} link add br0 type bridge`);
    await ip(`-n ${wire} link set br0 up`);
    return lab;
  }

  /** Adds a machine and returns the address and launcher for a node on it. */
  async add(name: string, router?: NatRouter): Promise<NodePlace> {
    const number = this.#machines.size + 1;
    const namespace = `${this.#prefix}-${number}`;
    const machine: Machine = {
      name,
      number,
      namespace,
      router,
      address: `${router?.lan ?? subnet}.${number}`,
    };
    this.#machines.set(name, machine);
    await this.#connect(machine);
    const launcher = ["nsenter", `--net=${namespacesDir}/${namespace}`, "--"];
    return { address: `${machine.address}:${port}`, launcher };
  }

  /** Returns the router with this name, which is created on first use. */
  async router(name: string): Promise<NatRouter> {
    const known = this.#routers.get(name);
    if (known !== undefined) return known;
    const number = firstRouterNumber + this.#routers.size;
    const router = new NatRouter(`${this.#prefix}-${number}`, `${subnet}.${number}`);
    this.#routers.set(name, router);
    await this.#connect({ name, number, namespace: router.namespace, address: router.address });
    await router.start();
    return router;
  }

  /** Disconnects a machine from the network, so that its interface loses the carrier. The result reconnects it. */
  async unplug(name: string): Promise<() => Promise<void>> {
    const { number, router } = this.#find(name);
    const port = `-n ${router?.namespace ?? this.#wire} link set p${number}`;
    await ip(`${port} down`);
    return async () => void (await ip(`${port} up`));
  }

  /** Limits the traffic to a machine. `rate` is in the syntax of tc, such as "40mbit". */
  async limitDownlink(name: string, rate: string): Promise<void> {
    const { number, router } = this.#find(name);
    const port = `-n ${router?.namespace ?? this.#wire} qdisc replace dev p${number}`;
    await runOrThrow("tc", `${port} root tbf rate ${rate} burst 128kb latency 20ms`.split(" "));
  }

  /**
   * Makes each link work like a network card without tunnel offload: packets cross it cut to the MTU, and the receiver merges
   * them with GRO. Otherwise, a veth pair passes 64 KiB at once. Requires `ethtool`.
   */
  async segmentLinks(): Promise<void> {
    const noTunnels = "tx-udp_tnl-segmentation off tx-udp_tnl-csum-segmentation off";
    for (const { namespace, number, router } of this.#machines.values()) {
      await ip(`netns exec ${namespace} ethtool --features eth0 ${noTunnels} gro on`);
      // A veth interface applies GRO only if its peer has no TSO.
      const wire = router?.namespace ?? this.#wire;
      await ip(`netns exec ${wire} ethtool --features p${number} ${noTunnels} tso off`);
    }
  }

  /** Recreates a machine's network namespace, discarding its configuration as a reboot would. */
  async renew(name: string): Promise<void> {
    const machine = this.#find(name);
    // Delete the veth pair explicitly, because the kernel removes it asynchronously after the namespace.
    await ip(`-n ${machine.router?.namespace ?? this.#wire} link delete p${machine.number}`);
    await ip(`netns delete ${machine.namespace}`);
    await this.#connect(machine);
  }

  /** Replaces the current partitions with `cuts`. */
  async cut(cuts: readonly Cut[]): Promise<void> {
    const machines = [...this.#machines.values()];
    await Promise.all(
      machines.map(async ({ name, namespace }) => {
        const sources = cuts.filter(({ to }) => to === name).map(({ from }) => from);
        const addresses = sources.map((from) => this.#machines.get(from)?.address ?? "");
        const words = [`--net=${namespacesDir}/${namespace}`, "nft", "-f", "-"];
        await runOrThrow("nsenter", words, { input: rulesOf(addresses) });
      }),
    );
  }

  async heal(): Promise<void> {
    await this.cut([]);
  }

  /** Removes all machines. Their processes must have exited. */
  async destroy(): Promise<void> {
    const namespaces = [...this.#machines.values(), ...this.#routers.values()].map(
      ({ namespace }) => namespace,
    );
    for (const namespace of [...namespaces, this.#wire]) await ip(`netns delete ${namespace}`);
    this.#machines.clear();
    this.#routers.clear();
  }

  async #connect({ number, namespace, address, router }: Machine): Promise<void> {
    const wire = router?.namespace ?? this.#wire;
    // Use a stable MAC address, because other machines keep it in their ARP caches.
    const card = `02:00:00:00:00:${number.toString(16).padStart(2, "0")}`;
    const peer = `peer name eth0 address ${card} netns ${namespace}`;
    await ip(`netns add ${namespace}`);
    await ip(`-n ${wire} link add p${number} type veth ${peer}`);
    await ip(`-n ${wire} link set p${number} master br0 up`);
    if (netem !== "")
      await runOrThrow("tc", `-n ${wire} qdisc add dev p${number} root netem ${netem}`.split(" "));
    await ip(`-n ${namespace} addr add ${address}/24 dev eth0`);
    await ip(`-n ${namespace} link set eth0 up`);
    await ip(`-n ${namespace} link set lo up`);
    if (router) await ip(`-n ${namespace} route add default via ${router.lan}.254`);
  }

  #find(name: string): Machine {
    const machine = this.#machines.get(name);
    if (machine === undefined) throw new Error(`there is no machine ${name}`);
    return machine;
  }

  get #wire(): string {
    return `${this.#prefix}-w`;
  }
}

/** Removes namespaces left by killed tests. A concurrent test may be removing the same ones. */
async function removeLeftNamespaces(): Promise<void> {
  if (!existsSync(namespacesDir)) return;
  for (const name of readdirSync(namespacesDir)) {
    const [, owner] = /^sk(\d+)(?:[a-z]+-(?:w|\d+)|-probe)$/.exec(name) ?? [];
    if (owner === undefined || existsSync(`/proc/${owner}`)) continue;
    await run("ip", ["netns", "delete", name]);
  }
}

/** Returns the cuts that separate `some` from `others` in both directions. */
export function between(some: readonly string[], others: readonly string[]): readonly Cut[] {
  return some.flatMap((left) =>
    others.flatMap((right) => [
      { from: left, to: right },
      { from: right, to: left },
    ]),
  );
}

/** Returns an nftables transaction that replaces the previous rules. */
function rulesOf(dropped: readonly string[]): string {
  const rule = dropped.length === 0 ? "" : `    ip saddr { ${dropped.join(", ")} } drop\n`;
  return `table inet cut
delete table inet cut
table inet cut {
  chain arriving {
    type filter hook input priority 0; policy accept;
${rule}  }
}
`;
}

async function ip(words: string): Promise<void> {
  await runOrThrow("ip", words.split(" "));
}
