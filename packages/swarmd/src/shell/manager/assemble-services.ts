// Creates a manager's APIs. Each exists once, so its limits apply across all listeners.

import { TaskCounter } from "../../core/control/task-counter.ts";
import type { Apis } from "./api/apis.ts";
import { BlobApi } from "./api/blob-api.ts";
import { commitImage } from "./api/commit-image.ts";
import { ControlApi } from "./api/control-api.ts";
import { EngineApi } from "./api/engine-api.ts";
import { JoinApi } from "./api/join-api.ts";
import { ListApi } from "./api/list-api.ts";
import { MembershipApi } from "./api/membership-api.ts";
import { PlanApi } from "./api/plan-api.ts";
import { UserApi } from "./api/user-api.ts";
import { type ManagerParts, trustOf } from "./assemble-manager.ts";
import { listAudit } from "./audit/list-audit.ts";
import { GatewayApi } from "./gateway/gateway-api.ts";
import type { ManagerOptions } from "./manager-options.ts";
import { createServiceFacts } from "./service-facts.ts";
import type { ManagerServices } from "./services/add-services.ts";

export function assembleServices(options: ManagerOptions, parts: ManagerParts): ManagerServices {
  const { clock, ids, log, prng, security } = options;
  const { core, endpoints, leader, leaderServices, membership, roots, secrets, store } = parts;
  const facts = createServiceFacts({ core, store, clock, ids, security });
  const { authorization, controlContext: context } = facts;
  const wallNow = Date.now;
  const view = () => store.view();
  const counter = new TaskCounter();
  core.store.onCommit((commit) => counter.observe(commit, core.store.view()));
  const { images, pullAhead } = leaderServices;
  const blobs = new BlobApi({ ...parts.blobs, view, pullAhead });
  const { awaitProtection, exchanges, inspectPaths, inspectPorts, requestReports } = leaderServices;
  const control = new ControlApi({
    store,
    roots,
    secrets,
    images,
    blobs,
    inspectPaths,
    inspectPorts,
    probeRoutes: leaderServices.probeRoutes,
    requestReports,
    awaitProtection,
    context,
  });
  const apis: Apis = {
    ...leaderServices,
    audit: parts.audit,
    listAudit: (request) =>
      listAudit(request, {
        audit: parts.audit,
        nodeId: authorization.nodeId,
        members: () => core.members(),
        trust: () => trustOf(options),
      }),
    blobs,
    commitImage: (request, call) =>
      commitImage(request, call, { store, blobs, peers: parts.blobs.peers, wallNow }),
    admission: new JoinApi({ store, log, context, wallNow }),
    control,
    plans: new PlanApi({ store, control, ids, clock }),
    engines: new EngineApi({
      exchanges,
      leader,
      authorization,
      audit: parts.audit,
      view,
      clock,
      log,
    }),
    gateway: new GatewayApi(store, wallNow),
    gatewayStreams: parts.gatewayStreams,
    discovery: parts.discovery,
    users: new UserApi({ store, ids, clock, wallNow }),
    lists: new ListApi(store, counter),
    members: new MembershipApi({ control: membership, log, prng, trust: () => trustOf(options) }),
    view,
    watches: parts.watches,
    events: parts.events,
    endpoints,
  };
  return { apis, inbox: membership, leader, authorization, log };
}
