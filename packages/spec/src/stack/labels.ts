// By which labels tools know what belongs to a stack. They are Docker's.

/** The stack's name, on everything that belongs to one. */
export const stackLabel = "com.docker.stack.namespace";
/** What the file calls a service's image, before a registry was asked for its version. */
export const imageLabel = "com.docker.stack.image";
/**
 * Ours: the restarts that a service's last change requires of its dependents. It is written with the change, so that a
 * deployment that is interrupted between the two can be resumed.
 */
export const restartsLabel = "swarmkit.ts.restart-dependents";

interface Described {
  readonly spec: { readonly annotations: { readonly labels: Readonly<Record<string, string>> } };
}

/** Undefined for what belongs to none. */
export function stackOf({ spec }: Described): string | undefined {
  const { labels } = spec.annotations;
  return Object.hasOwn(labels, stackLabel) ? labels[stackLabel] : undefined;
}
