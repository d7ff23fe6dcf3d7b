// This manager's membership in the Raft group: how it joins, and the requests that it serves for its peers.
import { getCodec, services } from "@swarmkit/proto";
import type { JoinResponse, RaftMember } from "@swarmkit/proto/types";
import type { Message, RaftId } from "@swarmkit/raft";
import type { Outcome } from "../../../core/lib/outcome.ts";
import type { ManagerCore } from "../../../core/manager/manager-core.ts";
import { canRemoveMember } from "../../../core/model/quorum.ts";
import type { Replica } from "../../../core/replica/replica.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import { SwarmdError } from "../../base/errors.ts";
import type { Logger } from "../../base/log.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { callOnce, RpcClient, type Trust } from "../../grpc/client/client.ts";
import type { MemberChange, RaftMembershipControl } from "../api/membership-api.ts";
import type { RaftDriver } from "../raft/raft-driver.ts";
import type { RaftInbox } from "../transport/raft-service.ts";
import { joinRaft } from "./raft-join.ts";

/** Timeout for joining the Raft group, in milliseconds. */
const joinTimeoutMs = 60_000;
/** Timeout of each call made while joining, in milliseconds. */
const callTimeoutMs = 5000;
/** Delay between attempts to announce a new address, in milliseconds. */
const addressRetryMs = 5000;

/** Raft IDs start at 1, so this matches no member. */
const nobody = "0";

export interface ManagerMembershipOptions {
  readonly core: ManagerCore;
  readonly nodeId: string;
  readonly clock: Clock;
  readonly log: Logger;
  /** Returns the current TLS settings for connecting to other managers. */
  trust(): Trust;
  /** Addresses of other managers independent of the log, which is outdated if most of them moved at once. */
  otherManagers(): readonly string[];
  /** Identifies this run of the manager. */
  readonly processId: string;
  /** Called when a message arrives from a member. */
  heardFrom(raftId: RaftId): void;
  /** Returns the address of a node's manager if that is a different process than the sender. */
  findOriginal(nodeId: string, senderId: string): Promise<string | undefined>;
}

export class ManagerMembership implements RaftMembershipControl, RaftInbox {
  readonly #options: ManagerMembershipOptions;
  #raft: Pick<RaftDriver, "replica" | "step"> | undefined;
  /** This manager's current advertised address. */
  #ownAddress: string | undefined;
  #isCorrecting = false;
  #isStopped = false;
  #cancelRetry: CancelTimer = () => undefined;

  constructor(options: ManagerMembershipOptions) {
    this.#options = options;
  }

  /** Attaches the replica, which answers queries and receives messages from now on. */
  attach(raft: Pick<RaftDriver, "replica" | "step">, ownAddress: string): void {
    this.#raft = raft;
    this.#ownAddress = ownAddress;
  }

  get #replica(): Replica | undefined {
    return this.#raft?.replica;
  }

  /** Stops sending requests to other managers. */
  stop(): void {
    this.#isStopped = true;
    this.#cancelRetry();
  }

  get isLeader(): boolean {
    return this.#options.core.isLeading;
  }

  get isStalled(): boolean {
    return this.#replica?.isStalled ?? false;
  }

  get raftId(): RaftId {
    return this.#replica?.raftId ?? nobody;
  }

  get processId(): string {
    return this.#options.processId;
  }

  get nodeId(): string {
    return this.#options.nodeId;
  }

  findOriginal(nodeId: string, senderId: string): Promise<string | undefined> {
    return this.#options.findOriginal(nodeId, senderId);
  }

  members(): readonly RaftMember[] {
    return this.#replica?.membership.members() ?? [];
  }

  /**
   * A manager with an empty log knows no members and accepts any, because a leader may need its vote. The same applies
   * to a member that is still being removed.
   */
  isMember(raftId: RaftId): boolean {
    const members = this.members();
    if (members.length === 0 || members.some((member) => member.raftId === raftId)) return true;
    return this.#replica?.membership.isLeaving(raftId) ?? false;
  }

  isRemoved(raftId: RaftId): boolean {
    return this.#replica?.membership.isRemoved(raftId) ?? false;
  }

  /** Returns the current address for this manager, because the log may still have its previous one. */
  addressOf(raftId: RaftId): string | undefined {
    if (raftId === this.raftId && this.#ownAddress !== undefined) return this.#ownAddress;
    return this.#replica?.membership.find(raftId)?.addr;
  }

  mayJoin(nodeId: string): boolean {
    const node = this.#options.core.store.view().get("node", nodeId);
    return node?.spec.desiredRole === "MANAGER";
  }

  canRemove(raftId: RaftId): boolean {
    return canRemoveMember(this.#options.core.members(), raftId);
  }

  step(message: Message): string | undefined {
    const flaw = this.#raft?.step(message);
    this.#options.heardFrom(message.from);
    return flaw;
  }

  changeMembership({ type, member }: MemberChange): Promise<Outcome<void>> {
    const { raftId, nodeId, addr } = member;
    const description = { raftId, nodeId, addr, status: reachable };
    const change =
      type === "remove-node" ? { type, raftId } : { type, raftId, member: description };
    return new Promise((resolve) => this.#options.core.changeMembership(change, resolve));
  }

  /**
   * Joins the Raft group with an empty log. `unusedId` is an ID assigned during an interrupted start, under which no
   * message was sent. The others may be unable to elect a leader until this member responds, so if there is no leader
   * it continues with that ID. Rejects with `join-failed`.
   */
  async join(
    address: string,
    ownAddress: string,
    unusedId: RaftId | undefined,
  ): Promise<Pick<JoinResponse, "raftId" | "members">> {
    const { clock, log, trust } = this.#options;
    try {
      await this.#leaveOldMembership(address, unusedId);
      const joined = await joinRaft({
        addresses: [address],
        trust: trust(),
        ownAddress,
        clock,
        timeoutMs: joinTimeoutMs,
      });
      log.info("joined the Raft group", { raftId: joined.raftId, members: joined.members.length });
      return joined;
    } catch (error) {
      if (!(error instanceof RefusalError)) throw error;
      if (unusedId !== undefined && error.code === "unavailable") {
        log.warn("no leader is reachable; this manager is already a member and will wait for one", {
          raftId: unusedId,
          reason: error.message,
        });
        return { raftId: unusedId, members: [] };
      }
      const remedy = `check that the swarm has a leader, and that its managers can reach ${ownAddress} (--advertise-remote-api)`;
      const message = `cannot join the managers at ${address}: ${error.message}; ${remedy}`;
      throw new SwarmdError("join-failed", message, { cause: error });
    }
  }

  /**
   * Asks the leader to update this manager's address if it has changed. Without a leader, the local log is not
   * conclusive: the other members may have a different address, such as that of a copy of this manager, and send
   * messages there.
   */
  correctAddress(ownAddress: string): void {
    if (this.#isCorrecting || this.#isStopped) return;
    if (this.#hasLeader && !this.#isElsewhere(ownAddress)) return;
    this.#isCorrecting = true;
    // The leader sends to the old address, so a member that has moved may never hear from it. The delay gives a removed
    // member time to learn of its removal, so that it does not ask to be added again.
    if (this.#hasLeader) this.#correct(ownAddress);
    else this.#correctLater(ownAddress);
  }

  get #hasLeader(): boolean {
    return this.#replica?.leaderMember() !== undefined;
  }

  #isElsewhere(ownAddress: string): boolean {
    const known = this.#replica?.membership.find(this.raftId);
    return known !== undefined && known.addr !== ownAddress;
  }

  #correct(ownAddress: string): void {
    if (this.#isStopped) return;
    const { core, clock, log, nodeId, otherManagers, trust } = this.#options;
    const leader = this.#replica?.leaderMember();
    const others = this.members().filter(({ raftId }) => raftId !== this.raftId);
    const asked = leader === undefined ? others : [leader];
    const member = { raftId: this.raftId, nodeId, addr: ownAddress };
    const known = asked.map(({ addr }) => addr);
    const guides = otherManagers();
    // The leader may have moved too. A manager that is not the leader refuses, and the next one is tried.
    const addresses = [
      ...new Set(leader === undefined ? [...guides, ...known] : [...known, ...guides]),
    ];
    const correcting: Promise<unknown> = core.isLeading
      ? this.changeMembership({ type: "update-node", member })
      : joinRaft({
          addresses,
          trust: trust(),
          ownAddress,
          clock,
          // The next attempt uses the addresses in the log at that time.
          timeoutMs: callTimeoutMs,
        });
    correcting
      .catch((error: Error) => {
        log.warn("failed to announce this manager's new address; retrying", {
          reason: error.message,
        });
      })
      .finally(() => this.#correctLater(ownAddress));
  }

  #correctLater(ownAddress: string): void {
    if (this.#isStopped) return;
    const { clock } = this.#options;
    this.#cancelRetry = clock.setTimer(clock.now() + addressRetryMs, () => {
      if (this.#isElsewhere(ownAddress)) {
        this.#correct(ownAddress);
        return;
      }
      this.#isCorrecting = !this.#hasLeader;
      if (!this.#isCorrecting) return;
      void this.#isSoughtElsewhere(ownAddress).then((isSought) => {
        if (isSought) this.#correct(ownAddress);
        else this.#correctLater(ownAddress);
      });
    });
  }

  /** Whether another member's log has a different address for this manager. */
  async #isSoughtElsewhere(ownAddress: string): Promise<boolean> {
    const { raftId } = this;
    const others = this.members().filter((member) => member.raftId !== raftId);
    const answers = others.map(async ({ addr }) => {
      const options = { address: addr, trust: this.#options.trust(), timeoutMs: callTimeoutMs };
      return (await callOnce(services.Raft.ResolveAddress, { raftId }, options)).addr;
    });
    return (await Promise.allSettled(answers)).some(
      (answer) => answer.status === "fulfilled" && answer.value !== ownAddress,
    );
  }

  /**
   * A member that lost its log has forgotten its votes and acknowledgments, and could violate both under its old ID.
   * The old ID is therefore removed first, unless it is known to be unused.
   */
  async #leaveOldMembership(address: string, unusedId: RaftId | undefined): Promise<void> {
    const { log, nodeId, trust } = this.#options;
    const client = new RpcClient(address, trust());
    const options = { timeoutMs: callTimeoutMs };
    try {
      const request = getCodec("ListNodesRequest").create({ filters: { idPrefixes: [nodeId] } });
      const { nodes } = await client.call(services.Control.ListNodes, request, options);
      const raftId = nodes.find(({ id }) => id === nodeId)?.managerStatus?.raftId;
      if (raftId === undefined || raftId === unusedId) return;
      log.warn("this manager's Raft log is missing; removing its old membership", { raftId });
      const leaving = { raftId, nodeId, addr: "", status: reachable };
      await client.call(services.RaftMembership.Leave, { node: leaving }, options);
    } finally {
      client.close();
    }
  }
}

const reachable: RaftMember["status"] = { leader: false, reachability: "UNKNOWN", message: "" };
