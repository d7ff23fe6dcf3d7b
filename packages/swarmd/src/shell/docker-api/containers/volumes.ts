// Volume routes: cluster volumes by name, and local volumes as `NODE/NAME`.
import type { Node } from "@swarmkit/proto/types";
import { parseJson, readVolumeSpec, toDockerVolume } from "@swarmkit/spec/docker";
import { writeJson } from "@swarmkit/spec/template";
import { type Answer, answerEmpty, answerJson, answerPlainJson } from "../http/answer.ts";
import { ApiProblem, toProblem } from "../http/api-problem.ts";
import { isAsked, readJsonText, readObjectVersion } from "../http/read-request.ts";
import type { ApiCall, Route } from "../http/route.ts";
import { findObject } from "../swarm/find-object.ts";
import { convertSpec, readSpec } from "../swarm/read-spec.ts";
import { type Engines, hostOf } from "./engines.ts";
import { withoutOptions } from "./for-readers.ts";
import { askable } from "./images.ts";

/** The API version that introduced cluster volumes. */
const clusterSince = 42;

interface LocalVolume {
  readonly Name: string;
}

export function volumeRoutes(open: (call: ApiCall) => Engines): readonly Route[] {
  return [
    { method: "GET", path: "/volumes", answer: (call) => listVolumes(open(call)) },
    { method: "POST", path: "/volumes/create", answer: (call) => createVolume(open(call)) },
    { method: "GET", path: "/volumes/{id...}", answer: (call) => inspectVolume(open(call)) },
    {
      method: "PUT",
      path: "/volumes/{id}",
      since: clusterSince,
      answer: async (call) => {
        const volumeVersion = readObjectVersion(call, "volume");
        const { swarm } = open(call);
        const found = await findObject(swarm, "volume", call.parameters["id"] ?? "");
        const spec = await readSpec(call, "VolumeSpec", readVolumeSpec, found.spec);
        await swarm.call("UpdateVolume", { volumeId: found.id, volumeVersion, spec });
        return answerEmpty();
      },
    },
    { method: "DELETE", path: "/volumes/{id...}", answer: (call) => removeVolume(open(call)) },
  ];
}

async function listVolumes(engines: Engines): Promise<Answer> {
  const { call, swarm } = engines;
  const path = `/volumes?${call.query}`;
  const [{ answers, problems }, { volumes }] = await Promise.all([
    engines.askAll<{ readonly Volumes: readonly LocalVolume[] | null }>(path),
    call.version < clusterSince ? { volumes: [] } : swarm.call("ListVolumes"),
  ]);
  const local = answers.flatMap(({ node, value }) =>
    (value.Volumes ?? []).map((volume) => withoutOptions(nameByNode(volume, node), call)),
  );
  const shared = volumes.map((volume) => JSON.parse(writeJson(toDockerVolume(volume))) as unknown);
  const warnings = problems.length === 0 ? null : problems;
  return answerPlainJson({ Volumes: [...local, ...shared], Warnings: warnings });
}

function nameByNode(volume: LocalVolume, node: Node): LocalVolume {
  return { ...volume, Name: `${hostOf(node)}/${volume.Name}` };
}

/** A local volume is created on every node, because a task that mounts it can be scheduled on any of them. */
async function createVolume(engines: Engines): Promise<Answer> {
  const { call, swarm } = engines;
  const text = await readJsonText(call);
  const json = parseJson(text);
  if (!json.ok) throw new ApiProblem(400, json.message);
  if (/"ClusterVolumeSpec"\s*:\s*\{/i.test(text)) {
    const request = { apiVersion: call.version };
    const spec = convertSpec("VolumeSpec", readVolumeSpec, json.value, request);
    const { volume } = await swarm.call("CreateVolume", { spec });
    return volume === undefined ? answerEmpty(201) : answerJson(toDockerVolume(volume), 201);
  }
  const [first] = await engines.commandAll<LocalVolume>("POST", "/volumes/create", text);
  return answerPlainJson(first?.value, 201);
}

async function inspectVolume(engines: Engines): Promise<Answer> {
  const { call } = engines;
  const name = call.parameters["id"] ?? "";
  const { node, volume } = await splitName(engines, name);
  const path = `/volumes/${encodeURIComponent(volume)}`;
  if (node !== undefined) {
    const found = await engines.ask<LocalVolume>(node, path);
    return answerPlainJson(withoutOptions(nameByNode(found, node), call));
  }
  const { answers } = await engines.askAll<LocalVolume>(path);
  const [local] = answers;
  if (local !== undefined) return answerPlainJson(withoutOptions(local.value, call));
  return answerJson(toDockerVolume(await findShared(engines, name)));
}

async function findShared(
  { swarm }: Engines,
  name: string,
): Promise<Parameters<typeof toDockerVolume>[0]> {
  try {
    return await findObject(swarm, "volume", name);
  } catch (error) {
    if (!(error instanceof ApiProblem && error.status === 404)) throw error;
    throw new ApiProblem(404, `get ${name}: no such volume`, { cause: error });
  }
}

async function splitName(
  { swarm }: Engines,
  name: string,
): Promise<{ readonly node: Node | undefined; readonly volume: string }> {
  const [, host, volume] = /^([^/]+)\/(.+)$/.exec(name) ?? [];
  if (host === undefined || volume === undefined) return { node: undefined, volume: name };
  return { node: await findObject(swarm, "node", host), volume };
}

/** Without a node prefix, removes the volume from every node that has it. */
async function removeVolume(engines: Engines): Promise<Answer> {
  const { call, swarm } = engines;
  const name = call.parameters["id"] ?? "";
  const { node, volume } = await splitName(engines, name);
  const path = `/volumes/${encodeURIComponent(volume)}?${call.query}`;
  const problems: ApiProblem[] = [];
  let removed = 0;
  for (const each of node === undefined ? await askable(engines) : [node]) {
    try {
      await engines.ask(each, `/volumes/${encodeURIComponent(volume)}`);
      await engines.command(each, "DELETE", path);
      removed += 1;
    } catch (error) {
      problems.push(toProblem(error));
    }
  }
  const problem = problems.find(({ status }) => status !== 404);
  if (problem !== undefined) throw problem;
  if (removed > 0) return answerEmpty(204);
  const { id: volumeId } = await findShared(engines, name);
  await swarm.call("RemoveVolume", { volumeId, force: isAsked(call, "force") });
  return answerEmpty(204);
}
