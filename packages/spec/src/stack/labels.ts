// The labels that identify the objects of a stack. They are the same as Docker's.
import { readLabel, serviceMarkers } from "../labels.ts";

/** The stack's name, set on every object in the stack. */
export const stackLabel = "com.docker.stack.namespace";
/** A service's image as written in the Compose file, before it was resolved to a digest. */
export const imageLabel = "com.docker.stack.image";
/**
 * Not a Docker label. Lists the restarts of dependent services that this service's last update requires. It is written
 * together with the update, so that a deployment interrupted between the two steps can be resumed.
 */
export const restartsLabel: string = serviceMarkers.restartDependents;

interface Described {
  readonly spec: { readonly annotations: { readonly labels: Readonly<Record<string, string>> } };
}

/** Returns undefined for an object that is not part of a stack. */
export function stackOf({ spec }: Described): string | undefined {
  return readLabel(spec.annotations.labels, stackLabel);
}
