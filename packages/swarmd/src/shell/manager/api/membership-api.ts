// Adds managers to the Raft group and removes them, independent of the protocol.
import type {
  JoinRequest,
  JoinResponse,
  LeaveRequest,
  LeaveResponse,
  RaftMember,
} from "@swarmkit/proto/types";
import type { RaftId } from "@swarmkit/raft";
import type { Caller } from "../../../core/ca/authorize.ts";
import { type Outcome, type Refusal, refuse, succeed } from "../../../core/lib/outcome.ts";
import type { Prng } from "../../../core/lib/prng.ts";
import type { Logger } from "../../base/log.ts";
import {
  formatHostPort,
  hostOfPeer,
  isUnspecifiedHost,
  parseHostPort,
} from "../../base/net/address.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { Semaphore } from "../../base/semaphore.ts";
import type { Trust } from "../../grpc/client/client.ts";
import { checkRaftHealth } from "../membership/raft-join.ts";
import { describeMember, drawRaftId } from "../raft/raft-id.ts";

/** Timeout of the health check of a joining manager, in milliseconds. The same as in SwarmKit. */
const healthTimeoutMs = 5000;

/** Maximum number of queued membership changes. A swarm has only a few managers. */
const waitingChangesMax = 64;

/** The Raft state and operations needed for membership changes. */
export interface RaftMembershipControl {
  /** Whether this manager is the leader and may change the membership. */
  readonly isLeader: boolean;
  /** The members, including this manager if it is one. */
  members(): readonly RaftMember[];
  /** This member's Raft ID. */
  readonly raftId: RaftId;
  /** Whether the ID belongs to a removed member. */
  isRemoved(raftId: RaftId): boolean;
  /** Whether the node's desired role is manager. A demoted node keeps its manager certificate for a while. */
  mayJoin(nodeId: string): boolean;
  /** Whether a quorum would still be reachable without this member. */
  canRemove(raftId: RaftId): boolean;
  /** Resolves when the change has taken effect. */
  changeMembership(change: MemberChange): Promise<Outcome<void>>;
}

/** A change to one member. A removal needs only the ID. */
export interface MemberChange {
  readonly type: "add-node" | "update-node" | "remove-node";
  readonly member: Pick<RaftMember, "raftId" | "nodeId" | "addr">;
}

export interface MembershipApiOptions {
  readonly log: Logger;
  readonly control: RaftMembershipControl;
  readonly prng: Prng;
  /** Returns the current TLS settings for connecting to a joining manager. */
  trust(): Trust;
}

export class MembershipApi {
  readonly #options: MembershipApiOptions;
  readonly #changes = new Semaphore(1);
  #waiting = 0;

  constructor(options: MembershipApiOptions) {
    this.#options = options;
  }

  /** Adds the client as a member, or updates its address. */
  join(request: JoinRequest, caller: Caller): Promise<Outcome<JoinResponse>> {
    return this.#serialize(() => this.#join(request, caller));
  }

  /** Removes a member, which need not be the client itself. */
  leave(request: LeaveRequest): Promise<Outcome<LeaveResponse>> {
    return this.#serialize(() => this.#leave(request));
  }

  /** Serializes changes, so that two concurrent joins of one node cannot both add it. */
  async #serialize<T>(work: () => Promise<Outcome<T>>): Promise<Outcome<T>> {
    if (this.#waiting >= waitingChangesMax) {
      return refuse("resource-exhausted", "too many membership changes are pending; try again");
    }
    this.#waiting += 1;
    try {
      return await this.#changes.run(work);
    } finally {
      this.#waiting -= 1;
    }
  }

  async #join({ addr }: JoinRequest, caller: Caller): Promise<Outcome<JoinResponse>> {
    const { control, log, trust } = this.#options;
    const { nodeId } = caller;
    if (!control.isLeader) return this.#refuseToLead();
    if (!control.mayJoin(nodeId)) {
      return refuse(
        "permission-denied",
        `node ${nodeId} does not have the manager role; promote it first`,
      );
    }
    const address = observedAddress(addr, caller.address);
    if (!address.ok) return address;
    const reached = await checkJoiner(address.value, trust(), nodeId);
    if (!reached.ok) return reached;
    // Leadership may have been lost during the check, and changeMembership() would report that too late.
    if (!control.isLeader) return this.#refuseToLead();
    const known = control.members().find((member) => member.nodeId === nodeId);
    if (known?.addr === address.value) return this.#welcome(known.raftId);
    const raftId = known?.raftId ?? this.#freshRaftId();
    const type = known === undefined ? "add-node" : "update-node";
    const member = { raftId, nodeId, addr: address.value };
    const change = await control.changeMembership({ type, member });
    if (!change.ok) return change;
    log.info(
      type === "add-node" ? "a manager has joined" : "a manager's address has changed",
      member,
    );
    return this.#welcome(raftId);
  }

  async #leave({ node }: LeaveRequest): Promise<Outcome<LeaveResponse>> {
    const { control, log } = this.#options;
    if (node === undefined) return refuse("invalid-argument", "no node information provided");
    if (!control.isLeader) return this.#refuseToLead();
    const { raftId } = node;
    const member = control.members().find((one) => one.raftId === raftId);
    if (member === undefined) return refuse("not-found", `${describeMember(raftId)} not found`);
    // With two members, the other could not be elected if it never learned that this removal was committed.
    if (raftId === control.raftId) return refuse("failed-precondition", leaderText);
    if (!control.canRemove(raftId)) return refuse("failed-precondition", quorumText);
    const change = await control.changeMembership({ type: "remove-node", member });
    if (!change.ok) return change;
    const { nodeId, addr } = member;
    log.info("a manager has left", { raftId, nodeId, addr });
    return succeed({});
  }

  #refuseToLead(): Refusal {
    const { control } = this.#options;
    const isMember = control.members().some(({ raftId }) => raftId === control.raftId);
    return refuse("failed-precondition", isMember ? notLeaderText : notMemberText);
  }

  #welcome(raftId: RaftId): Outcome<JoinResponse> {
    const members = this.#options.control.members();
    return succeed({ raftId, members, removedMembers: [] });
  }

  #freshRaftId(): RaftId {
    const { control, prng } = this.#options;
    const taken = new Set(control.members().map(({ raftId }) => raftId));
    for (;;) {
      const raftId = drawRaftId(prng);
      if (!taken.has(raftId) && !control.isRemoved(raftId)) return raftId;
    }
  }
}

/** SwarmKit's messages, which its joining managers match. */
const notLeaderText = "raft: failed to process the request: node lost leader status";
const notMemberText = "raft: node is not yet part of a raft cluster";
const quorumText =
  "raft: member cannot be removed, because removing it may result in loss of quorum";
const leaderText =
  "raft: the leader cannot be removed; demote its node, which transfers leadership first";
const unreachableText =
  "could not connect to prospective new cluster member using its advertised address";

/** Returns the joining manager's advertised address, with a wildcard host replaced by its source IP. */
function observedAddress(address: string, callerAddress: string): Outcome<string> {
  const stated = parseHostPort(address);
  if (stated === undefined) {
    return refuse("invalid-argument", `invalid address ${address} in raft join request`);
  }
  if (!isUnspecifiedHost(stated.host)) return succeed(address);
  return succeed(formatHostPort({ host: hostOfPeer(callerAddress), port: stated.port }));
}

/**
 * An unreachable member would count toward the quorum without contributing to it. The same is true if another manager
 * is running at its address, which SwarmKit does not check.
 */
async function checkJoiner(address: string, trust: Trust, nodeId: string): Promise<Outcome<void>> {
  const own: Trust = trust.kind === "swarm" ? { ...trust, nodeId } : trust;
  try {
    await checkRaftHealth({ address, trust: own, timeoutMs: healthTimeoutMs });
    return succeed(undefined);
  } catch (error) {
    if (!(error instanceof RefusalError)) throw error;
    return refuse("unknown", `${unreachableText}: ${error.message} (${address})`);
  }
}
