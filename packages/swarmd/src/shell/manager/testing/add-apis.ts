import type { Server } from "@grpc/grpc-js";
import { authenticate } from "../../../core/access/authenticate.ts";
import type { AuthorizationContext } from "../../../core/ca/authorize.ts";
import type { ReadView } from "../../../core/store/types.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import type { Apis } from "../api/apis.ts";
import { ManagerApi } from "../api/manager-api.ts";
import { addRpcs } from "../services/add-services.ts";
import { idleAudit } from "./idle-audit.ts";

/** Serves the RPC table with only some of its components. A call that needs another one fails. */
export function addApis(
  server: Server,
  apis: Partial<Apis>,
  options: Parameters<typeof addRpcs>[2],
): void {
  addRpcs(server, { audit: idleAudit, ...apis } as Apis, options);
}

export type FakeApis = { readonly [Name in keyof Apis]?: Partial<Apis[Name]> };

export const aLeadingRoute: LeaderRoute = {
  leader: { kind: "self" },
  leaderlessSinceMs: undefined,
  isStalled: false,
  reach: { managerCount: 1, unreached: [] },
  now: Date.now,
  changed: async () => undefined,
};

/** Knows the users in the store. */
export function anAuthorization(view: () => ReadView): AuthorizationContext {
  return {
    organization: "cluster1",
    nodeId: "node1",
    isBlacklisted: () => false,
    authenticate: (keyId) => authenticate(view(), keyId, Date.now()),
  };
}

/** Returns the API of a leader that has only the given components and methods. */
export function managerWith(
  apis: FakeApis,
  view: () => ReadView,
  authorization: AuthorizationContext = anAuthorization(view),
): ManagerApi {
  return new ManagerApi({
    apis: { audit: idleAudit, view, ...apis } as Apis,
    view,
    leader: aLeadingRoute,
    authorization,
  });
}
