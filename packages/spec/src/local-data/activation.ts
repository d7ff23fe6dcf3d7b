// What the leader and a node agree on about the request that replaces data with a staging volume's.
import { toVolumeName } from "./directories.ts";

/** On a node without this feature, a repeated `activate` request can destroy data. */
export const repeatableActivationFeature = "repeatable-activation";

/** Names the volume in which the activation of `staging` keeps the previous data of a volume or a path. */
export function toKeptName(nameOrPath: string, staging: string): string {
  return `${toVolumeName(nameOrPath)}.replaced-${staging.split("-").at(-1)}`;
}
