// What makes services an application: which belong together, and which need which.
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
