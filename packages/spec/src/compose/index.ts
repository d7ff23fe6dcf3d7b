// Loads, validates and prints Compose files, and converts them to swarm specs.
export { fromSwarm } from "./convert/from-swarm.ts";
export { toServiceName } from "./convert/names.ts";
export { toStack } from "./convert/stack.ts";
export type {
  BindSource,
  BuildPaths,
  Stack,
  StackData,
  StackDependency,
  StackNetwork,
  StackService,
  StackVolume,
} from "./convert/types.ts";
export { type KeyHint, listKeys } from "./list-keys.ts";
export type { FileAnswer, Loading } from "./load/files.ts";
export {
  findProjectName,
  type LoadedProject,
  loadProject,
  type ProjectOptions,
} from "./load/project.ts";
export type { VariableUse } from "./load/stored-variables.ts";
export { parseEnvFile } from "./source/env-file.ts";
export { formatPlace, type Place } from "./source/place.ts";
export { type Problem, Problems } from "./source/problems.ts";
export { readYaml } from "./source/read-yaml.ts";
export { Budget } from "./source/size.ts";
export type { Entry, MappingNode, Tree } from "./source/tree.ts";
export { formatProject } from "./to-output.ts";
