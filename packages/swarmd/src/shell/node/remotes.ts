// The managers that this node knows, kept in `state.json` as SwarmKit keeps them.
import type { Peer, WeightedPeer } from "@swarmkit/proto/types";
import type { Prng } from "../../core/lib/prng.ts";
import { isUnspecifiedHost, parseHostPort } from "../base/address.ts";
import { atomicWrite, readFileIfAny } from "../base/atomic-file.ts";
import { SwarmdError } from "../base/errors.ts";

const stateFileMode = 0o600;
/** Managers remembered; SwarmKit's own advice is seven at most. */
const peersMax = 100;
/** Of a manager of which none was told; SwarmKit's. */
const weightDefault = 10;

interface StoredPeer {
  readonly node_id: string;
  readonly addr: string;
}

export class Remotes {
  readonly #path: string;
  /** Addresses by manager; those that were given to join with stand for themselves. */
  #addresses: ReadonlyMap<string, string>;
  /** Addresses that were tried in vain since one was reached, the last of them last. */
  readonly #failed = new Set<string>();
  /** By address, as the leader has last told. */
  #weights: ReadonlyMap<string, number> = new Map();

  private constructor(path: string, addresses: ReadonlyMap<string, string>) {
    this.#path = path;
    this.#addresses = addresses;
  }

  /** Reads the file; addresses to join by come instead of it, as in SwarmKit. */
  static async open(path: string, joinAddresses: readonly string[] = []): Promise<Remotes> {
    if (joinAddresses.length > 0) {
      return new Remotes(path, new Map(joinAddresses.map((address) => [address, address])));
    }
    const bytes = await readFileIfAny(path);
    const stored = bytes === undefined ? [] : parse(Buffer.from(bytes).toString("utf8"), path);
    return new Remotes(path, new Map(stored.map(({ node_id, addr }) => [node_id, addr])));
  }

  /**
   * The managers other than the node `except`, in the order in which to try them: drawn by their weights, those that
   * were tried in vain lately after the others, and the last of them last.
   */
  inOrder(prng: Prng, options: { readonly except?: string } = {}): readonly string[] {
    const known = [...this.#addresses]
      .filter(([nodeId]) => nodeId !== options.except)
      .map(([, address]) => address);
    const untried = known.filter((address) => !this.#failed.has(address));
    const failed = [...this.#failed].filter((address) => known.includes(address));
    return [...this.#draw(untried, prng), ...failed];
  }

  /** The first of them; undefined when none is known. */
  pick(prng: Prng, options: { readonly except?: string } = {}): string | undefined {
    return this.inOrder(prng, options)[0];
  }

  /** The others come first next time. */
  markFailed(address: string): void {
    this.#failed.delete(address);
    this.#failed.add(address);
  }

  markReached(): void {
    this.#failed.clear();
  }

  /** The leader gives more weight to managers that have fewer agents. */
  weigh(managers: readonly WeightedPeer[]): void {
    this.#weights = new Map(managers.map(({ peer, weight }) => [peer?.addr ?? "", weight]));
  }

  /**
   * Takes over the list that a manager sent. Addresses that nobody can dial are left out: a manager
   * that was not told its own address says 0.0.0.0, and the one that we reached it by is better.
   */
  async observe(peers: readonly Peer[]): Promise<void> {
    const dialable = peers.filter(({ addr }) => isDialable(addr));
    if (dialable.length === 0) return;
    const next = new Map(dialable.slice(0, peersMax).map(({ nodeId, addr }) => [nodeId, addr]));
    if (isSame(this.#addresses, next)) return;
    this.#addresses = next;
    const stored = [...next].sort(([left], [right]) => (left < right ? -1 : 1));
    const json = JSON.stringify(stored.map(([node_id, addr]) => ({ node_id, addr })));
    await atomicWrite(this.#path, json, stateFileMode);
  }

  /** Each comes first as often as its weight says (Efraimidis and Spirakis, 2006). */
  #draw(addresses: readonly string[], prng: Prng): readonly string[] {
    const weightOf = (address: string): number =>
      Math.max(this.#weights.get(address) ?? weightDefault, 1);
    return addresses
      .map((address) => ({ address, key: prng() ** (1 / weightOf(address)) }))
      .sort((left, right) => right.key - left.key)
      .map(({ address }) => address);
  }
}

/** One address that makes no sense must not cost us those of the other managers. */
function isDialable(address: string): boolean {
  const parsed = parseHostPort(address);
  return parsed !== undefined && !isUnspecifiedHost(parsed.host);
}

function parse(text: string, path: string): readonly StoredPeer[] {
  try {
    const peers: unknown = JSON.parse(text);
    if (!Array.isArray(peers)) throw new Error("not a list");
    return peers as readonly StoredPeer[];
  } catch (error) {
    const remedy = "remove the file and start swarmd with --join-addr, a manager's host:port";
    throw new SwarmdError("identity-invalid", `cannot use ${path}: it is no JSON list; ${remedy}`, {
      cause: error,
    });
  }
}

function isSame(left: ReadonlyMap<string, string>, right: ReadonlyMap<string, string>): boolean {
  return left.size === right.size && [...left].every(([id, address]) => right.get(id) === address);
}
