import type { ServiceSpec } from "@swarmkit/proto/types";
import { canBinpack, strategyPolicy } from "@swarmkit/spec/placement";
import { readPolicy } from "@swarmkit/spec/policies";
import type { CommandContext } from "../../operations/command/context.ts";

/** Says so when a request makes `--strategy binpack` ineffective. `before` is undefined for a new service. */
export function tellUnpacked(
  { report }: CommandContext,
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
): void {
  const isUnpacked = (one: ServiceSpec | undefined): boolean =>
    one !== undefined && readPolicy(strategyPolicy, one) === "binpack" && !canBinpack(one.task);
  if (!isUnpacked(spec) || isUnpacked(before)) return;
  const text = "binpack needs --reserve-cpu or --reserve-memory, so the tasks are spread instead";
  report({ kind: "note", text });
}
