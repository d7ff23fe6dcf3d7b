// Has the two nodes of a transfer connect to each other, if one of them is a manager and so already listens.
import { randomBytes } from "node:crypto";
import type { Millis } from "../../../core/lib/time.ts";
import {
  linkFailure,
  partialTransfer,
  type VolumeResult,
} from "../../../core/local-data/volume-request.ts";
import { systemClock } from "../../base/clock.ts";
import { messageOf } from "../../base/message-of.ts";
import { waitAtMost } from "../../base/pause.ts";
import { type NodeVolumes, readJson, type VolumeCall } from "./node-volumes.ts";

/**
 * TCP can put 4 MiB in a router's queue, and Raft's heartbeats wait behind them. Below this rate, that takes over half
 * of the election timeout. The relay limits its window instead, and is as fast as such a network.
 */
const bytesPerSecondMin = 8 * 2 ** 20;
const probeTimeoutMs: Millis = 10_000;
/** How long the source may take to say why the target has failed. */
const explanationMsMax: Millis = 1000;

export interface RouteEnd {
  readonly node: NodeVolumes;
  readonly volume: string;
  /** Set for a manager. */
  readonly address?: string | undefined;
}

type Side = "source" | "target";
type Both<T> = Readonly<Record<Side, T>>;

/** The two requests that exchange data, without the parameters of a link. */
export interface CallPair<Name extends "probe" | "receive"> {
  readonly source: VolumeCall<"probe" | "send">;
  readonly target: VolumeCall<"probe" | "receive"> & { readonly operation: Name };
}

export interface DirectRoute {
  readonly bytesPerSecond: number;
  readonly listener: Side;
}

/** Returns undefined if the leader has to relay the data. */
export async function findDirectRoute(
  ends: Both<RouteEnd>,
  signal: AbortSignal,
): Promise<DirectRoute | undefined> {
  const calls: CallPair<"probe"> = {
    source: { volume: ends.source.volume, operation: "probe", query: { original: true } },
    target: { volume: ends.target.volume, operation: "probe" },
  };
  for (const listener of ["source", "target"] as const) {
    if (ends[listener].address === undefined) continue;
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(), probeTimeoutMs);
    const probing = AbortSignal.any([signal, late.signal]);
    const speed = await callLinked(ends, listener, calls, probing)
      .catch(() => signal.throwIfAborted())
      .finally(() => clearTimeout(timer));
    if (!speed) continue;
    const { bytesPerSecond } = speed;
    return bytesPerSecond >= bytesPerSecondMin ? { listener, bytesPerSecond } : undefined;
  }
  return undefined;
}

/** Joins two requests with a new link. The target decides the outcome, and no longer writes once it has. */
export async function callLinked<Name extends "probe" | "receive">(
  ends: Both<RouteEnd>,
  listener: Side,
  calls: CallPair<Name>,
  outerSignal: AbortSignal,
): Promise<VolumeResult<Name>> {
  const over = new AbortController();
  const signal = AbortSignal.any([outerSignal, over.signal]);
  const ticket = randomBytes(16).toString("hex");
  const toStream = (side: Side, peer: RouteEnd): AsyncGenerator<Uint8Array> => {
    const dial = side === listener ? undefined : (peer.address ?? "");
    const call: VolumeCall<"probe" | "send" | "receive"> = calls[side];
    const query = { ...call.query, ticket, peer: peer.node.id, dial };
    return ends[side].node.stream({ ...call, query }, signal);
  };
  // A request is sent when its stream is first read.
  const streams = {
    source: toStream("source", ends.target),
    target: toStream("target", ends.source),
  };
  try {
    await streams[listener].next();
    let sourceError: unknown;
    const sent = readJson(streams.source).catch((error: unknown) => {
      if (!isPartial(error) && !isLinkFailure(error)) sourceError = error;
    });
    return await readJson<VolumeResult<Name>>(streams.target).catch(async (error: unknown) => {
      await waitAtMost(systemClock, explanationMsMax, sent);
      throw sourceError ?? error;
    });
  } finally {
    over.abort();
  }
}

export function isPartial(error: unknown): boolean {
  return messageOf(error).includes(partialTransfer);
}

export function isLinkFailure(error: unknown): boolean {
  return messageOf(error).includes(linkFailure);
}
