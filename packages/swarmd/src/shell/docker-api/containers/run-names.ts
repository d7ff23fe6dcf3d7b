// Renaming of `docker run` containers. A service cannot be renamed, so a label holds the container's name.
import type { Service } from "@swarmkit/proto/types";
import { runLabel, runNameOf } from "../../../core/model/run-labels.ts";
import { type Answer, answerEmpty } from "../http/answer.ts";
import { ApiProblem } from "../http/api-problem.ts";
import type { Engines } from "./engines.ts";
import { removeRun } from "./remove-run.ts";
import { findRun, isOver, listRuns } from "./run-services.ts";

export function nameOf({ spec }: Service): string {
  return runNameOf(spec.annotations.labels) ?? "";
}

export async function rename(engines: Engines): Promise<Answer> {
  const { call, swarm } = engines;
  const run = await findRun(swarm, call.parameters["id"] ?? "");
  if (run === undefined)
    throw new ApiProblem(501, "a container that belongs to a service cannot be renamed");
  const name = (call.query.get("name") ?? "").replace(/^\/?([^/]+\/)?/, "");
  if (name === "") throw new ApiProblem(400, "Neither old nor new names may be empty");
  await claimName(engines, name);
  const { annotations } = run.spec;
  const labels = { ...annotations.labels, [runLabel]: name };
  await swarm.call("UpdateService", {
    serviceId: run.id,
    serviceVersion: run.meta.version,
    spec: { ...run.spec, annotations: { ...annotations, labels } },
  });
  return answerEmpty(204);
}

/** Throws if another container already has the name. */
export async function claimName(engines: Engines, name: string): Promise<void> {
  const runs = await listRuns(engines.swarm);
  const holder = runs.find(({ service }) => nameOf(service) === name);
  if (holder === undefined) return;
  if (isOver(holder)) {
    await removeRun(engines, holder.service.id);
    return;
  }
  const remedy = "You have to remove (or rename) that container to be able to reuse that name.";
  const taken = `The container name "/${name}" is already in use by container "${holder.service.id}"`;
  throw new ApiProblem(409, `Conflict. ${taken}. ${remedy}`);
}
