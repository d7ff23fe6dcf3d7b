import { assert } from "../errors.ts";
import type { Message } from "../message.ts";
import { compareRaftIds, type RaftId } from "../raft-id.ts";
import type { Member } from "./member.ts";

/** A set of members connected by a simulated network that delivers messages only on request. */
export class Cluster {
  readonly members: Map<RaftId, Member> = new Map();
  /** Undelivered messages, oldest first. */
  queue: Message[] = [];
  /** Members that are partitioned from all others. */
  readonly isolated: Set<RaftId> = new Set();

  get(id: RaftId): Member {
    const member = this.members.get(id);
    assert(member !== undefined, `there is no member ${id}`);
    return member;
  }

  ids(): readonly RaftId[] {
    return [...this.members.keys()].sort(compareRaftIds);
  }

  add(member: Member): void {
    assert(!this.members.has(member.id), `member ${member.id} is there already`);
    this.members.set(member.id, member);
  }

  post(messages: readonly Message[]): void {
    this.queue.push(...messages);
  }

  /** Delivers a message and returns whether it arrived. Reports the outcome of a snapshot to its sender. */
  deliver(message: Message): boolean {
    const target = this.members.get(message.to);
    const isReachable = !this.isolated.has(message.to) && !this.isolated.has(message.from);
    const arrived = isReachable && target?.isUp() === true;
    if (arrived) target.node.step(message);
    this.reportSnapshot(message, arrived);
    return arrived;
  }

  lose(message: Message): void {
    this.reportSnapshot(message, false);
  }

  private reportSnapshot(message: Message, arrived: boolean): void {
    const sender = this.members.get(message.from);
    if (message.type !== "snapshot" || sender?.isUp() !== true) return;
    sender.node.reportSnapshot(message.to, arrived);
  }
}
