// A swarm that records the requests that the admission rules judge.

import type { CheckChangesRequest, Message } from "../../../packages/proto/gen/types.ts";
import {
  listMovedRoutes,
  toAdmittedChange,
  withIntent,
} from "../../../packages/spec/src/admission/index.ts";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { admitted } from "../../../packages/swarmd/src/core/control/admission.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import type { WriteTransaction } from "../../../packages/swarmd/src/core/store/types.ts";
import { unwrap } from "../../../packages/swarmd/src/shell/base/refusal-error.ts";
import { Swarm } from "./user-swarm.ts";

const judged = [
  "AddUser",
  "CheckChanges",
  "CreateNetwork",
  "CreateService",
  "PlanChanges",
  "PromoteUpdate",
  "RemoveService",
  "RestoreService",
  "UpdateNode",
  "UpdateService",
] as const;

type JudgedRpc = (typeof judged)[number];
/** Only a dry run has a list of changes. */
type JudgedRequest = Message & Partial<Pick<CheckChangesRequest, "changes">>;
type JudgedHandler = (request: JudgedRequest) => object;

/** An older leader is one that reports nothing, and checks only the validity of each request. No task listens on port 81. */
export class AdmissionSwarm extends Swarm {
  isOlder = false;
  requests: (readonly [name: JudgedRpc, request: JudgedRequest])[] = [];

  protected override extendHandlers(given: Handlers): Handlers {
    const addUser = admitted("AddUser", () => succeed({}));
    const engine = { labels: { "swarmkit.ts.features": "admission" } };
    const leader = { managerStatus: { leader: true }, description: { engine } };
    const handlers: Handlers = {
      ...given,
      GetGateway: () => ({}),
      ResolveImage: ({ image }) => ({
        image: image.replace("moving:1", `$&@sha256:${"a".repeat(64)}`),
      }),
      ListManagers: () => ({ managers: [{ usersAddress: "manager:4243" }] }),
      ListNodes: (request) =>
        request.filters?.roles.length && !this.isOlder
          ? { nodes: [leader] }
          : (given.ListNodes?.(request) ?? {}),
      AddUser: (request) => unwrap(this.swarm.write((tx) => addUser(request, tx, {}))),
    };
    const recording = judged.flatMap((name) => {
      const handle = handlers[name] as JudgedHandler | undefined;
      return handle === undefined ? [] : [[name, this.#record(name, handle)] as const];
    });
    return { ...handlers, ...Object.fromEntries(recording) };
  }

  change(write: (tx: WriteTransaction) => unknown): void {
    this.swarm.write((tx) => succeed(write(tx)));
    this.swarm.settle();
  }

  #record(name: JudgedRpc, handle: JudgedHandler): JudgedHandler {
    return (request) => {
      this.requests.push([name, request]);
      const isDryRun = name === "CheckChanges" || name === "PlanChanges";
      const changes = isDryRun ? (request.changes ?? []) : [toAdmittedChange(name, request)];
      this.closedRoutes = listMovedRoutes(this.view, changes).filter(({ port }) => port === 81);
      if (!this.isOlder) return handle(request);
      const response = handle(withIntent(request, { isReviewed: true }));
      return { ...response, findings: [], isReviewed: false };
    };
  }
}
