import { existsSync } from "node:fs";
import { neededPrograms } from "@swarmkit/spec/overlay";
import { balancerScript } from "../../../core/network/balancer-rules.ts";
import { bridgeInterface } from "../../../core/network/kernel-network.ts";
import { hostMeshScript, insideMeshScript } from "../../../core/network/mesh-rules.ts";
import type { SourceIpPlan } from "../../../core/network/mesh-source-ip.ts";
import { changeLinks, changeRules, KernelError, loadBridgeNetfilter } from "./kernel-tools.ts";
import { tryInNamespace } from "./namespaces.ts";
import { findMissingPrograms } from "./needed-programs.ts";

/** Optional kernel features. */
export interface KernelAbilities {
  /** The reason why the kernel cannot preserve source IPs in the routing mesh, or undefined if it can. */
  readonly whyNoSourceIps: string | undefined;
}

/** Exists only while br_netfilter is loaded. Without it the kernel accepts a bridge's `nf_call_iptables` and ignores it. */
const bridgeSettings = "/proc/sys/net/bridge";
const noBridgeNetfilter =
  "the kernel module br_netfilter is not loaded and swarmd cannot load it, so connections to a service's virtual IP " +
  "would hang: run `modprobe br_netfilter` on the host, then restart swarmd";

const samplePlan: SourceIpPlan = {
  subnet: "10.0.0.0/24",
  tunnel: "probe",
  nodes: [{ mac: "02:42:0a:00:00:03", mark: 0x8003 }],
  elsewhere: [{ address: "10.0.0.4", mac: "02:42:0a:00:00:03" }],
  here: [{ taskId: "", address: "10.0.0.5", hostAddress: "172.18.0.2", isAnswering: true }],
  ambiguous: ["10.0.0.0/24"],
};

/** Creates and removes a test overlay network. Rejects with what the host lacks and how to fix it. */
export async function probeKernel(): Promise<KernelAbilities> {
  if (process.getuid?.() !== 0)
    throw new KernelError("overlay networks require root privileges: run swarmd as root");
  const missing = await findMissingPrograms(neededPrograms);
  if (missing !== undefined) throw new KernelError(missing);
  const abilities = await tryInNamespace("overlay", tryOverlay).catch((error: unknown) => {
    if (!(error instanceof KernelError)) throw error;
    const why = `cannot create a test network with VXLAN, a bridge and nftables (${error.message})`;
    const remedy =
      "load the vxlan, br_netfilter and nf_tables kernel modules, and give swarmd CAP_NET_ADMIN";
    throw new KernelError(`${why}: ${remedy}`, { cause: error });
  });
  if (!existsSync(bridgeSettings)) throw new KernelError(noBridgeNetfilter);
  return abilities;
}

async function tryOverlay(namespace: string): Promise<KernelAbilities> {
  if (!existsSync(bridgeSettings)) await loadBridgeNetfilter({ namespace });
  // The VXLAN ID and port must be unique on the host, so use the PID and a port that no network uses.
  await changeLinks([
    `link add probe netns ${namespace} type vxlan id ${process.pid} dstport 1 nolearning proxy`,
  ]);
  const interfaces = [
    `link add ${bridgeInterface} type bridge nf_call_iptables 1`,
    `link set probe master ${bridgeInterface}`,
  ];
  await changeLinks(interfaces, { namespace });
  const nothing = { balancers: [], localAddresses: [], version6Address: undefined };
  await changeRules(balancerScript(undefined, nothing), { namespace });
  return { whyNoSourceIps: await findWhyNoSourceIps(namespace) };
}

async function findWhyNoSourceIps(namespace: string): Promise<string | undefined> {
  try {
    for (const toScript of [insideMeshScript, hostMeshScript]) {
      await changeRules(toScript({ ports: [], sourceIp: samplePlan }), { namespace });
    }
    return undefined;
  } catch (error) {
    if (error instanceof KernelError) return error.message;
    throw error;
  }
}
