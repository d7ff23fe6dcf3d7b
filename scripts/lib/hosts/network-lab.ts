// Machines of a test: a network namespace each, joined by a bridge in a namespace of its own, so that
// nothing of this machine's own network is touched. Cuts are nftables rules where packets arrive; a cut
// of one direction is a rule at one end.

import { execFileSync } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { describeError, run, runOrThrow } from "../base/run.ts";
import { skip } from "../base/skip.ts";
import { findMissingPackages } from "../debian/test-programs.ts";
import type { NodePlace } from "../swarm/local-node.ts";

/** Port of every node's remote API: they have an address each. */
const port = 4242;
const namespacesFolder = "/run/netns";
/** An address of documentation's: nobody's own. */
const subnet = "192.0.2";
/** What happens to packets between any two machines, in netem's words: `delay 20ms loss 1%`. Few kernels have it. */
const { SWARMKIT_TEST_NETEM: netem = "" } = process.env;

interface Machine {
  readonly name: string;
  readonly number: number;
  readonly namespace: string;
  readonly address: string;
}

/** Packets from one machine to another. */
export interface Cut {
  readonly from: string;
  readonly to: string;
}

/** Why there can be no such machines here; undefined when there can. */
export function whyNoNetworkLab(): string | undefined {
  if (process.getuid?.() !== 0) return "network namespaces need root";
  const missing = findMissingPackages(["ip", "nft"]);
  if (missing.length > 0) return `missing Debian packages: ${missing.join(" ")}`;
  const name = `sk${process.pid}-probe`;
  try {
    execFileSync("ip", ["netns", "add", name], { stdio: "pipe" });
    try {
      const words = [`--net=${namespacesFolder}/${name}`, "nft", "-f", "-"];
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
 * Whether there can be such machines; says aloud what is skipped without them. To root in CI they are a
 * must, as an engine is: then it throws, as nobody reads what a green run has skipped.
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

  private constructor(prefix: string) {
    this.#prefix = prefix;
  }

  /** `tag` tells the labs of one process apart: at most three letters. */
  static async create(tag: string): Promise<NetworkLab> {
    await removeLeftNamespaces();
    const lab = new NetworkLab(`sk${process.pid}${tag}`);
    const wire = lab.#wire;
    await ip(`netns add ${wire}`);
    await ip(`-n ${wire} link add br0 type bridge`);
    await ip(`-n ${wire} link set br0 up`);
    return lab;
  }

  /** Adds a machine; where a node lives that runs on it. */
  async add(name: string): Promise<NodePlace> {
    const number = this.#machines.size + 1;
    const namespace = `${this.#prefix}-${number}`;
    const machine: Machine = { name, number, namespace, address: `${subnet}.${number}` };
    this.#machines.set(name, machine);
    await this.#connect(machine);
    const launcher = ["nsenter", `--net=${namespacesFolder}/${namespace}`, "--"];
    return { address: `${machine.address}:${port}`, launcher };
  }

  /** Nothing of a machine answers any more, as after a power cut. */
  async unplug(name: string): Promise<void> {
    await ip(`-n ${this.#wire} link set p${this.#find(name).number} down`);
  }

  /** The network of a machine that starts again: nothing that was set up there is left. */
  async renew(name: string): Promise<void> {
    const machine = this.#find(name);
    // By itself it would go some time after its namespace.
    await ip(`-n ${this.#wire} link delete p${machine.number}`);
    await ip(`netns delete ${machine.namespace}`);
    await this.#connect(machine);
  }

  /** From now on these packets are dropped, and all others go through. */
  async cut(cuts: readonly Cut[]): Promise<void> {
    const machines = [...this.#machines.values()];
    await Promise.all(
      machines.map(async ({ name, namespace }) => {
        const sources = cuts.filter(({ to }) => to === name).map(({ from }) => from);
        const addresses = sources.map((from) => this.#machines.get(from)?.address ?? "");
        const words = [`--net=${namespacesFolder}/${namespace}`, "nft", "-f", "-"];
        await runOrThrow("nsenter", words, { input: rulesOf(addresses) });
      }),
    );
  }

  async heal(): Promise<void> {
    await this.cut([]);
  }

  /** Removes all machines; what runs in them must have ended. */
  async destroy(): Promise<void> {
    const namespaces = [...this.#machines.values()].map(({ namespace }) => namespace);
    for (const namespace of [...namespaces, this.#wire]) await ip(`netns delete ${namespace}`);
    this.#machines.clear();
  }

  async #connect({ number, namespace, address }: Machine): Promise<void> {
    const wire = this.#wire;
    // The same each time: others remember it, as they do a card's.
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

/** Of tests that were killed. Another test that starts now may remove the same ones. */
async function removeLeftNamespaces(): Promise<void> {
  if (!existsSync(namespacesFolder)) return;
  for (const name of readdirSync(namespacesFolder)) {
    const [, owner] = /^sk(\d+)(?:[a-z]+-(?:w|\d+)|-probe)$/.exec(name) ?? [];
    if (owner === undefined || existsSync(`/proc/${owner}`)) continue;
    await run("ip", ["netns", "delete", name]);
  }
}

/** Both directions between each of `some` and each of `others`. */
export function between(some: readonly string[], others: readonly string[]): readonly Cut[] {
  return some.flatMap((left) =>
    others.flatMap((right) => [
      { from: left, to: right },
      { from: right, to: left },
    ]),
  );
}

/** One transaction that replaces all rules there were. */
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
