// Completes a service spec as Docker Engine does: resolves network IDs and registry credentials and, for old clients
// and pushed images, the image digest.
import { isDeepStrictEqual } from "node:util";
import type {
  Network,
  NetworkAttachmentConfig,
  ResolveImageRequest,
  Service,
  ServiceSpec,
  TaskSpec,
} from "@swarmkit/proto/types";
import { parseImageName } from "@swarmkit/spec";
import { isPushedImage } from "@swarmkit/spec/images";
import { keepCredentials, listMembers } from "@swarmkit/spec/pods";
import { stackOf } from "@swarmkit/spec/stack";
import { isEqual } from "../../../core/lib/equal.ts";
import { messageOf } from "../../base/message-of.ts";
import { ApiProblem } from "../http/api-problem.ts";
import type { ApiCall } from "../http/route.ts";
import { resolveFileVersions } from "./file-versions.ts";
import { findObject } from "./find-object.ts";
import { keepDigest } from "./kept-digests.ts";
import type { SwarmClient } from "./swarm-client.ts";

/** Clients resolve the image digest themselves from this API version on. */
const resolvingSince = 30;

interface Facts {
  readonly call: ApiCall;
  readonly swarm: SwarmClient;
  /** The stored service, for an update. */
  readonly stored?: Service;
}

export async function completeService(
  spec: ServiceSpec,
  facts: Facts,
): Promise<{ readonly spec: ServiceSpec; readonly warnings: readonly string[] }> {
  const { task } = spec;
  const networks = await findNetworks(task.networks, facts);
  if (task.container === undefined) {
    return { spec: { ...spec, task: { ...task, networks } }, warnings: [] };
  }
  const header = facts.call.request.headers["x-registry-auth"];
  const given = typeof header === "string" ? header : "";
  const source = findCredentialSource(facts, given);
  const known = source && listMembers(source)[0].spec.container?.pullOptions?.registryAuth;
  const registryAuth = given || (known ?? "");
  const { image, warnings } = await resolveImage(
    { image: task.container.image, registryAuth, stack: stackOf({ spec }) ?? "" },
    facts,
  );
  const pullOptions = registryAuth === "" ? undefined : { registryAuth };
  const { warnings: outdated, ...files } = await resolveFileVersions(
    task.container,
    facts.call,
    facts.swarm,
  );
  const before = facts.stored?.spec.task.container;
  const secrets = keepOrder(files.secrets, before?.secrets);
  const configs = keepOrder(files.configs, before?.configs);
  const container = { ...task.container, secrets, configs, image, pullOptions };
  // Docker's clients know only the main container, so the other members of a pod keep their credentials.
  const whole = keepCredentials({ ...task, container, networks }, source, () => true);
  const kept = await keepDigest(facts.swarm, spec, { ...spec, task: whole }, facts.stored?.spec);
  return { spec: kept.spec, warnings: [...warnings, ...outdated, ...kept.warnings] };
}

/** The Docker CLI sends several references to one object in random order, and a new order would replace the tasks. */
function keepOrder<T>(posted: readonly T[], stored: readonly T[] = []): readonly T[] {
  const isSame =
    posted.length === stored.length && stored.every((old) => posted.some((it) => isEqual(it, old)));
  return isSame ? stored : posted;
}

/** Returns the spec that `registryAuthFrom` names. As in Docker, the request's own credentials override that parameter. */
function findCredentialSource({ call, stored }: Facts, given: string): TaskSpec | undefined {
  if (given !== "") return stored?.spec.task;
  const from = call.query.get("registryAuthFrom") ?? "";
  if (!["", "spec", "previous-spec"].includes(from)) {
    throw new ApiProblem(400, `unsupported registryAuthFrom value: ${from}`);
  }
  const spec = from === "previous-spec" ? stored?.previousSpec : stored?.spec;
  return spec?.task;
}

async function findNetworks(
  networks: readonly NetworkAttachmentConfig[],
  { stored, swarm }: Facts,
): Promise<readonly NetworkAttachmentConfig[]> {
  const find = async (attachment: NetworkAttachmentConfig): Promise<NetworkAttachmentConfig> => {
    const { id } = await findNetwork(attachment.target, swarm);
    // Docker's JSON has no field for a fixed address, so a changed attachment keeps the stored one.
    const { addresses } =
      stored?.spec.task.networks.find(({ target }) => target === id) ?? attachment;
    return { ...attachment, addresses, target: id };
  };
  return await Promise.all(networks.map(find));
}

/** Docker reports an unknown network in a service spec with status 500, not 404. */
async function findNetwork(word: string, swarm: SwarmClient): Promise<Network> {
  try {
    return await findObject(swarm, "network", word);
  } catch (error) {
    if (!(error instanceof ApiProblem && error.status === 404)) throw error;
    throw new ApiProblem(500, error.message, { cause: error });
  }
}

async function resolveImage(
  request: ResolveImageRequest,
  { call, stored, swarm }: Facts,
): Promise<{ readonly image: string; readonly warnings: readonly string[] }> {
  const { image } = request;
  // A client's own lookup names no stack, so it fails for a name that depends on the stack.
  const needsDigest = isPushedImage(image) && !image.includes("@");
  // Docker's client rewrites the name in every update, and the manager would take the new spelling for a new version.
  const known = stored?.spec.task.container?.image;
  if (
    known !== undefined &&
    !needsDigest &&
    isDeepStrictEqual(parseImageName(known) ?? known, parseImageName(image) ?? image)
  )
    return { image: known, warnings: [] };
  if (call.version >= resolvingSince && !needsDigest) return { image, warnings: [] };
  try {
    return {
      image: (await swarm.call("ResolveImage", request)).image,
      warnings: [],
    };
  } catch (error) {
    const reason = messageOf(error);
    const effect =
      "Each node will pull the image independently, and may run a different version of it";
    return { image, warnings: [`unable to pin image ${image} to digest: ${reason}. ${effect}`] };
  }
}
