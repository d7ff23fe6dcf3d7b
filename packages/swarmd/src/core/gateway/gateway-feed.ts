// Decides what a manager sends to the nodes that run the gateway.
import type {
  GatewayCanary,
  GatewayCertificate,
  GatewayMessage,
  GatewayRoute,
} from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import {
  certificateKey,
  isExtendedRoute,
  isGateway,
  isGatewayTask,
  isWildcardHost,
  routesPolicy,
} from "@swarmkit/spec/gateway";
import { readPolicy } from "@swarmkit/spec/policies";
import { canaryWeightPolicy, holdRecords } from "@swarmkit/spec/releases";
import { isEqual } from "../lib/equal.ts";
import type { Millis } from "../lib/time.ts";
import { changedKey } from "../records/records.ts";
import { findCanaryTasks } from "../releases/canaries.ts";
import { findHold } from "../releases/holds.ts";
import { findGatewayNetwork, findRouteOwners, toGatewayRoute } from "../routes/gateway.ts";
import { concernsReservedHosts, listReservedHosts } from "../routes/reserved-hosts.ts";
import type { ReadView, StoreEvent } from "../store/types.ts";
import { findAcme, isCertificateEvent, readKeyPair } from "./certificate-store.ts";
import { CertificateChooser } from "./choose-certificate.ts";

/** Leaves room for the routes within gRPC's 4 MiB. */
const certificateBytesMax = 512 * 1024;
/** The names that stacks keep or are granted could fill a message by themselves. */
const reservedCharactersMax = 512 * 1024;

/** What all proxies serve. */
export interface GatewayTable {
  readonly networkId: string;
  readonly thumbprint: string;
  readonly routes: readonly GatewayRoute[];
  /** The hosts that a node without the feature `extended-routes` must not serve. */
  readonly extendedHosts: ReadonlySet<string>;
  readonly reservedHosts: readonly string[];
  readonly canaries: readonly GatewayCanary[];
  /** The keys of the certificates' records, by the digest of the chain. */
  readonly certificates: ReadonlyMap<string, string>;
  /** When the table may change although the store does not. */
  readonly validUntil: Millis | undefined;
}

export function buildTable(view: ReadView, now: Millis): GatewayTable {
  const owned = [...findRouteOwners(view).values()];
  const reserved = listReservedHosts(view, owned);
  const fits = reserved.join().length <= reservedCharactersMax;
  const routes = owned
    .filter(({ host }) => fits || !isWildcardHost(host))
    .map((route) => toGatewayRoute(view, route));
  // An older node would pass forged identity headers to a guarded service's other routes.
  const guarded = new Set(owned.filter((it) => it.forwardAuth).map(({ service }) => service.id));
  const extended = owned.filter((it) => isExtendedRoute(it) || guarded.has(it.service.id));
  const chooser = new CertificateChooser(view, now);
  const chosen = routes.flatMap(({ host }) => chooser.choose(host) ?? []);
  return {
    networkId: findGatewayNetwork(view)?.id ?? "",
    thumbprint: findAcme(view).thumbprint,
    routes,
    extendedHosts: new Set(extended.map(({ host }) => host)),
    reservedHosts: fits ? reserved : [],
    canaries: [...new Set(routes.map(({ serviceId }) => serviceId))].flatMap((id) =>
      findCanaries(view, id),
    ),
    certificates: new Map(
      chosen.map((record) => [record.chainDigest || record.fingerprint, certificateKey(record)]),
    ),
    validUntil: chooser.nextChange(),
  };
}

/** Lists tasks from their creation, so that a node knows a canary before the canary can get requests. */
function findCanaries(view: ReadView, serviceId: string): readonly GatewayCanary[] {
  const service = view.get("service", serviceId);
  const hold = service && findHold(view, service);
  if (service === undefined || hold === undefined || hold.canaries === "") return [];
  const percent = readPolicy(canaryWeightPolicy, service.spec);
  if (percent === "auto") return [];
  const tasks = [...findCanaryTasks(view, service, hold).values()].flat();
  const taskIds = tasks.filter(({ status }) => !isTerminal(status.state)).map(({ id }) => id);
  return [{ serviceId, percent, taskIds }];
}

/** Whether an event can change the table, who may receive it, or which certificates to order. */
export function concernsGateway(event: StoreEvent): boolean {
  if (event.table === "task") {
    const mayBeCanary =
      event.kind === "create" && canaryWeightPolicy.label in event.object.serviceAnnotations.labels;
    return mayBeCanary || isGatewayTask(event.object);
  }
  if (changedKey(event, holdRecords) !== undefined || concernsReservedHosts(event)) return true;
  if (event.table !== "service") return isCertificateEvent(event);
  const specs = event.kind === "update" ? [event.old.spec, event.object.spec] : [event.object.spec];
  return specs.some(
    ({ annotations }) => routesPolicy.label in annotations.labels || isGateway(annotations),
  );
}

/** One node's stream. */
export class GatewayFollower {
  readonly #nodeId: string;
  readonly #indexMin: number;
  #sent: Omit<GatewayMessage, "certificates" | "index"> | undefined;
  #sentFingerprints = new Set<string>();

  /** The node has seen the state at `indexMin` and must not go back. */
  constructor(nodeId: string, indexMin: number) {
    this.#nodeId = nodeId;
    this.#indexMin = indexMin;
  }

  isBehind(index: number): boolean {
    return index < this.#indexMin;
  }

  /** Returns undefined if the node is up to date, or has no gateway task and so no right to the keys. */
  nextMessage(table: GatewayTable, view: ReadView, index: number): GatewayMessage | undefined {
    if (this.isBehind(index) || !this.hasTask(view)) return undefined;
    const { canaries, extendedHosts, networkId, reservedHosts, thumbprint } = table;
    const routes = table.routes.filter(({ host }) => !extendedHosts.has(host));
    // Without a restricted route, its requests would go to a shorter one of the same host.
    const hosts = new Set(routes.filter((it) => it.options.length > 0).map(({ host }) => host));
    const state = {
      networkId,
      routes: routes.filter(({ host }) => !hosts.has(host)),
      routesWithOptions: routes.filter(({ host }) => hosts.has(host)),
      extendedRoutes: table.routes.filter(({ host }) => extendedHosts.has(host)),
      reservedHosts,
      canaries,
      thumbprint,
      fingerprints: [...table.certificates.keys()],
    };
    this.#sentFingerprints = new Set(
      state.fingerprints.filter((fingerprint) => this.#sentFingerprints.has(fingerprint)),
    );
    const certificates = this.#takeCertificates(table, view);
    if (certificates.length === 0 && isEqual(state, this.#sent)) return undefined;
    this.#sent = state;
    return { ...state, index, certificates };
  }

  hasTask(view: ReadView): boolean {
    return view
      .find("task", { by: "node", nodeId: this.#nodeId })
      .some((task) => isGatewayTask(task) && !isTerminal(task.status.state));
  }

  #takeCertificates(table: GatewayTable, view: ReadView): readonly GatewayCertificate[] {
    const certificates: GatewayCertificate[] = [];
    let bytes = 0;
    for (const [fingerprint, key] of table.certificates) {
      if (bytes > certificateBytesMax) break;
      const pair = this.#sentFingerprints.has(fingerprint) ? undefined : readKeyPair(view, key);
      if (pair === undefined) continue;
      certificates.push({ fingerprint, ...pair });
      bytes += pair.chainPem.length + pair.keyPem.length;
      this.#sentFingerprints.add(fingerprint);
    }
    return certificates;
  }
}
