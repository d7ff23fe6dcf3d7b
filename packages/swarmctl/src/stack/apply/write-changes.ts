// Turns the changes of a deployment's plan into requests and progress lines.

import { routesOf } from "@swarmkit/spec/gateway";
import { findHoldReason } from "@swarmkit/spec/releases";
import { isOutOfSequence, type RpcError } from "../../client/rpc-error.ts";
import type { ServiceChange } from "../plan/list-changes.ts";
import { nameOf } from "../present.ts";
import type { Step } from "./steps.ts";

export interface WriteOptions {
  readonly isDetached: boolean;
  readonly isQuiet: boolean;
  /** Stops what the stack replaces. It runs as late as possible, and the services then follow in one transaction. */
  readonly takeOver?: (() => Promise<void>) | undefined;
}

/** A staged update stays held after its hook. */
export function toSteps(change: ServiceChange, isStaged: boolean): readonly Step[] {
  const expected = change.kind === "create" ? undefined : change.service;
  const serviceId = expected?.id ?? "";
  const name = expected ? nameOf(expected) : change.wanted.name;
  const removal = { name, expected, request: { removeService: { serviceId } } };
  const resumption = { name, request: { resumeUpdate: { serviceId } } };
  if (change.kind === "remove") return [removal];
  if (change.kind === "resume") return [resumption];
  const { spec } = change;
  if (change.kind === "create" || change.kind === "replace") {
    const request = isStaged ? { stageService: { spec } } : { createService: { spec } };
    return [...(expected ? [removal] : []), { name, request }];
  }
  if (isStaged) return [{ name, expected, request: { stageService: { serviceId, spec } } }];
  const update = { name, expected, request: { updateService: { serviceId, spec } } };
  return findHoldReason(change.service) === undefined ? [update] : [update, resumption];
}

/** Returns a line of progress, or nothing. */
export function describeChange(change: ServiceChange): string {
  const { name } = change.wanted;
  switch (change.kind) {
    case "create":
      return `Creating service ${name}`;
    case "update":
      return `Updating service ${name} (id: ${change.service.id})`;
    case "resume":
      return "";
    case "release": {
      const hasRoutes = routesOf(change.spec).length < routesOf(change.service.spec).length;
      return `Moving ${hasRoutes ? "routes" : "published ports"} from service ${nameOf(change.service)} to ${name}`;
    }
    case "replace":
      return `Replacing service ${name}`;
    case "remove":
      return `Removing service ${nameOf(change.service)}`;
  }
}

/** Whether a concurrent client may have caused the error, so that a new plan may succeed. */
export function isConflict(error: RpcError): boolean {
  const statuses = ["ABORTED", "ALREADY_EXISTS", "NOT_FOUND", "INVALID_ARGUMENT"];
  return isOutOfSequence(error) || statuses.includes(error.status);
}
