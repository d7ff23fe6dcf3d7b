// Determines the node's identity at startup: loads it from the state directory, joins a swarm, or initializes one.
import type { IdSource } from "../../core/lib/ids.ts";
import type { Millis } from "../../core/lib/time.ts";
import type { ClusterInit } from "../../core/model/new-cluster.ts";
import type { UnlockKey } from "../../core/model/unlock-key.ts";
import { SwarmdError } from "../base/errors.ts";
import type { Logger } from "../base/log.ts";
import type { JoinFlags, SwarmdFlags } from "../base/swarmd-flags.ts";
import { bootstrapCluster, bootstrapSwarm } from "../identity/bootstrap.ts";
import { askToJoin } from "../identity/join/ask-to-join.ts";
import { fetchUnlockKey } from "../identity/join/fetch-unlock-key.ts";
import { joinSwarm } from "../identity/join/join.ts";
import { JoinAddresses } from "../identity/join/join-addresses.ts";
import { dropJoinRequest, loadJoinRequest } from "../identity/join/join-request.ts";
import { renewIdentity } from "../identity/join/renew.ts";
import {
  createNodeCredentials,
  loadNodeCredentials,
  type NodeCredentials,
  toNodeIdentity,
} from "../identity/node-identity.ts";
import { hasLog, isJoining, markJoining } from "../identity/state-dir/raft-state.ts";
import type { StatePaths } from "../identity/state-dir/state-paths.ts";

export interface MembershipOptions {
  readonly flags: SwarmdFlags;
  readonly paths: StatePaths;
  readonly ids: IdSource;
  readonly nowMs: Millis;
  readonly log: Logger;
  /** Called when the node has to wait for an operator to accept it. */
  readonly applied?: (nodeId: string) => void;
}

export interface NodeMembership {
  readonly credentials: NodeCredentials;
  /** The swarm that this node is about to initialize, if any. */
  readonly clusterInit: ClusterInit | undefined;
  /** The manager that just admitted the node. */
  readonly entrance?: string;
}

/** Rejects with a coded error. Without a join token, waits until an operator accepts or rejects the node. */
export async function findMembership(options: MembershipOptions): Promise<NodeMembership> {
  const { flags, paths } = options;
  const known = await loadNodeCredentials(paths, flags.unlockKey);
  const membership =
    known !== undefined
      ? { credentials: known, clusterInit: bootstrapWithExternalCa(known, options) }
      : await (flags.join === undefined ? bootstrap(options) : join(options, flags.join));
  await dropJoinRequest(paths);
  return membership;
}

async function join(options: MembershipOptions, target: JoinFlags): Promise<NodeMembership> {
  const { flags, paths } = options;
  const { mustBeManager } = flags;
  const managers = new JoinAddresses(target.addresses);
  const files =
    target.token === ""
      ? await askToJoin({ ...options, ...target, managers, mustBeManager, wallNow: Date.now })
      : await joinSwarm({ ...target, managers, mustBeManager, keyFile: paths.joinKey });
  let identity = toNodeIdentity(files, "the certificate issued by the manager");
  let unlockKey: UnlockKey | undefined;
  if (identity.role === "swarm-manager") {
    const manager = { kind: "remote", address: managers.current } as const;
    unlockKey = await fetchUnlockKey(manager, identity);
    // During the join, the key was stored without the unlock key. A locked manager must not use such a key.
    if (unlockKey.key !== undefined) identity = await renewIdentity(identity, manager, Date.now());
    await markJoining(paths);
  }
  const credentials = await createNodeCredentials(paths, identity, unlockKey);
  return { credentials, clusterInit: undefined, entrance: managers.current };
}

/**
 * A manager certificate with `--external-ca` and no Raft log means that the external CA issued it for the first manager
 * of a new swarm. The flag has no effect on later starts.
 */
function bootstrapWithExternalCa(
  { identity }: NodeCredentials,
  { flags, paths }: MembershipOptions,
): ClusterInit | undefined {
  const isFirst = flags.externalCas.length > 0 && flags.join === undefined && !hasLog(paths);
  if (!isFirst || isJoining(paths) || identity.role !== "swarm-manager") return undefined;
  return bootstrapCluster(identity, new Uint8Array(), flags);
}

async function bootstrap({ flags, ids, nowMs, paths }: MembershipOptions): Promise<NodeMembership> {
  if ((await loadJoinRequest(paths)) !== undefined) throw waitsElsewhere(paths);
  if (flags.externalCas.length > 0) throw needsCertificates(paths);
  const { identity, cluster } = bootstrapSwarm({ ...flags, ids, nowMs });
  return { credentials: await createNodeCredentials(paths, identity), clusterInit: cluster };
}

function needsCertificates({ certificates }: StatePaths): SwarmdError {
  const remedy = `copy the files issued by the CA to ${certificates} (swarm-root-ca.crt, swarm-node.crt, swarm-node.key), or initialize the swarm without the flag and then run \`swarmctl cluster update --external-ca\``;
  const message = `--external-ca requires an existing manager certificate to initialize a swarm: ${remedy}`;
  return new SwarmdError("flag-invalid", message);
}

/** A node that is waiting to join must not initialize its own swarm just because `--join-addr` was omitted. */
function waitsElsewhere({ root }: StatePaths): SwarmdError {
  const message = `the node in ${root} is waiting to be accepted into a swarm: start it with --join-addr again, or use another --state-dir to initialize a new swarm`;
  return new SwarmdError("flag-invalid", message);
}
