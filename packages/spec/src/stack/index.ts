// Stacks: which services belong together, and how they depend on each other.
export { findRefusedField } from "../checks/refused-field.ts";
export { dependenciesLabel, dependenciesOf } from "../dependencies.ts";
export type { DependencyCondition } from "../policies/dependencies-type.ts";
export { type AwaitedService, awaitedServicesOf, formatAwaited } from "./awaited-services.ts";
export { imageLabel, restartsLabel, stackLabel, stackOf } from "./labels.ts";
export { placeholderId, readPlaceholderName } from "./placeholders.ts";
export {
  findNewest,
  numberOf,
  seriesOf,
  versionPrefixLengthMax,
  withoutDigest,
} from "./version-names.ts";
