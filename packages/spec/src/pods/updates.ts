// Relates the members of a pod to those of its earlier version.
import type { ContainerSpec, Service, ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { repositoryOf } from "../image-name.ts";
import { findRegistry, readRegistryCredentials } from "../registry-credentials.ts";
import { isJob } from "../service-mode.ts";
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
  if (before?.container?.pullOptions === undefined) return spec;
  return replaceCredentials(spec, (own, role) => {
    const old = findCounterpart(role, before)?.container;
    return old && !own.pullOptions?.registryAuth && mayKeep(own.image, old.image) ? old : undefined;
  });
}

/** A deployer must not open another repository with the credentials that an administrator has stored. */
export type CredentialReach = "registry" | "repository";

/**
 * Gives an earlier version the credentials that are now in use for each image's registry, because its own may have
 * expired. Each container prefers those of its counterpart in `current`, and then those for its repository.
 */
export function withCurrentCredentials(
  earlier: ServiceSpec,
  current: readonly ServiceSpec[],
  reach: CredentialReach = "registry",
): ServiceSpec {
  const holders = current
    // A deployment does not renew the credentials of an unchanged job.
    .filter((spec) => !isJob(spec) || isJob(earlier))
    .flatMap(({ task }) => (task.container?.pullOptions ? listMembers(task) : []))
    .flatMap(({ spec }) => (spec.container?.pullOptions?.registryAuth ? spec.container : []));
  if (holders.length === 0) return earlier;
  const same = current.find(({ annotations }) => annotations.name === earlier.annotations.name);
  const task = replaceCredentials(earlier.task, (own, role) => {
    const { image } = own;
    if (image === "") return undefined;
    const registry = findRegistry(image);
    const repository = repositoryOf(image);
    const sharesRepository = (one: ContainerSpec): boolean =>
      repositoryOf(one.image) === repository;
    // The token of another account may be limited to its repository.
    const isRenewal = (one: ContainerSpec): boolean =>
      reach === "registry" && [undefined, accountOf(one)].includes(accountOf(own));
    const fits = (one: ContainerSpec): boolean =>
      (sharesRepository(one) || isRenewal(one)) &&
      findRegistry(one.image, one.pullOptions?.registryAuth) === registry;
    const counterpart = findCounterpart(role, same?.task)?.container;
    if (counterpart && fits(counterpart)) return counterpart;
    return holders.filter(sharesRepository).find(fits) ?? holders.find(fits);
  });
  return { ...earlier, task };
}

function accountOf({ pullOptions }: ContainerSpec): string | undefined {
  return readRegistryCredentials(pullOptions?.registryAuth ?? "")?.username;
}

/** The services that were written last have the newest credentials. */
export function listCredentialSources(services: readonly Service[]): readonly ServiceSpec[] {
  return services
    .toSorted((left, right) => right.meta.version.index - left.meta.version.index)
    .map(({ spec }) => spec);
}

function replaceCredentials(
  spec: TaskSpec,
  findSource: (own: ContainerSpec, role: MemberRole) => ContainerSpec | undefined,
): TaskSpec {
  if (spec.container === undefined) return spec;
  const { container } = mapMembers(spec, (member) => {
    const own = member.spec.container;
    const pullOptions = own && findSource(own, member)?.pullOptions;
    return own && pullOptions
      ? { ...member.spec, container: { ...own, pullOptions } }
      : member.spec;
  });
  // Joining also reorders lists, which would replace the tasks, and drops items that validation must see.
  return { ...spec, container: { ...spec.container, pullOptions: container?.pullOptions } };
}
