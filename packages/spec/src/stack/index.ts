// Stacks: which services belong together, and how they depend on each other.
export { findRefusedField } from "../checks/refused-field.ts";
export {
  type Dependencies,
  type DependencyCondition,
  dependenciesLabel,
  dependenciesOf,
  formatDependencies,
} from "../dependencies.ts";
export { type AwaitedService, awaitedServicesOf, formatAwaited } from "./awaited-services.ts";
export { imageLabel, restartsLabel, stackLabel, stackOf } from "./labels.ts";
