// Resolves a service's image to a digest and finds the registry credentials that nodes pull it with.

import { findRecord } from "@swarmkit/proto/records";
import type { ContainerSpec, Placement, Platform, ServiceSpec } from "@swarmkit/proto/types";
import { defaultPlacement, isSameTag, parseImageName } from "@swarmkit/spec";
import { isPushedImage, tagKey, tagRecords, toPushedName } from "@swarmkit/spec/images";
import { findResource, type SwarmState } from "@swarmkit/spec/swarm-state";
import { CliError } from "../../base/errors.ts";
import { RpcError } from "../../client/rpc-error.ts";
import type { Message } from "../../view-model/steps.ts";
import type { CommandContext } from "../command/context.ts";
import { changeContainer, changeTask } from "./change-spec.ts";

/** The image-related flags. */
export interface ImageValues {
  readonly image?: string;
  /** The service's stack, whose own images take part in the lookup. */
  readonly stack?: string | undefined;
  readonly noResolveImage?: boolean;
  /** Has the tags of the pushed images, if the caller has read them. */
  readonly records?: SwarmState | undefined;
  /** With `noResolveImage`, use the nodes' image even if the swarm has one of that name. */
  readonly isLocal?: boolean;
  readonly withRegistryAuth?: boolean;
  /** Treat an image that is missing from its registry as a warning. */
  readonly mayBeMissing?: boolean;
  /** The registry resolved another tag of this repository, so the image is not local to the nodes. */
  readonly isKnownRepository?: boolean;
  /** The caller knows which image to run if the lookup fails, so a failure needs no warning. */
  readonly isOptional?: boolean;
}

/** The effect of the flags on a service's image. */
export interface ImageChange {
  readonly apply: (spec: ServiceSpec) => ServiceSpec;
  /** The manager's answer. Undefined if there was no lookup, or if it failed. */
  readonly resolved: string | undefined;
  /** Whether the registry has answered that it does not have the image. */
  readonly isMissing: boolean;
  /** To report after the update. */
  readonly warnings: readonly Message[];
}

/**
 * Asks the manager to resolve the image to a digest, so that all nodes run the same version. Continues without a digest
 * if the lookup fails, but throws if the registry of the service's current image does not have the new one. `present`
 * is the service's current container spec.
 */
export async function findImageChange(
  context: CommandContext,
  flags: ImageValues,
  present?: ContainerSpec,
): Promise<ImageChange> {
  const { image: given } = flags;
  const login =
    flags.withRegistryAuth === true
      ? await findLogin(context, given ?? present?.image ?? "")
      : noLogin;
  const isFromRegistry = flags.isKnownRepository === true || wasResolvedThere(given ?? "", present);
  const mustExist = isFromRegistry && !flags.mayBeMissing && !flags.isOptional;
  const known = { present, auth: login.auth, mustExist, stack: flags.stack ?? "" };
  const isLookedUp = given !== undefined && (await needsLookup(context, given, flags));
  const version: Version = isLookedUp
    ? await findVersion(context, given, known)
    : { image: given, platforms: isKept(given, present) ? undefined : [] };
  return {
    resolved: isLookedUp && version.warning === undefined ? version.image : undefined,
    isMissing: version.isMissing === true,
    warnings: login.warnings.concat(flags.isOptional ? [] : (version.warning ?? [])),
    apply: (spec) => {
      const { container } = spec.task;
      const pullOptions =
        login.auth === undefined ? container?.pullOptions : { registryAuth: login.auth };
      const image = version.image ?? container?.image ?? "";
      const changed = changeContainer(spec, { image, pullOptions });
      const placement = applyPlatforms(spec.task.placement, version.platforms);
      return changeTask(changed, { placement });
    },
  };
}

/** Nodes can fetch a pushed image only by its digest, and the manager knows that without asking a registry. */
async function needsLookup(
  context: CommandContext,
  image: string,
  flags: ImageValues,
): Promise<boolean> {
  if (flags.noResolveImage !== true) return true;
  const name = toPushedName(image);
  if (name === undefined || image.includes("@") || flags.isLocal === true) return false;
  if (isPushedImage(image)) return true;
  const { records, stack } = flags;
  const keys = [...new Set([tagKey(name), tagKey(name, stack)])];
  if (records !== undefined) return keys.some((key) => findResource(records, tagRecords, key));
  try {
    const tags = await Promise.all(keys.map((key) => findRecord(context.client, tagRecords, key)));
    return tags.some((tag) => tag !== undefined);
  } catch (error) {
    // Managers that cannot store images do not know the method, or the kind of record.
    const statuses = ["UNIMPLEMENTED", "INVALID_ARGUMENT"];
    if (error instanceof RpcError && statuses.includes(error.status)) return false;
    throw error;
  }
}

function isKept(given: string | undefined, present: ContainerSpec | undefined): boolean {
  return given === undefined || given === present?.image;
}

interface Login {
  readonly auth: string | undefined;
  readonly warnings: readonly Message[];
}

const noLogin: Login = { auth: undefined, warnings: [] };

async function findLogin(context: CommandContext, image: string): Promise<Login> {
  const registry = parseImageName(image)?.registry;
  if (registry === undefined) return noLogin;
  const auth = await context.findRegistryAuth(registry);
  const text = `no credentials found for registry ${registry}; run 'docker login' first`;
  return { auth, warnings: auth === undefined ? [{ kind: "warning", text }] : [] };
}

interface Version {
  /** Undefined to keep the current image. */
  readonly image: string | undefined;
  /** Undefined to keep the current platforms. */
  readonly platforms: readonly Platform[] | undefined;
  readonly warning?: Message;
  readonly isMissing?: boolean;
}

interface Known {
  readonly present: ContainerSpec | undefined;
  readonly auth: string | undefined;
  readonly mustExist: boolean;
  readonly stack: string;
}

async function findVersion(
  { client }: CommandContext,
  image: string,
  { auth, mustExist, present, stack }: Known,
): Promise<Version> {
  // The manager reports an invalid image name when it validates the spec.
  if (parseImageName(image) === undefined) return { image, platforms: [] };
  const registryAuth = auth ?? findStoredAuth(image, present);
  try {
    return await client.call("ResolveImage", { image, registryAuth, stack });
  } catch (error) {
    const why = explain(error, auth !== undefined);
    // Keep the existing digest. Dropping it could leave nodes on different versions, and no newer one is known.
    const isKnown = present !== undefined && isPinnedVersionOf(present.image, image);
    const isMissing = error instanceof RpcError && error.status === "NOT_FOUND";
    if (isMissing && isPushedImage(image)) throw missingPush(image);
    if (isMissing && !isKnown && mustExist) throw missingImage(image, why);
    const result = isKnown
      ? "the service keeps its current digest"
      : "each node resolves the tag itself, so nodes may run different versions";
    const text = `cannot resolve image ${image} (${why}): ${result}`;
    const warning = { kind: "warning", text } as const;
    if (isKnown) return { image: present.image, platforms: undefined, warning, isMissing };
    return { image, platforms: [], warning, isMissing };
  }
}

/** Whether `pinned` is `image` with a digest, as far as can be determined without the registry. */
function isPinnedVersionOf(pinned: string, image: string): boolean {
  const [known, wanted] = [parseImageName(pinned)?.digest, parseImageName(image)?.digest];
  if (known === undefined || (wanted !== undefined && wanted !== known)) return false;
  return image === pinned || isSameTag(image, pinned);
}

/** Whether the current image was resolved by the same registry, and so was not preloaded on the nodes. */
function wasResolvedThere(image: string, present: ContainerSpec | undefined): boolean {
  return present?.image.includes("@") === true && isSameRegistry(image, present.image);
}

function missingImage(image: string, why: string): CliError {
  return new CliError("not-found", {
    what: `cannot update to image ${image}`,
    why,
    remedy: "fix the name or push the image; if the nodes already have it, use --no-resolve-image",
  });
}

function missingPush(image: string): CliError {
  return new CliError("not-found", {
    what: `cannot use image ${image}`,
    why: "it has not been pushed to the swarm",
    remedy: "see 'swarmctl image ls' and 'swarmctl image push'",
  });
}

/** A service's stored credentials are only sent to the registry of its current image. */
function findStoredAuth(image: string, present: ContainerSpec | undefined): string {
  return isSameRegistry(image, present?.image ?? "")
    ? (present?.pullOptions?.registryAuth ?? "")
    : "";
}

function isSameRegistry(left: string, right: string): boolean {
  return parseImageName(left)?.registry === parseImageName(right)?.registry;
}

/** Explains why the lookup failed. Rethrows errors that are fatal to the command. */
function explain(error: unknown, hasLogin: boolean): string {
  if (error instanceof CliError && error.kind === "timeout") return error.parts.why;
  if (!(error instanceof RpcError)) throw error;
  if (error.status === "UNIMPLEMENTED") return "this manager does not support registry lookups";
  const isRefused = error.status === "FAILED_PRECONDITION" && !hasLogin;
  return isRefused
    ? `${error.message}; use --with-registry-auth to send your credentials`
    : error.message;
}

/** Platforms belong to the image. Keeping those of the previous image could exclude suitable nodes. */
function applyPlatforms(
  placement: Placement | undefined,
  platforms: readonly Platform[] | undefined,
): Placement | undefined {
  if (platforms === undefined) return placement;
  if (placement === undefined && platforms.length === 0) return undefined;
  return { ...defaultPlacement, ...placement, platforms };
}
