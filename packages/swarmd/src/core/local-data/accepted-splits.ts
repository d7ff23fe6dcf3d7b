// A node can become eligible for a service without a change, so the consent to a split outlasts its request.

import type { Message } from "@swarmkit/proto/types";
import { type AdmittedChange, nameRisk, readIntent, targetOf } from "@swarmkit/spec/admission";
import { listImports } from "@swarmkit/spec/data-model";
import type { WriteTransaction } from "../store/types.ts";
import { putCopy } from "./volume-copies.ts";

/** Runs after the change. One copy's record speaks for the volume, since a transaction has no room for those of all nodes. */
export function recordAcceptedSplits(
  tx: WriteTransaction,
  { createService, restoreService, stageService, updateService }: AdmittedChange,
  request: Message,
): void {
  const spec = (createService ?? updateService ?? restoreService ?? stageService)?.spec;
  if (spec === undefined) return;
  const { name } = spec.annotations;
  const accepted = readIntent(request)?.acceptedRisks ?? [];
  const [service] = tx.find("service", { by: "name", name });
  // A rollback's request does not have the spec that it restores.
  for (const mount of service?.spec.task.container?.mounts ?? []) {
    if (!service || !accepted.includes(nameRisk("split", name, targetOf(mount)))) continue;
    const [copy] = listImports(tx, mount.source);
    if (copy === undefined || copy.splitFor?.includes(service.id)) continue;
    const others = copy.splitFor?.filter((id) => tx.get("service", id)) ?? [];
    putCopy(tx, { ...copy, splitFor: [...others, service.id] });
  }
}
