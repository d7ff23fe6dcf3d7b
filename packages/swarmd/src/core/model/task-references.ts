import type { ConfigReference, SecretReference, Task } from "@swarmkit/proto/types";

/** The secrets and configs that a task receives as files. */
export interface TaskReferences {
  readonly secrets: readonly SecretReference[];
  readonly configs: readonly ConfigReference[];
}

/**
 * Returns the secrets and configs that a task references. A generic runtime references them only by ID, so the IDs are
 * used as file names.
 */
export function taskReferences({ spec }: Pick<Task, "spec">): TaskReferences {
  const { container, generic, resourceReferences } = spec;
  if (generic === undefined) return container ?? { secrets: [], configs: [] };
  const idsOf = (type: "SECRET" | "CONFIG"): readonly string[] =>
    resourceReferences
      .filter(({ resourceType }) => resourceType === type)
      .map(({ resourceId }) => resourceId);
  const fileOf = (name: string) => ({ name, uid: "0", gid: "0", mode: 0o400 });
  return {
    secrets: idsOf("SECRET").map((id) => ({ secretId: id, secretName: id, file: fileOf(id) })),
    configs: idsOf("CONFIG").map((id) => ({ configId: id, configName: id, file: fileOf(id) })),
  };
}
