// Validates the secrets, configs and templates in a service spec, so that errors are returned to the client instead of
// surfacing later in a failed task.

import type { ContainerSpec, NodeDescription, Service, TaskSpec } from "@swarmkit/proto/types";
import { expandContainer } from "../container/expand-container.ts";
import { resolveFiles } from "../container/task-files.ts";
import { type Refusal, refuse } from "../lib/outcome.ts";
import { newTask } from "../model/new-task.ts";
import { findUserSecret } from "../records/internal-secrets.ts";
import type { ReadView } from "../store/types.ts";
import { getById } from "./find-objects.ts";
import { refuseMissing } from "./refusals.ts";

/** A placeholder node for trial template expansion. */
const someNode: Pick<NodeDescription, "hostname" | "platform"> = {
  hostname: "node",
  platform: { architecture: "x86_64", os: "linux" },
};

/** Checks that the referenced secrets and configs exist and that all templates can be expanded. */
export function checkContainerFiles(service: Service, view: ReadView): Refusal | undefined {
  const unknown = checkResourceReferences(service.spec.task, view);
  if (unknown !== undefined) return unknown;
  const { container } = service.spec.task;
  if (container === undefined) return undefined;
  const missing = checkExistence(container, view);
  if (missing !== undefined) return missing;
  const task = newTask({
    id: "task",
    service,
    cluster: undefined,
    slot: 1,
    nodeId: "node",
    now: 0,
  });
  const expanded = expandContainer(task, container, someNode);
  if (!expanded.ok) return refuse("invalid-argument", `ContainerSpec: ${expanded.message}`);
  const sources = {
    secret: (id: string) => findUserSecret(view, id),
    config: (id: string) => view.get("config", id),
  };
  const files = resolveFiles(task, sources, someNode);
  return files.ok ? undefined : refuse("invalid-argument", `ContainerSpec: ${files.message}`);
}

/** Runtimes other than containers reference their dependencies by ID. Only secrets and configs can be sent to nodes. */
function checkResourceReferences(
  { resourceReferences }: TaskSpec,
  view: ReadView,
): Refusal | undefined {
  for (const { resourceId, resourceType: type } of resourceReferences) {
    const table = type === "SECRET" ? "secret" : type === "CONFIG" ? "config" : undefined;
    if (table === undefined) {
      const why = "only secrets and configs can be referenced";
      return refuse("invalid-argument", `resource reference to ${type} ${resourceId}: ${why}`);
    }
    if (!getById(view, table, resourceId).ok) return refuseMissing(table, [resourceId]);
  }
  return undefined;
}

/** Both the ID and the name must match, because the name may have been reused since the client looked it up. */
function checkExistence({ secrets, configs }: ContainerSpec, view: ReadView): Refusal | undefined {
  const missingSecrets = secrets.filter(
    ({ secretId, secretName }) =>
      findUserSecret(view, secretId)?.spec.annotations.name !== secretName,
  );
  const missingConfigs = configs.filter(
    ({ configId, configName }) =>
      view.get("config", configId)?.spec.annotations.name !== configName,
  );
  return (
    refuseMissing(
      "secret",
      missingSecrets.map(({ secretName }) => secretName),
    ) ??
    refuseMissing(
      "config",
      missingConfigs.map(({ configName }) => configName),
    )
  );
}
