// Creates a manager's APIs. Each exists once, so its limits apply across all listeners.

import { TaskCounter } from "../../core/control/task-counter.ts";
import { engineSocketOf } from "../base/swarmd-flags.ts";
import { AdmissionApi } from "./api/admission-api.ts";
import { AttachmentApi } from "./api/attachment-api.ts";
import { BlobApi } from "./api/blob-api.ts";
import { ControlApi } from "./api/control-api.ts";
import { EngineApi } from "./api/engine-api.ts";
import { ImageApi } from "./api/image-api.ts";
import { LeftoversApi } from "./api/leftovers-api.ts";
import { ListApi } from "./api/list-api.ts";
import { ManagerApi } from "./api/manager-api.ts";
import { MembershipApi } from "./api/membership-api.ts";
import { PlanApi } from "./api/plan-api.ts";
import { PushedImageApi } from "./api/pushed-image-api.ts";
import { VolumeCopiesApi } from "./api/volume-copies-api.ts";
import { type ManagerParts, trustOf } from "./assemble-manager.ts";
import { GatewayApi } from "./gateway/gateway-api.ts";
import type { ManagerOptions } from "./manager-options.ts";
import { createServiceFacts } from "./service-facts.ts";
import type { ManagerServices } from "./services/add-services.ts";

export function assembleServices(
  options: ManagerOptions,
  parts: ManagerParts,
): Omit<ManagerServices, "health"> {
  const { clock, flags, ids, log, prng, security } = options;
  const { core, endpoints, leader, leaderServices, membership, roots, secrets, store } = parts;
  const facts = createServiceFacts({ core, store, clock, ids, security });
  const { authorization, controlContext: context } = facts;
  const mayHaveEngine = flags.executor === "auto" || flags.executor === "docker";
  const wallNow = Date.now;
  const counter = new TaskCounter();
  core.store.onCommit((commit) => counter.observe(commit, core.store.view()));
  const images = new ImageApi(
    () => store.view(),
    mayHaveEngine ? engineSocketOf(flags) : undefined,
  );
  const blobs = new BlobApi({ ...parts.blobs, view: () => store.view() });
  const control = new ControlApi({ store, roots, secrets, images, context });
  return {
    blobs,
    pushedImages: new PushedImageApi({ store, blobs, peers: parts.blobs.peers, wallNow }),
    admission: new AdmissionApi({ store, log, context, wallNow }),
    attachments: new AttachmentApi({ store, context }),
    backups: leaderServices.backups,
    control,
    plans: new PlanApi({ store, control, ids, clock }),
    engines: new EngineApi({ exchanges: leaderServices.exchanges, leader, authorization, log }),
    gateway: new GatewayApi(store, wallNow),
    gatewayStreams: parts.gatewayStreams,
    images,
    leaderServices,
    leftovers: new LeftoversApi(store),
    volumeCopies: new VolumeCopiesApi(store),
    lists: new ListApi(store, counter),
    members: new MembershipApi({
      control: membership,
      log,
      prng,
      trust: () => trustOf(options),
    }),
    watches: parts.watches,
    events: parts.events,
    endpoints,
    inbox: membership,
    leader,
    authorization,
    log,
  };
}

/** Creates the API for clients that do not use gRPC. */
export function createManagerApi(
  services: Omit<ManagerServices, "health">,
  { events, store }: ManagerParts,
): ManagerApi {
  const { attachments, authorization, control, engines, images, leader, leaderServices, watches } =
    services;
  const { ca: certificates, logs } = leaderServices;
  const parts = { attachments, certificates, control, engines, events, images, logs, watches };
  return new ManagerApi({ ...parts, leader, authorization, view: () => store.view() });
}
