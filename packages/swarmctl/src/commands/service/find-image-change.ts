// Which version of its image a service gets, and with whose credentials nodes pull it.
import type { ContainerSpec, Placement, Platform, ServiceSpec } from "@swarmkit/proto/types";
import { defaultPlacement, isSameTag, parseImageName } from "@swarmkit/spec";
import { RpcError } from "../../client/rpc-error.ts";
import type { CommandContext } from "../../context.ts";
import { CliError } from "../../errors.ts";
import { changeTask, containerPart } from "./settings/parts.ts";

/** What the command line says about it. */
interface ImageValues {
  readonly image?: string;
  readonly noResolveImage?: boolean;
  readonly withRegistryAuth?: boolean;
  /** An image that its registry does not have is only a warning. */
  readonly mayBeMissing?: boolean;
  /** The registry has resolved another tag of the repository, so the image is not one that only the nodes have. */
  readonly isKnownRepository?: boolean;
}

/** What the flags make of a service's image. */
export interface ImageChange {
  readonly apply: (spec: ServiceSpec) => ServiceSpec;
  /** For stderr once the service is changed, line ends included; empty if all is well. */
  readonly warning: string;
}

/**
 * Asks the manager which version is meant, so that all nodes run the same one. Goes on without when the registry or
 * the manager cannot tell, but throws when the registry of the service's current image does not have the new one.
 * `present` is the container that the service has so far.
 */
export async function findImageChange(
  context: CommandContext,
  flags: ImageValues,
  present?: ContainerSpec,
): Promise<ImageChange> {
  const { image: given, noResolveImage } = flags;
  const login =
    flags.withRegistryAuth === true
      ? await findLogin(context, given ?? present?.image ?? "")
      : noLogin;
  const isFromRegistry = flags.isKnownRepository === true || wasResolvedThere(given ?? "", present);
  const known = { present, auth: login.auth, mustExist: isFromRegistry && !flags.mayBeMissing };
  const version =
    given === undefined || noResolveImage === true
      ? { image: given, platforms: isKept(given, present) ? undefined : [] }
      : await findVersion(context, given, known);
  return {
    warning: login.warning + (version.warning ?? ""),
    apply: (spec) => {
      const { container } = spec.task;
      const pullOptions =
        login.auth === undefined ? container?.pullOptions : { registryAuth: login.auth };
      const image = version.image ?? container?.image ?? "";
      const changed = containerPart.change(spec, { image, pullOptions });
      const placement = applyPlatforms(spec.task.placement, version.platforms);
      return changeTask(changed, { placement });
    },
  };
}

function isKept(given: string | undefined, present: ContainerSpec | undefined): boolean {
  return given === undefined || given === present?.image;
}

interface Login {
  readonly auth: string | undefined;
  readonly warning: string;
}

const noLogin: Login = { auth: undefined, warning: "" };

async function findLogin(context: CommandContext, image: string): Promise<Login> {
  const registry = parseImageName(image)?.registry;
  if (registry === undefined) return noLogin;
  const auth = await context.findRegistryAuth(registry);
  const warning =
    auth === undefined
      ? `Warning: you have no credentials for registry ${registry}: 'docker login' makes them\n`
      : "";
  return { auth, warning };
}

interface Version {
  /** Undefined for the one that the service has. */
  readonly image: string | undefined;
  /** Undefined for those that the service has. */
  readonly platforms: readonly Platform[] | undefined;
  readonly warning?: string;
}

interface Known {
  readonly present: ContainerSpec | undefined;
  readonly auth: string | undefined;
  readonly mustExist: boolean;
}

async function findVersion(
  { client }: CommandContext,
  image: string,
  { auth, mustExist, present }: Known,
): Promise<Version> {
  // The manager says what is wrong with a name when it is to keep it.
  if (parseImageName(image) === undefined) return { image, platforms: [] };
  const registryAuth = auth ?? findStoredAuth(image, present);
  try {
    return await client.call("ResolveImage", { image, registryAuth });
  } catch (error) {
    const why = explain(error, auth !== undefined);
    // Nodes would no longer agree on one version, and nobody knows of a newer one.
    const isKnown = present !== undefined && isPinnedVersionOf(present.image, image);
    const isMissing = error instanceof RpcError && error.status === "NOT_FOUND";
    if (isMissing && !isKnown && mustExist) throw missingImage(image, why);
    const result = isKnown
      ? "the service keeps the version that it has"
      : "each node runs what it has or finds by that name, which may be different versions";
    const warning = `Warning: image ${image} was not looked up (${why}): ${result}\n`;
    if (isKnown) return { image: present.image, platforms: undefined, warning };
    return { image, platforms: [], warning };
  }
}

/** Whether `pinned` has a digest that `image` stands for, as far as anyone knows without the registry. */
function isPinnedVersionOf(pinned: string, image: string): boolean {
  const [known, wanted] = [parseImageName(pinned)?.digest, parseImageName(image)?.digest];
  if (known === undefined || (wanted !== undefined && wanted !== known)) return false;
  return image === pinned || isSameTag(image, pinned);
}

/** Then the service's images come from that registry, and are not loaded on each node. */
function wasResolvedThere(image: string, present: ContainerSpec | undefined): boolean {
  return present?.image.includes("@") === true && isSameRegistry(image, present.image);
}

function missingImage(image: string, why: string): CliError {
  return new CliError("not-found", {
    what: `cannot update to image ${image}`,
    why,
    remedy:
      "correct the name or push the image; if the nodes already have it, give --no-resolve-image",
  });
}

/** A service's credentials are for the registry of its image alone. */
function findStoredAuth(image: string, present: ContainerSpec | undefined): string {
  return isSameRegistry(image, present?.image ?? "")
    ? (present?.pullOptions?.registryAuth ?? "")
    : "";
}

function isSameRegistry(left: string, right: string): boolean {
  return parseImageName(left)?.registry === parseImageName(right)?.registry;
}

/** Why there is no answer. Throws the error if the command cannot go on either. */
function explain(error: unknown, hasLogin: boolean): string {
  if (error instanceof CliError && error.kind === "timeout") return error.parts.why;
  if (!(error instanceof RpcError)) throw error;
  if (error.status === "UNIMPLEMENTED") return "this manager cannot ask registries";
  const isRefused = error.status === "FAILED_PRECONDITION" && !hasLogin;
  return isRefused ? `${error.message}; --with-registry-auth gives yours` : error.message;
}

/** Platforms are the image's: those of the one before would keep tasks from their nodes. */
function applyPlatforms(
  placement: Placement | undefined,
  platforms: readonly Platform[] | undefined,
): Placement | undefined {
  if (platforms === undefined) return placement;
  if (placement === undefined && platforms.length === 0) return undefined;
  return { ...defaultPlacement, ...placement, platforms };
}
