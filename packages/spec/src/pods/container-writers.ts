// Applies the leader's definition of the same program to an engine's containers. Those have no spec, but show what they execute.
import { getCodec } from "@swarmkit/proto";
import { runSameServer } from "../local-data/read-model/writers.ts";
import { listWriters, type Writer } from "./writers.ts";

export interface ContainerProgram {
  readonly id: string;
  readonly image: string;
  /** The entry point, followed by its arguments. */
  readonly command: readonly string[];
  /** The image's `CMD`, whose program an entry point starts if it gets only options. */
  readonly defaultCommand: readonly string[];
}

const launchers = /^((\S*\/)?(\S*entrypoint\S*|tini|dumb-init|(ba)?sh -e?c|exec|--)(\s+|$))*/;

/** Maps a server's executable to the official image and command that open the same files. */
const officialServers = new Map([
  ["postgres", ["postgres", "postgres"]],
  ["mysqld", ["mysql", "mysqld"]],
  ["mariadbd", ["mysql", "mysqld"]],
  ["mongod", ["mongo", "mongod"]],
  ["redis-server", ["redis", "redis-server"]],
  ["valkey-server", ["redis", "redis-server"]],
]);

/** The caller has found that both write to the same data. */
export function containersRunSameServer(one: ContainerProgram, other: ContainerProgram): boolean {
  return toWriters(one).some((own) => toWriters(other).some((it) => runSameServer(own, it)));
}

/** A database server counts as its official image too, whichever image it is built into. */
function toWriters({ command, defaultCommand, id, image }: ContainerProgram): readonly Writer[] {
  const [first = ""] = command.join(" ").replace(launchers, "").split(/\s/);
  const executable = first.startsWith("-") ? (defaultCommand[0] ?? "") : first;
  const official = officialServers.get(executable.split("/").at(-1) ?? "");
  const mounts = [{ type: "VOLUME", source: "data", target: "/data" }] as const;
  return [[image, ...command], ...(official ? [official] : [])].flatMap(([name = "", ...args]) => {
    const task = { container: { image: name, args, mounts } };
    return listWriters(getCodec("ServiceSpec").create({ annotations: { name: id }, task }));
  });
}
