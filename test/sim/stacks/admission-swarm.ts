// A swarm that records the requests that the admission rules judge.

import {
  listMovedRoutes,
  toAdmittedChange,
  withIntent,
} from "../../../packages/spec/src/admission/index.ts";
import { admitted } from "../../../packages/swarmd/src/core/control/admission.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { Swarm } from "./user-swarm.ts";

const judged =
  /^(?:(?:Create|Update|Restore|Remove)Service|PromoteUpdate|UpdateNode|CreateNetwork|CheckChanges|PlanChanges|AddUser)$/;

/** An older leader is one that reports nothing, and checks only the validity of each request. No task listens on port 81. */
export class AdmissionSwarm extends Swarm {
  isOlder = false;
  requests = [];

  extendHandlers(given) {
    const handlers = {
      ...given,
      GetGateway: () => ({}),
      ResolveImage: ({ image }) => ({
        image: image.replace("moving:1", `$&@sha256:${"a".repeat(64)}`),
      }),
      ListManagers: () => ({ managers: [{ usersAddress: "manager:4243" }] }),
      AddUser: (request) =>
        this.swarm.write((tx) => admitted("AddUser", () => succeed({}))(request, tx, {})).value,
    };
    const engine = { labels: { "swarmkit.ts.features": "admission" } };
    const leader = { managerStatus: { leader: true }, description: { engine } };
    const wrapped = Object.keys(handlers)
      .filter((name) => judged.test(name))
      .map((name) => [
        name,
        (request) => {
          this.requests.push([name, request]);
          const changes = request.changes ?? [toAdmittedChange(name, request)];
          this.closedRoutes = listMovedRoutes(this.view, changes).filter(({ port }) => port === 81);
          if (!this.isOlder) return handlers[name](request);
          return {
            ...handlers[name](withIntent(request, { isReviewed: true })),
            findings: [],
            isReviewed: false,
          };
        },
      ]);
    const ListNodes = (request) =>
      request.filters?.roles.length && !this.isOlder
        ? { nodes: [leader] }
        : given.ListNodes(request);
    return { ...handlers, ...Object.fromEntries(wrapped), ListNodes };
  }

  change(write) {
    this.swarm.write((tx) => succeed(write(tx)));
    this.swarm.settle();
  }
}
