// The text of `inspect`, without the values that commonly hold credentials.
import type { Driver, TaskSpec } from "@swarmkit/proto/types";
import { countTasks } from "@swarmkit/spec";
import { type Member, mapMembers } from "@swarmkit/spec/pods";
import { formatService } from "../../cli/service-settings/format-service.ts";
import { formatNode } from "../../format/inspect-node.ts";
import { formatTask } from "../../format/tasks/inspect-task.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { findNode, findService, findTask } from "../../operations/find-object.ts";
import { loadNodeNames } from "../../operations/load-names.ts";
import { fingerprintOf } from "../../operations/node/fingerprint.ts";
import { withNetworkNames } from "../../operations/service/network-names.ts";
import { loadFacts } from "../../operations/task/explain.ts";
import type { ObjectReference } from "../../view-model/queries.ts";

const hidden = "<hidden>";

export async function describeObject(
  context: CommandContext,
  { id, kind }: ObjectReference,
): Promise<string> {
  if (kind === "node") {
    const node = await findNode(context, id);
    return formatNode(node, fingerprintOf(node));
  }
  if (kind === "task") {
    const task = await findTask(context, id);
    const serviceNames = new Map([[task.serviceId, task.serviceAnnotations.name]]);
    return formatTask(
      { ...task, spec: mapMembers(task.spec, redact) },
      { serviceNames, nodeNames: await loadNodeNames(context) },
    );
  }
  const service = await withNetworkNames(context, await findService(context, id));
  const { nodes, nowMs, tasks } = await loadFacts(context, service.id, service);
  const counts = countTasks([service], tasks, nodes).get(service.id);
  return formatService(
    { ...service, spec: { ...service.spec, task: mapMembers(service.spec.task, redact) } },
    { counts, nowMs },
  );
}

function redact({ spec }: Member): TaskSpec {
  const { container, logDriver } = spec;
  return {
    ...spec,
    logDriver: redactOptions(logDriver),
    container: container && {
      ...container,
      env: container.env.map((variable) => variable.replace(/=.*/s, `=${hidden}`)),
      mounts: container.mounts.map(({ volumeOptions, ...mount }) => ({
        ...mount,
        volumeOptions: volumeOptions && {
          ...volumeOptions,
          driverConfig: redactOptions(volumeOptions.driverConfig),
        },
      })),
    },
  };
}

function redactOptions(driver: Driver | undefined): Driver | undefined {
  return (
    driver && {
      ...driver,
      options: Object.fromEntries(Object.keys(driver.options).map((key) => [key, hidden])),
    }
  );
}
