// Copies volumes on a real file system, through the leader's VolumeTransfer and the handlers of two nodes.

import { execFileSync, spawnSync } from "node:child_process";
import { hash } from "node:crypto";
import * as fs from "node:fs";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import { expect, onTestFinished } from "vitest";
import { readVolumeRequest } from "../../packages/swarmd/src/core/local-data/volume-request.ts";
import { silentLogger } from "../../packages/swarmd/src/shell/base/log.ts";
import { startLinkedNode } from "../../packages/swarmd/src/shell/grpc/testing/linked-node.ts";
import {
  type CallNode,
  NodeVolumes,
} from "../../packages/swarmd/src/shell/manager/local-data/node-volumes.ts";
import { VolumeTransfer } from "../../packages/swarmd/src/shell/manager/local-data/volume-transfer.ts";
import { VolumeConnection } from "../../packages/swarmd/src/shell/worker/local-data/volume-connection.ts";
import { DirectoryEngine, volumesOf } from "../../packages/swarmd/src/testing/directory-engine.ts";
import { skip } from "../../scripts/lib/base/skip.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";

const what = "copying volumes";
export const isPossible =
  (spawnSync("unshare", ["--mount", "--pid", "--fork", "true"]).status === 0 ||
    skip(what, "requires root")) &&
  hasProgramsFor(what, ["rsync", "setfacl", "setfattr"]);

/** Much shorter than in production, so that the nodes cache hashes within a test. */
export const settleMs = 20;
const operationsSince030 = ["hash", "verify", "manifest", "repair"];

export interface Network {
  /** A `hidden` manager advertises an address at which its peer does not find it. */
  readonly source?: "manager" | "hidden";
  readonly target?: "manager" | "hidden";
  /** Replaces the probe's result. */
  readonly bytesPerSecond?: number;
}

/** The nodes in `oldNodes` behave like version 0.3.0. */
export async function prepare(
  oldNodes: readonly string[] = [],
  targetParent = "/var/tmp",
  network: Network = {},
) {
  // /tmp can be a tmpfs, for which the source caches nothing.
  const engines = {
    source: new DirectoryEngine("/var/tmp"),
    target: new DirectoryEngine(targetParent),
  };
  const abort = new AbortController();
  onTestFinished(() => {
    abort.abort();
    for (const { root } of Object.values(engines)) root.remove();
  });
  await engines.source.createVolume({ Name: "data" });
  const nodes = await startNodes(network, abort.signal);
  /** How the passes have traveled. */
  const ways = new Set<string>();
  const hooks = {
    onData: (_chunk: Buffer, _operation: string): unknown => undefined,
    afterResponse: (_operation: string) => {},
  };
  const callNode: CallNode = async (nodeId, call, signal) => {
    const [path = "", search] = call.path.split("?");
    const { operation, volume: name } = readVolumeRequest("POST", path) ?? expect.unreachable();
    const isOld = oldNodes.includes(nodeId);
    if (isOld && operationsSince030.includes(operation)) throw new Error("unknown operation");
    const volumes = volumesOf(engines[nodeId as keyof typeof engines]);
    const query = new URLSearchParams(search);
    const { links } = nodes[nodeId as keyof typeof nodes];
    if (operation === "receive")
      ways.add(query.has("plain") ? "plain" : query.has("ticket") ? "compressed" : "relayed");
    const connection = new VolumeConnection(operation, { volumes, name, query, signal, links });
    async function feed() {
      for await (const chunk of call.body ?? []) await connection.write(chunk);
      await connection.end();
    }
    feed().catch(() => undefined);
    const { status, output } = await connection.response;
    async function* respond(): AsyncGenerator<Uint8Array, void, undefined> {
      if (isOld && ["measure", "stage"].includes(operation)) {
        const reply = {
          ...((await json(output)) as object),
          verifiesContents: undefined,
          hasLinks: undefined,
        };
        return yield Buffer.from(JSON.stringify(reply));
      }
      for await (const chunk of output) {
        await hooks.onData(chunk, operation);
        const { bytesPerSecond = 1e9 } = network;
        const isSpeed = operation === "probe" && chunk.includes("bytesPerSecond");
        yield isSpeed ? Buffer.from(JSON.stringify({ bytesPerSecond })) : chunk;
      }
      hooks.afterResponse(operation);
    }
    return { status, headers: {}, body: respond() };
  };
  const toEnd = (nodeId: "source" | "target", peer: typeof nodeId) => {
    const node = new NodeVolumes(callNode, { nodeId, hostname: nodeId, volumes: ["data"] });
    const address = network[nodeId] && nodes[network[nodeId] === "hidden" ? peer : nodeId].address;
    return { node, hostname: nodeId, address, volume: "data" };
  };
  const { signal } = abort;
  const transfer = new VolumeTransfer({
    source: toEnd("source", "target"),
    target: toEnd("target", "source"),
    log: silentLogger,
    signal,
    settleMs,
  });
  const source = engines.source.pathOf("data");
  const staging = () => engines.target.pathOf(Object.keys(engines.target.contents())[0] ?? "");
  /** Makes the first pass, and one in which every file is old enough for the cache. */
  const copyLive = async () => {
    await transfer.prepare(0);
    await transfer.copy();
    await pause(2 * settleMs);
    await transfer.copy();
  };
  const expectExactCopy = async () => {
    const original = describeTree(source);
    await transfer.finish();
    await transfer.activate();
    expect(describeTree(engines.target.pathOf("data"))).toEqual(original);
  };
  return { abort, copyLive, expectExactCopy, hooks, nodes, source, staging, transfer, ways };
}

async function startNodes(network: Network, signal: AbortSignal) {
  const start = (nodeId: "source" | "target") =>
    startLinkedNode({ nodeId, role: network[nodeId] ? "swarm-manager" : "swarm-worker" }, signal);
  return { source: await start("source"), target: await start("target") };
}

/** The volume is large enough for a direct link. */
export async function prepareLarge(network: Network, oldNodes: readonly string[] = []) {
  const prepared = await prepare(oldNodes, undefined, network);
  shell(prepared.source, "head -c 17M /dev/urandom > filler");
  return prepared;
}

export function shell(cwd: string, script: string) {
  return execFileSync("sh", ["-ec", script], { cwd, encoding: "latin1" });
}

/** Describes everything that a move must preserve, without any code of the copier. */
export function describeTree(root: string) {
  const entries: Record<string, object> = {};
  const links = new Map<bigint, string[]>();
  const visit = (path: string) => {
    const file = Buffer.from(join(root, path), "latin1");
    const stats = fs.lstatSync(file, { bigint: true });
    const { mode, uid, gid, ino, mtimeNs } = stats;
    const paths = links.get(ino) ?? [];
    links.set(ino, paths);
    paths.push(path);
    const data = stats.isFile() && [hash("sha256", fs.readFileSync(file)), mtimeNs];
    const link = stats.isSymbolicLink() && fs.readlinkSync(file);
    entries[path] = { mode, uid, gid, paths, data, link };
    if (!stats.isDirectory()) return;
    for (const name of fs.readdirSync(file, "latin1").sort()) visit(join(path, name));
  };
  visit(".");
  // ACLs are extended attributes too.
  const attributes = shell(root, "getfattr -RPh -d -m - -e hex .").split("\n\n");
  return { entries, attributes: attributes.map((text) => text.split("\n").sort().join()).sort() };
}
