// Tells remote clients where the managers are and which root CA to trust.
import type {
  ListManagersResponse,
  ListRootCertificatesResponse,
  RootCA,
} from "@swarmkit/proto/types";
import { readLabel, reportedLabels } from "@swarmkit/spec/labels";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { listRetiredRoots } from "../../../core/ca/retired-roots.ts";
import type { ClusterMember } from "../../../core/model/cluster-member.ts";
import type { ReadView } from "../../../core/store/types.ts";
import { toText } from "../../base/bytes-to-text.ts";
import {
  formatHostPort,
  type HostPort,
  isUnspecifiedHost,
  parseHostPort,
} from "../../base/net/address.ts";
import { RefusalError } from "../../base/refusal-error.ts";

export interface DiscoverySources {
  readonly nodeId: string;
  readonly view: () => ReadView;
  readonly members: () => readonly ClusterMember[];
  /** The address to which this manager's users' listener is bound, if it is on. */
  readonly ownListener: () => HostPort | undefined;
}

export class DiscoveryApi {
  readonly #sources: DiscoverySources;

  constructor(sources: DiscoverySources) {
    this.#sources = sources;
  }

  listManagers(): ListManagersResponse {
    const { nodeId: ownId, ownListener, view } = this.#sources;
    const { id: clusterId, rootCa } = this.#findCluster();
    const members = this.#sources.members();
    const managers = members.map(({ addr: address, nodeId }) => {
      const description = view().get("node", nodeId)?.description;
      const reported = readLabel(description?.engine?.labels, reportedLabels.listenUsers) ?? "";
      const listener = nodeId === ownId ? ownListener() : parseHostPort(reported);
      const usersAddress = listener === undefined ? "" : toReachable(listener, address);
      return { nodeId, hostname: description?.hostname ?? "", address, usersAddress };
    });
    return {
      clusterId,
      nodeId: ownId,
      hasLeader: members.some(({ isLeader }) => isLeader),
      rootCertificate: toText(rootCa.caCert),
      managers,
    };
  }

  listRootCertificates(): ListRootCertificatesResponse {
    const retired = listRetiredRoots(this.#sources.view()).map(({ certificate }) => certificate);
    return { certificates: [toText(this.#findCluster().rootCa.caCert), ...retired] };
  }

  #findCluster(): { readonly id: string; readonly rootCa: RootCA } {
    const cluster = findCluster(this.#sources.view());
    if (cluster !== undefined) return cluster;
    throw new RefusalError("unavailable", "this manager has not received the swarm's state yet");
  }
}

/** A listener on all addresses is reached at the host that the manager advertises to other nodes. */
function toReachable({ host, port }: HostPort, advertised: string): string {
  const reachable = isUnspecifiedHost(host) ? (parseHostPort(advertised)?.host ?? "") : host;
  return formatHostPort({ host: reachable, port });
}
