// Configures the routing mesh in this host's kernel, from the host namespace into the ingress namespace.

import { changeChains } from "../../../../core/network/changed-chains.ts";
import { bridgeInterface } from "../../../../core/network/kernel-network.ts";
import type { MeshPlan } from "../../../../core/network/mesh.ts";
import {
  anyNode,
  hostMeshScript,
  insideMeshScript,
  meshLink,
  meshMarks,
  probeAddress,
} from "../../../../core/network/mesh-rules.ts";
import type { SourceIpPlan } from "../../../../core/network/mesh-source-ip.ts";
import type { NetworkPlan } from "../../../../core/network/network-plan.ts";
import { routeTables } from "../../../../core/network/routing-rules.ts";
import { hostTranslations } from "../../../../core/network/stale-flows.ts";
import { withdrawFromMesh } from "../../../../core/network/withdraw-backends.ts";
import { BackendRules } from "../backend-rules.ts";
import { changeSettings } from "../kernel-settings.ts";
import { changeBridge, changeLinks, changeRules } from "../kernel-tools.ts";
import { listInterfaces } from "../namespaces.ts";
import { FlowCleaner } from "../stale-flows.ts";
import type { PublishedPorts } from "./published-ports.ts";

/** Routing table IDs in the ingress namespace. */
const [nodeTable, taskTable] = [29548, 29549];
const { toHost, toNode } = meshMarks;
const insideRules = [
  `pref 999 fwmark ${toHost}/${toHost} lookup ${taskTable}`,
  `pref 1000 fwmark ${toNode}/${toNode} lookup ${nodeTable}`,
];

export class MeshKernel {
  readonly backends: BackendRules<string> = new BackendRules<string>(changeChains);
  readonly #newer: () => MeshPlan | undefined;
  readonly #ports: PublishedPorts;
  readonly #flows = new FlowCleaner("udp", {});
  /** The namespace and its VXLAN interfaces, whose forwarding entries are lost when they are replaced. */
  #home = "";
  #isLinked = false;
  /** Whether the routes for marked packets are installed. */
  #hasRoutes = false;
  /** The last applied script for the host. */
  #last: string | undefined;
  /** True once the routing mesh has been removed from this host. */
  #isRemoved = false;

  /** `newer` returns a plan that awaits its round. */
  constructor(ports: PublishedPorts, newer: () => MeshPlan | undefined) {
    this.#newer = newer;
    this.#ports = ports;
  }

  async apply(plan: MeshPlan, { namespace, tunnels }: NetworkPlan): Promise<void> {
    const home = JSON.stringify([namespace, tunnels]);
    if (home !== this.#home) this.invalidate();
    this.#home = home;
    this.#isRemoved = false;
    if (!this.#isLinked) await link(namespace);
    this.#isLinked = true;
    if (!this.#hasRoutes && plan.sourceIp !== undefined) {
      await addRoutes(plan.sourceIp, namespace);
      this.#hasRoutes = true;
    }
    const ports = await this.#ports.claim(plan.ports);
    const host = hostMeshScript({ ...plan, ports });
    const last = this.#last;
    this.#last = undefined;
    // Update the namespace before the host rules that send traffic into it.
    const read = (): string => insideMeshScript(withdrawFromMesh(plan, this.#newer()));
    await this.backends.apply({ namespace, read }, last ? "update" : "recreate");
    await changeRules(changeChains(last, host));
    this.#last = host;
    this.#ports.keepOnly(plan.ports);
    await this.#flows.follow(hostTranslations(ports));
  }

  /** Removes the routing mesh, when the swarm has none or this node has left it. */
  async remove(): Promise<void> {
    if (this.#isRemoved) return;
    await removeMesh();
    await this.#ports.claim([]);
    this.#ports.keepOnly([]);
    await this.#flows.follow(hostTranslations([]));
    this.invalidate();
    this.#isRemoved = true;
  }

  /** Makes the next `apply` reconfigure everything, in case of external changes. */
  invalidate(): void {
    this.#isLinked = false;
    this.#hasRoutes = false;
    this.#last = undefined;
    this.recheckPorts();
  }

  /** Makes the next `apply` check the programs and UDP flows on published ports. */
  recheckPorts(): void {
    this.#ports.invalidate();
    this.#flows.invalidate();
  }
}

/** Removes the routing mesh from the host namespace. */
export async function removeMesh(): Promise<void> {
  await changeRules("table ip swarmkit-mesh\ndelete table ip swarmkit-mesh\n");
  await changeLinks([`link del ${meshLink.host.iface}`], { isForced: true });
}

async function link(namespace: string): Promise<void> {
  const { host, inside, prefixBits } = meshLink;
  if (!(await listInterfaces(namespace)).includes(inside.iface)) {
    await changeLinks([`link del ${host.iface}`], { isForced: true });
    const peer = `peer name ${inside.iface} netns ${namespace}`;
    await changeLinks([`link add ${host.iface} type veth ${peer}`]);
  }
  await changeLinks([
    `addr replace ${host.address}/${prefixBits} dev ${host.iface}`,
    `link set ${host.iface} up`,
  ]);
  await changeLinks(
    [
      `addr replace ${inside.address}/${prefixBits} dev ${inside.iface}`,
      `link set ${inside.iface} up`,
      `route replace default via ${host.address} dev ${inside.iface}`,
    ],
    { namespace },
  );
  // `route_localnet` lets local clients connect to 127.0.0.1.
  await changeSettings([
    "net.ipv4.ip_forward=1",
    `net.ipv4.conf.${host.iface}.route_localnet=1`,
    `net.ipv4.conf.${host.iface}.rp_filter=2`,
  ]);
}

/** Installs the policy routes for marked packets. */
async function addRoutes({ tunnel }: SourceIpPlan, namespace: string): Promise<void> {
  const { host, inside } = meshLink;
  // Adding an existing rule fails, so errors are ignored.
  const add = (route: string): string => `rule add ${route}`;
  await changeLinks(insideRules.map(add), { namespace, isForced: true });
  await changeLinks([
    `route replace default via ${inside.address} dev ${host.iface} table ${routeTables.mesh}`,
  ]);
  await changeLinks(
    [
      `addr replace ${probeAddress}/32 dev lo`,
      `neigh replace ${anyNode.address} lladdr ${anyNode.mac} dev ${bridgeInterface} nud permanent`,
      `route replace default via ${anyNode.address} dev ${bridgeInterface} onlink table ${nodeTable}`,
      `route replace default via ${host.address} dev ${inside.iface} table ${taskTable}`,
    ],
    { namespace },
  );
  await changeBridge([`fdb replace ${anyNode.mac} dev ${tunnel} master static`], { namespace });
  // Make reverse path filtering use the mark, so that it passes even in strict mode.
  await changeSettings([`net.ipv4.conf.${host.iface}.src_valid_mark=1`]);
  // The host ignores ARP requests from unknown addresses, such as the probe address, so send them from the link's
  // address.
  await changeSettings([`net.ipv4.conf.${inside.iface}.arp_announce=2`], { namespace });
}
