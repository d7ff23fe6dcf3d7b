// Copies the definitions of volumes with a driver or driver options to a container's node. That node may have joined
// after `docker volume create`, or have been down, and its engine would then create a plain local volume instead.
// Option values can contain passwords, so no message includes them.

import type { Node } from "@swarmkit/proto/types";
import { formatShellLine } from "@swarmkit/spec/parse";
import type { HostConfig } from "../../../../core/docker-api/create-body.ts";
import { type VolumeSource, volumeNames } from "../../../../core/docker-api/host-dependencies.ts";
import { hostOf } from "../../../../core/model/engine-support.ts";
import { ApiProblem, toProblem } from "../../http/api-problem.ts";
import type { Engines, NodeAnswer } from "../engines.ts";

type VolumeEngines = Pick<Engines, "tryAll" | "command">;

interface Definition extends VolumeSource {
  readonly Labels?: Readonly<Record<string, string>> | null;
}

export async function provideVolumes(
  engines: VolumeEngines,
  node: Node,
  { Binds = [], Mounts = [] }: HostConfig,
): Promise<void> {
  // As on a single engine, an existing volume takes precedence over a definition in the request.
  const byName = Mounts.map(({ Source = "", Type = "" }) => ({ Source, Type }));
  const names = volumeNames({ Binds, Mounts: byName });
  await Promise.all(names.map((name) => provideVolume(engines, node, name)));
}

async function provideVolume(engines: VolumeEngines, node: Node, name: string): Promise<void> {
  const path = `/volumes/${encodeURIComponent(name)}`;
  const { answers, problems } = await engines.tryAll<Definition>(path);
  const own = answers.find((answer) => answer.node.id === node.id)?.value;
  const source = findSource(name, answers);
  if (source === undefined) {
    // The node that did not answer may be the one with the definition.
    const [problem] = problems;
    if (own !== undefined || problem === undefined) return;
    throw new ApiProblem(503, `cannot locate volume ${name}: ${problem.message}`);
  }
  // The engine returns the existing volume if another request has just created one.
  const actual = own ?? (await createCopy(engines, node, name, source));
  if (isSameStorage(actual, source.value)) return;
  if (!isPlain(actual)) throw conflict(name, source.node, node);
  const host = hostOf(node);
  throw new ApiProblem(
    409,
    `volume ${name} is a plain local volume on node ${host}, but has a driver or driver options on node ` +
      `${hostOf(source.node)}; save any data in it with 'swarmctl volume export ${name} --node ${formatShellLine([host])} --output FILE', ` +
      `then remove it with 'docker volume rm ${host}/${name}'`,
  );
}

/** Returns the definition that all nodes agree on, ignoring plain volumes. */
function findSource(
  name: string,
  answers: readonly NodeAnswer<Definition>[],
): NodeAnswer<Definition> | undefined {
  const defined = answers.filter(({ value }) => !isPlain(value));
  const source = defined.find(({ value }) => listOptions(value).length > 0) ?? defined[0];
  if (source === undefined) return undefined;
  const other = defined.find(({ value }) => !isSameStorage(value, source.value));
  if (other !== undefined) throw conflict(name, source.node, other.node);
  return source;
}

async function createCopy(
  engines: VolumeEngines,
  node: Node,
  name: string,
  source: NodeAnswer<Definition>,
): Promise<Definition> {
  const { Driver, Labels, Options: DriverOpts } = source.value;
  const body = JSON.stringify({ Name: name, Driver, DriverOpts, Labels });
  try {
    return await engines.command<Definition>(node, "POST", "/volumes/create", body);
  } catch (error) {
    // The driver's message may quote the options. After a 404, the client would pull the image.
    const { status } = toProblem(error);
    throw new ApiProblem(
      status === 503 ? status : 500,
      `cannot create volume ${name} on node ${hostOf(node)} as it is defined on node ${hostOf(source.node)} ` +
        `(HTTP status ${status}); check that the driver ${Driver} is installed there, and see that engine's log`,
    );
  }
}

function conflict(name: string, one: Node, other: Node): ApiProblem {
  return new ApiProblem(
    409,
    `volume ${name} has different drivers or driver options on nodes ${hostOf(one)} and ${hostOf(other)}; ` +
      `compare them with 'docker volume inspect ${hostOf(one)}/${name} ${hostOf(other)}/${name}', ` +
      `and remove the wrong one with 'docker volume rm NODE/${name}'`,
  );
}

function isPlain(volume: Definition): boolean {
  return driverOf(volume) === "local" && listOptions(volume).length === 0;
}

function isSameStorage(left: Definition, right: Definition): boolean {
  if (driverOf(left) !== driverOf(right)) return false;
  const [ours, theirs] = [listOptions(left), listOptions(right)];
  // Only the engine that created a plugin's volume knows its options.
  if (driverOf(left) !== "local" && (ours.length === 0 || theirs.length === 0)) return true;
  return JSON.stringify(ours) === JSON.stringify(theirs);
}

function driverOf({ Driver: driver }: Definition): string {
  return (driver || "local").replace(/:latest$/, "");
}

/** `o` is a list of mount options, in any order. */
function listOptions({ Options: options }: Definition): readonly string[] {
  return Object.entries(options ?? {})
    .flatMap(([key, value]) =>
      (key === "o" ? value.split(",") : [value]).map((it) => `${key}=${it}`),
    )
    .sort();
}
