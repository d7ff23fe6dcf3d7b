// Reconciles nodes' actual roles with their desired roles (swarmkit manager/role_manager.go). A node's role determines
// its certificate. A promotion sets the role immediately, and a demotion sets it only after the node has left the Raft
// group.
//
// Unlike in SwarmKit, every member whose desired role is worker is removed, even if its role has already changed,
// because a demoted node can rejoin with its old certificate.
import type { Node } from "@swarmkit/proto/types";
import { isDemotionForced, withoutForcedDemotion } from "@swarmkit/spec";
import { assert } from "../lib/assert.ts";
import type { Millis } from "../lib/time.ts";
import type { ClusterMember } from "../model/cluster-member.ts";
import { canRemoveMember } from "../model/quorum.ts";
import type { Batch, Commit, ReadView } from "../store/types.ts";

/** The retry interval while a member cannot be removed, and also the timeout for one attempt. */
export const roleRetryMs: Millis = 5000;

/** A change that the leader must make to the Raft group. Only one is in progress at a time. */
export type RoleEffect =
  | { readonly kind: "remove-member"; readonly raftId: string }
  /** Transfers leadership to any up-to-date member, which then continues the removal. */
  | { readonly kind: "transfer-leadership" };

export type RoleEffects = readonly RoleEffect[];

/** The latest state, the current Raft members and the current time. */
export interface RoleWorld {
  readonly store: Batch;
  readonly members: readonly ClusterMember[];
  readonly now: Millis;
}

/** Runs on the leader. A new instance is created for each leadership term. */
export class RoleManager {
  /** Nodes whose role differs from their desired role. */
  readonly #unsettled = new Set<string>();
  #attempt: { readonly effect: RoleEffect; readonly until: Millis } | undefined;
  #hasTransferFailed = false;
  #retryAt: Millis | undefined;

  /** Also removes members that have no node object, because the node was deleted before a leader could remove them. */
  start(world: RoleWorld): RoleEffects {
    for (const node of world.store.find("node", { by: "all" })) this.#note(node);
    return this.#reconcile(world);
  }

  handle(commit: Commit, world: RoleWorld): RoleEffects {
    let isConcerned = false;
    for (const event of commit.events) {
      if (event.table !== "node") continue;
      const isChanged = event.kind === "remove" || this.#note(event.object);
      isConcerned = isConcerned || isChanged;
    }
    return isConcerned ? this.#reconcile(world) : [];
  }

  /** Called when a member joins, leaves or changes reachability. */
  membersChanged(world: RoleWorld): RoleEffects {
    const effect = this.#attempt?.effect;
    if (effect?.kind === "remove-member" && !isMember(world.members, effect.raftId)) {
      this.#attempt = undefined;
    }
    return this.#reconcile(world);
  }

  /** Called when an effect failed. It is retried at the next deadline. */
  effectFailed(effect: RoleEffect): void {
    if (effect.kind === "transfer-leadership") this.#hasTransferFailed = true;
    this.#attempt = undefined;
  }

  tick(world: RoleWorld): RoleEffects {
    return this.#reconcile(world);
  }

  /** Undefined while no member has to be removed. */
  nextDeadline(): Millis | undefined {
    return this.#retryAt;
  }

  #note(node: Node): boolean {
    if (node.spec.desiredRole === node.role) return false;
    this.#unsettled.add(node.id);
    return true;
  }

  #reconcile({ store, members, now }: RoleWorld): RoleEffects {
    this.#settleRoles(store, members);
    const leaving = members.filter(({ nodeId }) => mustLeave(store.get("node", nodeId)));
    if (leaving.length === 0) {
      this.#attempt = undefined;
      this.#hasTransferFailed = false;
      this.#retryAt = undefined;
      return [];
    }
    if (this.#retryAt === undefined || this.#retryAt <= now) this.#retryAt = now + roleRetryMs;
    if (this.#attempt !== undefined && now < this.#attempt.until) return [];
    // This manager is still the leader after the transfer timed out, so the transfer failed.
    if (this.#attempt?.effect.kind === "transfer-leadership") this.#hasTransferFailed = true;
    const effect = this.#chooseNext(leaving, members, store);
    this.#attempt = effect && { effect, until: now + roleRetryMs };
    return effect === undefined ? [] : [effect];
  }

  #settleRoles(store: Batch, members: readonly ClusterMember[]): void {
    for (const nodeId of this.#unsettled) {
      const node = store.get("node", nodeId);
      const isPending = node !== undefined && node.spec.desiredRole !== node.role;
      if (isPending && node.spec.desiredRole === "WORKER") {
        if (members.some((member) => member.nodeId === nodeId)) continue;
      }
      this.#unsettled.delete(nodeId);
      if (isPending) setRole(store, nodeId);
    }
  }

  /** Removes followers first, because removing the leader requires an election. */
  #chooseNext(
    leaving: readonly ClusterMember[],
    members: readonly ClusterMember[],
    view: ReadView,
  ): RoleEffect | undefined {
    const removable = leaving.filter(
      ({ raftId, nodeId }) =>
        canRemoveMember(members, raftId) ||
        (members.length > 1 && isForced(view.get("node", nodeId))),
    );
    const member = removable.find(({ isLeader }) => !isLeader) ?? removable[0];
    if (member === undefined) return undefined;
    // With two members, the leader must not remove itself: the other could not be elected if it missed the commit.
    const mayRemoveItself = this.#hasTransferFailed && members.length > 2;
    if (member.isLeader && !mayRemoveItself) return { kind: "transfer-leadership" };
    return { kind: "remove-member", raftId: member.raftId };
  }
}

function mustLeave(node: Node | undefined): boolean {
  return node === undefined || node.spec.desiredRole === "WORKER";
}

function isForced(node: Node | undefined): boolean {
  return node !== undefined && isDemotionForced(node.spec);
}

function isMember(members: readonly ClusterMember[], raftId: string): boolean {
  return members.some((member) => member.raftId === raftId);
}

/** Sets a node's role to its current desired role. */
function setRole(store: Batch, nodeId: string): void {
  store.update((transaction) => {
    const node = transaction.get("node", nodeId);
    if (node === undefined || node.role === node.spec.desiredRole) return;
    const spec = withoutForcedDemotion(node.spec);
    const result = transaction.update("node", { ...node, spec, role: spec.desiredRole });
    assert(result.ok, "updating a node that was just read must succeed");
  });
}
