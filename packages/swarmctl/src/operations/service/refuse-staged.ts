import type { Service } from "@swarmkit/proto/types";
import { adviseOnPause } from "@swarmkit/spec/problems";
import { findHoldReason } from "@swarmkit/spec/releases";
import { CliError } from "../../base/errors.ts";

/** Throws if the command would release one service of a stack whose deployment has not passed its hooks. */
export function refuseStaged(service: Service, verb: string): void {
  if (findHoldReason(service) !== "staged") return;
  throw new CliError("failed", {
    what: `cannot ${verb} service ${service.spec.annotations.name}`,
    why: "its new version waits for the rest of its stack's deployment",
    remedy: adviseOnPause(service),
  });
}
