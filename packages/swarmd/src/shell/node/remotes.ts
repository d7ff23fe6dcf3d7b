// The managers known to this node, stored in `state.json` in SwarmKit's format.

import { isDeepStrictEqual } from "node:util";
import type { Peer, WeightedPeer } from "@swarmkit/proto/types";
import type { Prng } from "../../core/lib/prng.ts";
import { atomicWrite, readFileIfAny } from "../base/atomic-file.ts";
import { SwarmdError } from "../base/errors.ts";
import { isUnspecifiedHost, parseHostPort } from "../base/net/address.ts";

const stateFileMode = 0o600;
/** Maximum number of managers to remember. SwarmKit recommends at most seven. */
const peersMax = 100;
/** SwarmKit's default weight, used until the leader reports one. */
const weightDefault = 10;

interface StoredPeer {
  readonly node_id: string;
  readonly addr: string;
}

export class Remotes {
  readonly #path: string;
  /** Addresses by node ID. Join addresses are their own key. */
  #addresses: ReadonlyMap<string, string>;
  /** Addresses that have failed since the last successful connection, oldest failure first. */
  readonly #failed = new Set<string>();
  /** The weights last reported by the leader, by address. */
  #weights: ReadonlyMap<string, number> = new Map();

  /** Whether the last write failed, for example on a full disk. */
  #isUnsaved = false;

  private constructor(path: string, addresses: ReadonlyMap<string, string>) {
    this.#path = path;
    this.#addresses = addresses;
  }

  /** Reads the file, unless join addresses are given, which replace it as in SwarmKit. */
  static async open(path: string, joinAddresses: readonly string[] = []): Promise<Remotes> {
    if (joinAddresses.length > 0) {
      return new Remotes(path, new Map(joinAddresses.map((address) => [address, address])));
    }
    const bytes = await readFileIfAny(path);
    const stored = bytes === undefined ? [] : parse(Buffer.from(bytes).toString("utf8"), path);
    return new Remotes(path, new Map(stored.map(({ node_id, addr }) => [node_id, addr])));
  }

  /** Adds the stored managers behind the join addresses, whose managers may have been replaced since the node joined. */
  async addStored(): Promise<void> {
    // Join addresses are the remedy for a corrupt file.
    const stored = await Remotes.open(this.#path).catch(() => undefined);
    if (stored === undefined) return;
    const others = [...stored.#addresses].filter(([, address]) => !this.#addresses.has(address));
    this.#addresses = new Map([...this.#addresses, ...others]);
    for (const [, address] of others) this.markFailed(address);
  }

  /**
   * Returns all managers other than `except` in the order to try them: a weighted random order, followed by the `doubted`
   * addresses, and then by those that failed recently, oldest failure first.
   */
  inOrder(
    prng: Prng,
    options: { readonly except?: string; readonly doubted?: readonly string[] } = {},
  ): readonly string[] {
    const known = [...this.#addresses]
      .filter(([nodeId]) => nodeId !== options.except)
      .map(([, address]) => address);
    const untried = known.filter((address) => !this.#failed.has(address));
    const failed = [...this.#failed].filter((address) => known.includes(address));
    const rank = (address: string): number => (options.doubted?.includes(address) ? 1 : 0);
    const drawn = this.#draw(untried, prng).toSorted((left, right) => rank(left) - rank(right));
    return [...drawn, ...failed];
  }

  /** Returns the first manager to try, or undefined if none is known. */
  pick(prng: Prng, options: { readonly except?: string } = {}): string | undefined {
    return this.inOrder(prng, options)[0];
  }

  /** Moves the address to the end of the order. */
  markFailed(address: string): void {
    this.#failed.delete(address);
    this.#failed.add(address);
  }

  markReached(): void {
    this.#failed.clear();
  }

  /** The leader gives a higher weight to managers with fewer agents. */
  weigh(managers: readonly WeightedPeer[]): void {
    this.#weights = new Map(managers.map(({ peer, weight }) => [peer?.addr ?? "", weight]));
  }

  /**
   * Adopts the list sent by a manager, skipping unusable addresses. A manager without an advertised address reports
   * 0.0.0.0, and the address that was used to reach it is better.
   */
  async observe(peers: readonly Peer[]): Promise<void> {
    const dialable = peers.filter(({ addr }) => isDialable(addr));
    if (dialable.length === 0) return;
    const next = new Map(dialable.slice(0, peersMax).map(({ nodeId, addr }) => [nodeId, addr]));
    if (isDeepStrictEqual(this.#addresses, next) && !this.#isUnsaved) return;
    this.#isUnsaved = false;
    this.#addresses = next;
    const stored = [...next].sort(([left], [right]) => (left < right ? -1 : 1));
    const json = JSON.stringify(stored.map(([node_id, addr]) => ({ node_id, addr })));
    await atomicWrite(this.#path, json, stateFileMode).catch((error: unknown) => {
      this.#isUnsaved = true;
      throw error;
    });
  }

  /** Weighted random sampling without replacement (Efraimidis and Spirakis, 2006). */
  #draw(addresses: readonly string[], prng: Prng): readonly string[] {
    const weightOf = (address: string): number =>
      Math.max(this.#weights.get(address) ?? weightDefault, 1);
    return addresses
      .map((address) => ({ address, key: prng() ** (1 / weightOf(address)) }))
      .sort((left, right) => right.key - left.key)
      .map(({ address }) => address);
  }
}

/** One invalid address must not invalidate the addresses of the other managers. */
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
    const remedy = "remove the file and start swarmd with --join-addr set to a manager's host:port";
    throw new SwarmdError(
      "identity-invalid",
      `cannot use ${path}: it is not a JSON array; ${remedy}`,
      {
        cause: error,
      },
    );
  }
}
