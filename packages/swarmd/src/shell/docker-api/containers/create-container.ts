// `containers/create`: validates the request, and creates a standalone container or, where none can run, a service.
import type { Network } from "@swarmkit/proto/types";
import {
  type Constraints,
  constrainToFiles,
  relaxForFiles,
} from "../../../core/docker-api/choose-node.ts";
import type { CreateBody, EndpointConfig } from "../../../core/docker-api/create-body.ts";
import { createFields } from "../../../core/docker-api/create-fields.ts";
import {
  checkEndpoint,
  isBuiltInNetwork,
  toSettings,
} from "../../../core/docker-api/endpoint-config.ts";
import { hostPaths } from "../../../core/docker-api/host-dependencies.ts";
import { readFields } from "../../../core/docker-api/read-fields.ts";
import { type Answer, answerPlainJson } from "../http/answer.ts";
import { ApiProblem, take, toProblem } from "../http/api-problem.ts";
import { readJsonText } from "../http/read-request.ts";
import { findNetwork } from "../swarm/built-in-networks.ts";
import { chooseServiceName } from "../swarm/service-name.ts";
import { checkName } from "./container-names.ts";
import type { Engines } from "./engines.ts";
import { resolveImage } from "./image-names.ts";
import { readPlacement } from "./placement-expressions.ts";
import { createRun } from "./runs/run-lifecycle.ts";
import type { RunPlace, RunRequest } from "./runs/run-spec.ts";
import {
  type CreatedContainer,
  createStandalone,
  isImageMissing,
} from "./standalone/create-standalone.ts";
import { warnOfRunImage } from "./standalone/provide-images.ts";

export async function createContainer(engines: Engines): Promise<Answer> {
  try {
    return await create(engines);
  } catch (error) {
    const { message, status } = toProblem(error);
    // The Docker CLI takes every 404 for a missing image, and would report a failed pull instead.
    throw status === 404 && !isImageMissing(error) ? new ApiProblem(400, message) : error;
  }
}

async function create(engines: Engines): Promise<Answer> {
  const { call } = engines;
  const request = take(readFields<CreateBody>(await readJsonText(call), createFields));
  if (!request.body.Image) throw new ApiProblem(400, "Config.Image is required");
  const name = call.query.get("name")?.replace(/^\//, "") || chooseServiceName();
  await checkName(engines, name);
  const { place, warnings } = await readPlacement(engines, request.body);
  const { constraints, hardConstraints, env: Env, labels: Labels } = place;
  const { body, networks } = await resolveNetworks(engines, { ...request.body, Env, Labels });
  const container = {
    name,
    body,
    constraints,
    hardConstraints,
    networks,
    newestField: request.newest,
  };
  const { Id, Warnings } =
    (await createStandalone(engines, container)) ??
    (await createAsService(engines, name, { body, used: request.used }, place));
  return answerPlainJson({ Id, Warnings: [...request.warnings, ...warnings, ...Warnings] }, 201);
}

async function createAsService(
  engines: Engines,
  name: string,
  request: RunRequest,
  place: RunPlace & Constraints,
): Promise<CreatedContainer> {
  const { HostConfig = {}, Image = "" } = request.body;
  const Warnings = [warnOfRun(name), warnOfRunImage(await resolveImage(engines, Image))];
  let { constraints } = place;
  if (hostPaths(HostConfig).length > 0) {
    const node = await engines.node(engines.localNodeId);
    const relaxed = relaxForFiles(place, node);
    constraints = constrainToFiles(relaxed.constraints, node);
    Warnings.push(...relaxed.warnings);
  }
  return { Id: await createRun(engines, name, request, { ...place, constraints }), Warnings };
}

function warnOfRun(name: string): string {
  const reason =
    name.length > 1
      ? "no suitable node supports standalone containers"
      : "Docker requires names of at least two characters";
  return `${reason}, so this container runs as a service, and each start recreates it`;
}

/** Replaces references to swarm networks with their names, which are the same on every engine. */
async function resolveNetworks(
  { swarm }: Engines,
  body: CreateBody,
): Promise<{ readonly body: CreateBody; readonly networks: readonly Network[] }> {
  const networks = new Map<string, Network>();
  const resolve = async (reference: string, config: EndpointConfig): Promise<string> => {
    if (isBuiltInNetwork(reference)) return reference;
    const network = await findNetwork(swarm, reference);
    const { name } = network.spec.annotations;
    if (isBuiltInNetwork(name)) return name;
    take(checkEndpoint(network, config));
    networks.set(name, network);
    return name;
  };
  const mode = body.HostConfig?.NetworkMode ?? "";
  const NetworkMode = await resolve(mode, { MacAddress: body.MacAddress ?? "" });
  const endpoints: [string, EndpointConfig][] = [];
  for (const [reference, config] of Object.entries(body.NetworkingConfig?.EndpointsConfig ?? {})) {
    endpoints.push([await resolve(reference, config), toSettings(config)]);
  }
  const HostConfig = { ...body.HostConfig, NetworkMode };
  const NetworkingConfig = { EndpointsConfig: Object.fromEntries(endpoints) };
  return { body: { ...body, HostConfig, NetworkingConfig }, networks: [...networks.values()] };
}
