// Selects the manager that this node connects to: the local one if there is one, otherwise a known remote one. An
// unresponsive manager is not tried twice in a row.
import type { Prng } from "../../core/lib/prng.ts";
import type { ClusterMember } from "../../core/model/cluster-member.ts";
import type { RenewalTarget } from "../identity/join/renew.ts";
import type { SecurityConfig } from "../identity/security-config.ts";
import type { Remotes } from "./remotes.ts";

/** Maximum number of remote managers to try for one certificate request. */
const triesMax = 5;

export interface ManagerRouteOptions {
  readonly security: SecurityConfig;
  readonly remotes: Remotes;
  readonly prng: Prng;
  /** The control socket, while the local manager is serving. */
  readonly ownSocket: () => string | undefined;
  /** The managers as the local one sees them, while it is serving. */
  readonly members: () => readonly ClusterMember[] | undefined;
}

export class ManagerRoute {
  readonly #options: ManagerRouteOptions;
  #current: RenewalTarget | undefined;
  #isReached = false;
  #isOwnSkipped = false;

  constructor(options: ManagerRouteOptions) {
    this.#options = options;
  }

  /** The manager of the current session or connection attempt. */
  get current(): RenewalTarget | undefined {
    return this.#current;
  }

  /** The address of the remote manager of the current session, if any. */
  get reachedAddress(): string | undefined {
    const target = this.#isReached ? this.#current : undefined;
    return target?.kind === "remote" ? target.address : undefined;
  }

  /** Selects the manager for the agent's next session; undefined if no manager is known. */
  next(): RenewalTarget | undefined {
    const own = this.#own();
    const isOwnFirst = own !== undefined && !this.#isOwnSkipped;
    // A session that is replaced without having failed stays with its manager, because another one may be down.
    const proven = this.reachedAddress === undefined ? undefined : this.#current;
    this.#current = isOwnFirst ? own : (proven ?? this.remote() ?? own);
    this.#isReached = false;
    return this.#current;
  }

  /** Records that the session is established. */
  reached(): void {
    this.#isReached = true;
    this.#isOwnSkipped = false;
    this.#options.remotes.markReached();
  }

  /** Records that the session ended because the leader was lost. The next session uses the same manager. */
  leaderLost(): void {
    this.#isReached = false;
  }

  /** Records that the session or connection attempt failed. */
  lost(): void {
    const target = this.#current;
    this.#current = undefined;
    if (target === undefined) return;
    if (target.kind === "remote") this.#options.remotes.markFailed(target.address);
    // A local manager without a leader may be cut off. Waiting for it again would outlast the heartbeat deadline.
    const leader = this.#options.members()?.find(({ isLeader }) => isLeader);
    const isOwnUsable = this.#isReached && leader?.reachability === "REACHABLE";
    this.#isOwnSkipped = target.kind === "local" && !isOwnUsable;
  }

  /** Whether a session is established. */
  get isReached(): boolean {
    return this.#isReached && this.#current !== undefined;
  }

  /** The managers to request a certificate from, in order. */
  renewalTargets(): readonly RenewalTarget[] {
    const own = this.#own();
    const remotes = this.remotes().map((address) => ({ kind: "remote", address }) as const);
    return [...(own === undefined ? [] : [own]), ...remotes.slice(0, triesMax)];
  }

  /** The preferred remote manager. */
  remote(): (RenewalTarget & { readonly kind: "remote" }) | undefined {
    const [address] = this.remotes();
    return address === undefined ? undefined : { kind: "remote", address };
  }

  /** The addresses of all known remote managers, in order of preference. */
  remotes(): readonly string[] {
    const { members, prng, remotes, security } = this.#options;
    const unreached = members()?.filter(({ reachability }) => reachability === "UNREACHABLE");
    return remotes.inOrder(prng, {
      except: security.identity.nodeId,
      doubted: unreached?.map(({ addr }) => addr) ?? [],
    });
  }

  #own(): RenewalTarget | undefined {
    const socketPath = this.#options.ownSocket();
    return socketPath === undefined ? undefined : { kind: "local", socketPath };
  }
}
