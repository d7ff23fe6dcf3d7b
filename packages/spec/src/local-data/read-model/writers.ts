// Answers who else writes to a volume: among services, among the tasks of a node, and among its other containers.
import type { ServiceSpec } from "@swarmkit/proto/types";
import { listWriters, type Writer } from "../../pods/writers.ts";
import { reachesPath, readRequestName } from "../directories.ts";
import { isSupportPath, isSystemPath, localVolumesOf } from "../local-volumes.ts";
import { listVolumeMounts, toVolumeMount, type VolumeUser } from "../volume-mounts.ts";

/** Names that expand differently for each service. */
const perServiceTemplate = /\{\{.*\.(Service|Task\.(ID|Name))/;

/** Two containers of different services that write to one volume or host path. */
export interface SharedWrite {
  readonly own: Writer;
  readonly other: Writer;
  /** Whether they run the same program on the same files, which can corrupt them. Other sharing is usually intended. */
  readonly areRivals: boolean;
}

export function listSharedWrites(
  spec: ServiceSpec,
  otherSpec: ServiceSpec | undefined,
): readonly SharedWrite[] {
  const others = listWriters(otherSpec).filter(
    ({ mount }) => !perServiceTemplate.test(mount.source),
  );
  return listWriters(spec).flatMap((own) =>
    others
      .filter(({ mount }) => mount.source === own.mount.source)
      .map((other) => ({ own, other, areRivals: runSameProgram(own, other) })),
  );
}

export function runSameProgram(one: Writer, other: Writer): boolean {
  const kinds = [one.member.kind, other.member.kind];
  if (kinds.includes("PRE_START") || subpathOf(one) !== subpathOf(other)) return false;
  if (one.name === other.name) return true;
  // Many pods can have the same helper, such as a log shipper, on one directory of the host.
  if (one.mount.type === "BIND" && !kinds.includes("MAIN")) return false;
  // One image often holds several programs, such as an application and its queue worker.
  return one.program === other.program && commandOf(one) === commandOf(other);
}

/** The options of other programs often select a role, as in `--target=worker`. */
const databaseImage =
  /^(mariadb|mongo|mysql|percona|pgvector|postgis|postgres|redis|timescaledb|valkey)/;

/** Whether both start their image's database server, and differ only in its options. */
export function runSameServer(one: Writer, other: Writer): boolean {
  const toServer = (it: Writer): Writer => {
    const { container } = it.member.spec;
    const [first = ""] = [...(container?.command ?? []), ...(container?.args ?? [])];
    const [base, name] = [it.program ?? "", first].map((text) => text.split("/").at(-1));
    const isServer =
      first.startsWith("-") || [`${base}d`, `${base}-server`, "postgres"].includes(name ?? "");
    const isData = databaseImage.test(base ?? "") && !isSupportPath(it.mount.target);
    if (!container || !isServer || !isData) return it;
    const spec = { ...it.member.spec, container: { ...container, command: [], args: [] } };
    return { ...it, member: { ...it.member, spec } };
  };
  return runSameProgram(toServer(one), toServer(other));
}

function subpathOf({ mount }: Writer): string {
  return mount.volumeOptions?.subpath ?? "";
}

function commandOf({ member }: Writer): string {
  const { command = [], args = [] } = member.spec.container ?? {};
  return JSON.stringify([...command, ...args]);
}

/** A name that depends on the node stays a template, which is the same for all tasks of one node. */
export function listWrittenNames(user: VolumeUser): readonly string[] {
  return localVolumesOf(user.spec).map((it) => toVolumeMount(it, true, user)?.name ?? it);
}

/** Slots are compared by name, because a recreated service takes over the data, including that in bind mounts. */
export function isSameSlot(one: VolumeUser, other: VolumeUser): boolean {
  return one.slot === other.slot && one.serviceAnnotations.name === other.serviceAnnotations.name;
}

/** Whether `writer` writes to data that `user` would use on the same node. */
export function writesDataOf(writer: VolumeUser, user: VolumeUser): boolean {
  const used = [...listVolumeMounts(user).map(({ name }) => name), ...listWrittenNames(user)];
  return isSameSlot(writer, user) || listWrittenNames(writer).some((name) => used.includes(name));
}

/** An entry in an engine's list of containers. */
export interface ListedContainer {
  readonly Id: string;
  readonly Names: readonly string[];
  readonly State: string;
  readonly Labels?: Readonly<Record<string, string>> | null;
  readonly Mounts: readonly ListedMount[] | null;
}

interface ListedMount {
  readonly Name?: string | undefined;
  readonly Source?: string;
  readonly Destination: string;
  readonly RW: boolean;
}

/** Undefined for a container that the swarm does not manage and cannot stop, such as one of Compose. */
export function taskIdOfContainer({ Labels }: ListedContainer): string | undefined {
  return Labels?.["com.docker.swarm.task.id"] || undefined;
}

/** Returns the volumes and host paths that the container can write to, by their paths in the container. */
export function listWrittenData({
  Mounts,
}: Pick<ListedContainer, "Mounts">): ReadonlyMap<string, string> {
  return new Map(
    (Mounts ?? [])
      .filter(({ RW }) => RW)
      .map(({ Destination, Name, Source = "" }) => [Destination, Name || Source] as const)
      .filter(([, source]) => source !== "" && !isSystemPath(source)),
  );
}

/** Returns one of the volumes that the container mounts with this access. */
export function findMountedVolume(
  { Mounts }: ListedContainer,
  volumes: readonly string[],
  access: "write" | "any",
): string | undefined {
  const mounts = (Mounts ?? []).filter(({ RW }) => RW || access === "any");
  return volumes.find((volume) =>
    mounts.some(
      (it) =>
        it.Name === volume ||
        reachesPath(it.Source ?? "", it.RW === true, readRequestName(volume)) ||
        listEnclosingVolumes(it).includes(volume),
    ),
  );
}

/** Maps each volume that a container writes to through a bind mount to that container. Engines take it for unused. */
export function findBindWriters(
  running: readonly ListedContainer[],
): ReadonlyMap<string, ListedContainer> {
  return new Map(
    running.flatMap((it) =>
      (it.Mounts ?? [])
        .filter(({ RW }) => RW)
        .flatMap(listEnclosingVolumes)
        .map((volume) => [volume, it]),
    ),
  );
}

/**
 * Any data root matches, because a bind mount can reach it through a symbolic link. A parent directory does not count:
 * monitoring agents and swarmd's own container mount those.
 */
function listEnclosingVolumes({ Name, Source = "" }: ListedMount): readonly string[] {
  if (Name) return [];
  return `${Source}/`.match(/(?<=\/volumes\/)[^/]+(?=\/_data\/)/g) ?? [];
}
