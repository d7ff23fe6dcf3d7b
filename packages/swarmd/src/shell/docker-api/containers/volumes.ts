// Volume routes: a name refers to a cluster volume or to the local volumes of all nodes, and `NODE/NAME` to one node's.

import { randomBytes } from "node:crypto";
import type { Node } from "@swarmkit/proto/types";
import { listCopies as listIndexedCopies } from "@swarmkit/spec/data-model";
import { parseJson, readVolumeSpec, toDockerVolume } from "@swarmkit/spec/docker";
import { findBindWriters } from "@swarmkit/spec/local-data-operations";
import { writeJson } from "@swarmkit/spec/template";
import { matches, matchesPart, readFilters } from "../../../core/docker-api/filters.ts";
import { hasEngine, hostOf, isEngineDown } from "../../../core/model/engine-support.ts";
import { type Answer, answerEmpty, answerJson, answerPlainJson } from "../http/answer.ts";
import { ApiProblem, take, toProblem } from "../http/api-problem.ts";
import { isAsked, readJsonText, readObjectVersion } from "../http/read-request.ts";
import type { ApiCall, Route } from "../http/route.ts";
import { findObject } from "../swarm/find-object.ts";
import { convertSpec, readSpec } from "../swarm/read-spec.ts";
import { type Engines, type NodeAnswer, NodeProblem } from "./engines.ts";
import { askable, sum } from "./images.ts";
import {
  findServiceData,
  forgetCopies,
  loadIndex,
  withRemovalLease,
} from "./standalone/volume-copies.ts";
import { findDataNodes, findVolumeUsers, forgetVolume } from "./standalone/volume-locations.ts";

/** The API version that introduced cluster volumes. */
const clusterSince = 42;

/** The label by which engines recognize the volumes that `volume prune` removes. */
const anonymousLabel = "com.docker.volume.anonymous";

export interface LocalVolume {
  readonly Name: string;
  readonly UsageData?: { readonly Size: number; readonly RefCount: number } | null;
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
  const [copies, { volumes }] = await Promise.all([
    listCopies(engines, String(call.query)),
    call.version < clusterSince ? { volumes: [] } : swarm.call("ListVolumes"),
  ]);
  // `volume rm NAME` removes all copies, so a volume that is unused on only some nodes is listed per node.
  const isByUse = take(readFilters(call.query.get("filters"))).has("dangling");
  const all = isByUse ? await listCopies(engines, "") : copies;
  const [matching, existing] = [copies, all].map((list) =>
    Map.groupBy(list, ({ value }) => value.Name),
  );
  const local = copies.map(({ node, value }) => {
    const isWhole =
      (matching?.get(value.Name)?.length ?? 0) >= (existing?.get(value.Name)?.length ?? 0);
    return isWhole ? value : nameByNode(value, node);
  });
  const shared = volumes.map((volume) => JSON.parse(writeJson(toDockerVolume(volume))) as unknown);
  const warnings = await engines.listWarnings();
  return answerPlainJson({
    Volumes: [...mergeVolumes(local, call), ...shared],
    Warnings: warnings.length === 0 ? null : warnings,
  });
}

async function listCopies(
  engines: Engines,
  query: string,
): Promise<readonly NodeAnswer<LocalVolume>[]> {
  type Listed = { readonly Volumes: readonly LocalVolume[] | null };
  const { answers, problems } = await engines.askAll<Listed>(`/volumes?${query}`);
  const copies = answers.flatMap(({ node, value }) =>
    (value.Volumes ?? []).map((it) => ({ node, value: it })),
  );
  // Most clients ignore the warnings, so the index stands in for a silent engine. It knows only names and drivers.
  const filters = take(readFilters(engines.call.query.get("filters")));
  const down = (await engines.nodes()).filter(isEngineDown);
  const silent = [...problems.map(({ node }) => node), ...down];
  if (silent.length > 0 && [...filters.keys()].every((key) => ["name", "driver"].includes(key))) {
    for (const { name, nodeId, presence } of listIndexedCopies(await loadIndex(engines))) {
      const node = silent.find(({ id }) => id === nodeId);
      const value = { Name: name, Driver: "local", Scope: "local", Mountpoint: "" };
      const isMatch = matchesPart(filters, "name", name) && matches(filters, "driver", "local");
      if (node !== undefined && isMatch && presence !== "missing") copies.push({ node, value });
    }
  }
  return copies;
}

/** Lists a volume once, even if several nodes have it. */
export function mergeVolumes(
  volumes: readonly LocalVolume[],
  call: ApiCall,
): readonly LocalVolume[] {
  return [...Map.groupBy(volumes, ({ Name }) => Name).values()].map((copies) => {
    const [first] = copies as [LocalVolume];
    const total = (key: "Size" | "RefCount"): number =>
      Math.max(-1, sum(copies.map(({ UsageData }) => UsageData?.[key] ?? 0)));
    const usage = first.UsageData && {
      UsageData: { Size: total("Size"), RefCount: total("RefCount") },
    };
    return call.redaction.volume({ ...first, ...usage });
  });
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
  return answerPlainJson(await createEverywhere(engines.detached(), withName(text)), 201);
}

/** If a node refuses, for example because it lacks the driver, the copies that this request has added are removed. */
async function createEverywhere(
  engines: Engines,
  { name, text }: { readonly name: string; readonly text: string },
): Promise<LocalVolume | undefined> {
  const path = `/volumes/${encodeURIComponent(name)}`;
  const added: Node[] = [];
  try {
    const [first] = await engines.atAll(async (node) => {
      const isNew = await engines.ask(node, path).then(
        () => false,
        (error: unknown) => toProblem(error).status === 404,
      );
      const volume = await engines.command<LocalVolume>(node, "POST", "/volumes/create", text);
      if (isNew) added.push(node);
      return volume;
    });
    return first?.value;
  } catch (error) {
    const cleanup = engines.detached();
    await Promise.allSettled(added.map((node) => cleanup.command(node, "DELETE", path)));
    throw error;
  }
}

/** Each engine would generate a different name. */
function withName(text: string): { readonly name: string; readonly text: string } {
  const entries = Object.entries(JSON.parse(text) ?? {});
  const find = (key: string): unknown => entries.find(([it]) => it.toLowerCase() === key)?.[1];
  if (find("name")) return { name: String(find("name")), text };
  const others = entries.filter(([key]) => !["name", "labels"].includes(key.toLowerCase()));
  const Labels = { ...(find("labels") as object), [anonymousLabel]: "" };
  const name = randomBytes(32).toString("hex");
  return { name, text: JSON.stringify({ ...Object.fromEntries(others), Name: name, Labels }) };
}

async function inspectVolume(engines: Engines): Promise<Answer> {
  const { call } = engines;
  const name = call.parameters["id"] ?? "";
  const { node, volume } = await splitName(engines, name);
  const path = `/volumes/${encodeURIComponent(volume)}`;
  if (node !== undefined) {
    const found = await engines.ask<LocalVolume>(node, path);
    return answerPlainJson(call.redaction.volume(nameByNode(found, node)));
  }
  const { answers, problems } = await engines.tryAll<LocalVolume>(path);
  const [local] = answers;
  if (local !== undefined) return answerPlainJson(call.redaction.volume(local.value));
  const doubt = (await findAbsentCopy(engines, name)) ?? problems[0];
  return answerJson(toDockerVolume(await findShared(engines, name, doubt)));
}

/** A volume that is recorded on an unavailable node is listed, so it must not be reported as missing. */
async function findAbsentCopy(engines: Engines, name: string): Promise<NodeProblem | undefined> {
  const down = (await engines.nodes()).filter(isEngineDown);
  const copies = down.length === 0 ? [] : listIndexedCopies(await loadIndex(engines, name));
  const absent =
    (await findDataNodes(engines, name)).find((it) => !hasEngine(it)) ??
    down.find(({ id }) => copies.some((it) => it.nodeId === id && it.presence !== "missing"));
  const why = `it has the data of volume ${name}, but is unavailable`;
  return absent && new NodeProblem(absent, new ApiProblem(503, why));
}

/** `doubt` is the error of an engine that may have a local volume of this name. */
async function findShared(
  { swarm }: Engines,
  name: string,
  doubt?: ApiProblem,
): Promise<Parameters<typeof toDockerVolume>[0]> {
  try {
    return await findObject(swarm, "volume", name);
  } catch (error) {
    if (!(error instanceof ApiProblem && error.status === 404)) throw error;
    throw doubt ?? new ApiProblem(404, `get ${name}: no such volume`, { cause: error });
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
  const { node, volume } = await splitName(engines, engines.call.parameters["id"] ?? "");
  return await withRemovalLease(engines, volume, node, (renew) =>
    removeHeld(engines, volume, node, renew),
  );
}

async function removeHeld(
  engines: Engines,
  volume: string,
  node: Node | undefined,
  renew?: () => Promise<unknown>,
): Promise<Answer> {
  const { call, swarm } = engines;
  const name = call.parameters["id"] ?? "";
  const path = `/volumes/${encodeURIComponent(volume)}?${call.query}`;
  if (node === undefined) await checkRemovable(engines, volume);
  if (!isAsked(call, "force")) await checkUnclaimed(engines, volume, node);
  const nodes = node === undefined ? await askable(engines) : [node];
  await Promise.all(nodes.map((each) => checkUnbound(engines, volume, each)));
  let problem: ApiProblem | undefined;
  const removedIds: string[] = [];
  for (const each of nodes) {
    try {
      await engines.ask(each, `/volumes/${encodeURIComponent(volume)}`);
      await renew?.();
      await engines.command(each, "DELETE", path);
      removedIds.push(each.id);
    } catch (error) {
      if (toProblem(error).status === 404) continue;
      problem = toProblem(error);
      break;
    }
  }
  await forgetVolume(swarm, volume, removedIds);
  await forgetCopies(engines, volume, removedIds);
  if (problem !== undefined) throw problem;
  if (removedIds.length > 0) return answerEmpty(204);
  const force = isAsked(call, "force");
  try {
    const doubt = node ? undefined : await findAbsentCopy(engines, name);
    const { id: volumeId } = await findShared(engines, name, doubt);
    await swarm.call("RemoveVolume", { volumeId, force });
  } catch (error) {
    if (!force || toProblem(error).status !== 404) throw error;
  }
  return answerEmpty(204);
}

async function checkUnbound(engines: Engines, name: string, node: Node): Promise<void> {
  const writer = findBindWriters(await engines.ask(node, "/containers/json")).get(name);
  if (writer !== undefined)
    throw new ApiProblem(409, `remove ${name}: volume is in use - [${writer.Id}]`);
}

/** The engine regards the volume of a service that is scaled down or removed as unused. */
async function checkUnclaimed(
  engines: Engines,
  name: string,
  node: Node | undefined,
): Promise<void> {
  const [copy] = await findServiceData(engines, { name, node });
  if (copy === undefined) return;
  const data = `it holds the data of ${copy.writer || copy.usedBy || "a service"} on ${copy.hostname}`;
  throw new ApiProblem(409, `remove ${name}: volume is in use - ${data}; use --force to remove it`);
}

/** A volume is removed from all nodes or from none. */
async function checkRemovable(engines: Engines, name: string): Promise<void> {
  const unavailable = (await findDataNodes(engines, name)).find((node) => !hasEngine(node));
  if (unavailable !== undefined) {
    throw new ApiProblem(
      503,
      `remove ${name}: its data is on node ${hostOf(unavailable)}, which is unavailable`,
    );
  }
  const { problems } = await engines.askAll(`/volumes/${encodeURIComponent(name)}`);
  const [problem] = problems;
  if (problem !== undefined) throw problem;
  const [user] = await findVolumeUsers(engines, name);
  if (user !== undefined) {
    throw new ApiProblem(409, `remove ${name}: volume is in use - [${user.containerId}]`);
  }
}
