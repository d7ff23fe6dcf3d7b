// Keeps a standalone container from running a protected service's program on that service's data. Admission never sees
// such a container. One with another command, such as a migration or `tar`, is meant to work there.

import { getCodec } from "@swarmkit/proto";
import type { Mount } from "@swarmkit/proto/types";
import { mayBeRunning } from "@swarmkit/spec";
import { protectsData, roleOf } from "@swarmkit/spec/data-model";
import { listSharedWrites, runSameServer } from "@swarmkit/spec/local-data-operations";
import { splitShortMount } from "@swarmkit/spec/parse";
import type { CreateBody, HostConfig } from "../../../../core/docker-api/create-body.ts";
import type { ReadView } from "../../../../core/store/types.ts";
import { ApiProblem } from "../../http/api-problem.ts";

export function checkSecondWriter(
  view: ReadView,
  nodeId: string,
  { Cmd, Entrypoint, HostConfig = {}, Image }: CreateBody,
): void {
  const container = { image: Image, command: Entrypoint, args: Cmd, mounts: toMounts(HostConfig) };
  const own = getCodec("ServiceSpec").create({ task: { container } });
  for (const task of view.find("task", { by: "node", nodeId }).filter(mayBeRunning)) {
    const spec = view.get("service", task.serviceId)?.spec;
    if (spec === undefined || !protectsData(view, spec)) continue;
    const { mount } =
      listSharedWrites({ ...spec, task: task.spec }, own).find(
        (it) => runSameServer(it.own, it.other) && roleOf(spec, it.own.mount) === undefined,
      )?.own ?? {};
    if (mount === undefined) continue;
    const { name } = spec.annotations;
    throw new ApiProblem(
      409,
      `service ${name} runs the same program on ${mount.source}, and two writers can corrupt the data; mount it read-only, run another command, or first stop ${name}`,
    );
  }
}

function toMounts({ Binds = [], Mounts = [] }: HostConfig): readonly Partial<Mount>[] {
  const bound = Binds.map((it) => splitShortMount(it, "api")).map(({ options, source }) => ({
    source,
    readonly: options.includes("ro"),
  }));
  const mounted = Mounts.map(({ ReadOnly = false, Source = "" }) => ({
    source: Source,
    readonly: ReadOnly,
  }));
  return [...bound, ...mounted].map((it) => ({
    ...it,
    type: it.source.startsWith("/") ? "BIND" : "VOLUME",
  }));
}
