// The leader chooses the candidates for the floating IP. They elect the holder among themselves.

import { getCodec } from "@swarmkit/proto";
import type { FloatingIpPlan, Node } from "@swarmkit/proto/types";
import { findFloatingIp, hasAddress, listReports, reportTextOf } from "@swarmkit/spec/floating-ip";
import { isGateway } from "@swarmkit/spec/gateway";
import { findGateway } from "../routes/gateway.ts";
import type { ReadView, StoreEvent } from "../store/types.ts";
import { peersMax } from "./election.ts";

/** A candidate that is down keeps its place: its keepalived may be running, and would take silence for a lost holder. */
export function planFloatingIp(view: ReadView): FloatingIpPlan {
  const address = findFloatingIp(view);
  const reports = address === "" ? [] : listReports(view.find("node", { by: "all" }));
  const candidates = reports.filter(({ source }) => source !== "");
  const holders = candidates.filter((it) => hasAddress(it) && it.address === address);
  const ranked = [
    ...holders,
    ...candidates.filter(({ node }) => node.role === "MANAGER"),
    ...candidates.filter(({ peers }) => peers !== ""),
    ...candidates,
  ];
  const peers = [...new Set(ranked.map(({ source }) => source))].slice(0, peersMax).sort();
  const holderPeers = peers.filter((peer) =>
    holders.some((it) => it.peers.split(",").includes(peer)),
  );
  // The holder that has reported last is certainly connected, and already has the clients' connections. One of an
  // earlier release, which names no holder, would ignore the ruling.
  const overruled = holders
    .toSorted((left, right) => right.node.meta.version.index - left.node.meta.version.index)
    .toSorted((left, right) => Number(left.holder !== "") - Number(right.holder !== ""))
    .slice(1)
    .map(({ source }) => source);
  return { address, peers, holderPeers, hasGateway: findGateway(view) !== undefined, overruled };
}

/** Returns a field for a session message. */
export function encodePlan(plan: FloatingIpPlan): Uint8Array {
  return getCodec("SessionFloatingIp").encode({ plan });
}

export function affectsPlan(event: StoreEvent): boolean {
  if (event.table === "service") return isGateway(event.object.spec.annotations);
  if (event.table !== "node") return event.table === "cluster";
  const toKey = (node: Node): string | undefined =>
    reportTextOf(node) && [reportTextOf(node), node.role, node.status.state === "DOWN"].join();
  return toKey(event.object) !== (event.kind === "update" ? toKey(event.old) : undefined);
}
