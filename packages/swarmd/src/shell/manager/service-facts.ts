// The state of the manager and its swarm that the API reads on each request.
import { randomBytes } from "node:crypto";
import { listFeatures } from "@swarmkit/spec/features";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { authenticate } from "../../core/access/authenticate.ts";
import type { AuthorizationContext } from "../../core/ca/authorize.ts";
import type { ControlContext } from "../../core/control/context.ts";
import type { IdSource } from "../../core/lib/ids.ts";
import { type Outcome, succeed } from "../../core/lib/outcome.ts";
import type { ManagerCore } from "../../core/manager/manager-core.ts";
import type { Clock } from "../base/clock.ts";
import { findCertificateExpiry } from "../identity/node-identity.ts";
import type { SecurityConfig } from "../identity/security-config.ts";
import { checkRoot } from "../tls/root-certificate.ts";
import type { FreshState } from "./api/snapshot-api.ts";
import type { StoreClient } from "./store/store-client.ts";

interface Sources {
  readonly core: ManagerCore;
  readonly store: StoreClient;
  readonly clock: Clock;
  readonly ids: IdSource;
  readonly security: SecurityConfig;
}

export interface ServiceFacts {
  readonly authorization: AuthorizationContext;
  controlContext(): ControlContext;
  /** Takes a snapshot of the whole store after a read barrier, for a backup. */
  takeState(): Promise<Outcome<FreshState>>;
}

export function createServiceFacts(sources: Sources): ServiceFacts {
  const { core, store, clock, ids, security } = sources;
  const { organization, nodeId } = security.identity;
  const certificates = { findCertificateExpiry, checkRoot };
  return {
    authorization: {
      organization,
      nodeId,
      isBlacklisted: (id) =>
        Object.hasOwn(findCluster(store.view())?.blacklistedCertificates ?? {}, id),
      authenticate: (keyId) => authenticate(store.view(), keyId, Date.now()),
      findUsersRefusal: () => findUsersRefusal(sources),
      isDemoted: (id) => {
        const node = store.view().get("node", id);
        return node?.role === "WORKER" && node.spec.desiredRole === "WORKER";
      },
    },
    controlContext: () => {
      const members = core.members();
      return { now: clock.now(), ids, randomBytes, members, ...certificates };
    },
    takeState: () => takeState(sources),
  };
}

/** Such a leader refuses forwarded requests by itself, but without a useful message, and it sees no others. */
function findUsersRefusal({ core, store }: Sources): string | undefined {
  if (core.isLeading) return undefined;
  const leaderId = core.members().find(({ isLeader }) => isLeader)?.nodeId;
  const leader = leaderId === undefined ? undefined : store.view().get("node", leaderId);
  if (leader?.description === undefined) return undefined;
  if (listFeatures(leader).includes("users")) return undefined;
  return (
    `users cannot connect, because the leader ${leader.description.hostname} runs Docker or an earlier swarmd and cannot enforce roles; ` +
    "an administrator must upgrade or demote that manager, through the control socket or SSH"
  );
}

async function takeState({ core, store }: Sources): Promise<Outcome<FreshState>> {
  const fresh = await store.readFresh();
  if (!fresh.ok) return fresh;
  const { appliedIndex: index } = core.replica;
  return succeed({ store: core.store.save(), index, term: core.replica.status().term });
}
