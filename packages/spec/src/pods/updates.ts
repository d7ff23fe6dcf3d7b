// Relates the members of a pod to those of its earlier version.
import type { TaskSpec } from "@swarmkit/proto/types";
import { listMembers, type MemberRole, mapMembers } from "./members.ts";

/** The main container has no name until the service becomes a pod. */
export function findCounterpart(
  { kind, name }: MemberRole,
  before: TaskSpec | undefined,
): TaskSpec | undefined {
  const earlier = before === undefined ? [] : listMembers(before);
  return earlier.find((one) => one.kind === kind && (kind === "MAIN" || one.name === name))?.spec;
}

/** Gives each member that has no registry credentials those that it had before, if `mayKeep` accepts its new image. */
export function keepCredentials(
  spec: TaskSpec,
  before: TaskSpec | undefined,
  mayKeep: (image: string, oldImage: string) => boolean,
): TaskSpec {
  if (spec.container === undefined || before?.container?.pullOptions === undefined) return spec;
  const { container } = mapMembers(spec, (member) => {
    const [own, old] = [member.spec.container, findCounterpart(member, before)?.container];
    if (!own || !old || own.pullOptions?.registryAuth || !mayKeep(own.image, old.image))
      return member.spec;
    return { ...member.spec, container: { ...own, pullOptions: old.pullOptions } };
  });
  // Joining also reorders lists, which would replace the tasks, and drops items that validation must see.
  return { ...spec, container: { ...spec.container, pullOptions: container?.pullOptions } };
}
