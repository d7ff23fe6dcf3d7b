// Sends packets between the nodes over the ingress network. Nodes probe each other too, but report only failures, and
// those only after 40 seconds.
import type { Node } from "@swarmkit/proto/types";
import { encryptsNetworks } from "@swarmkit/spec/overlay";
import { formatShellLine } from "@swarmkit/spec/parse";
import { supportsOverlays } from "@swarmkit/spec/problems";
import { swarmdVersionOf } from "@swarmkit/spec/swarmd-version";
import { inTurns } from "../../base/in-turns.ts";
import { nameSome, nodeName } from "../../format/names.ts";
import { describeNat } from "../../format/networks/explain-nat.ts";
import { addressOf, openPorts } from "../doctor/check-firewall.ts";
import { readFactLines } from "../facts/fact-lines.ts";
import { factMark } from "../facts/facts-script.ts";
import type { HostResult } from "../up/format-up.ts";
import { beginScript, type Step } from "../up/steps.ts";
import { nodeFunctions } from "../up/swarmd-steps.ts";
import { HostError } from "./host-error.ts";
import type { HostRunner } from "./host-runner.ts";
import { hostsAtOnceMax } from "./survey-hosts.ts";
import type { SwarmAccess } from "./swarm-access.ts";

const peersMax = 20;
const probeSecondsMax = 20;

/** Queries each node's DNS server. A refusal also proves that packets pass in both directions. */
const probeProgram = `const silent = new Set(process.argv.slice(1));
setTimeout(() => process.exit(), ${probeSecondsMax * 1000});
setInterval(() => silent.forEach((address) => {
  const resolver = new (require("dns").Resolver)({ timeout: 2000, tries: 1 });
  resolver.setServers([address]);
  resolver.resolve4("path.swarmkit", (error) => {
    if (error && !["ENOTFOUND", "ENODATA", "EREFUSED", "ESERVFAIL"].includes(error.code)) return;
    process.stdout.write("${factMark}answered " + address + "\\n");
    if (silent.delete(address) && silent.size === 0) process.exit();
  });
}), 250);`;

function probeStep(networkId: string, addresses: readonly string[]): Step {
  const name = formatShellLine([`sk-${networkId.slice(0, 12)}`]);
  const script = `${beginScript}${nodeFunctions}process=/proc/$(main_pid)
namespace=$process/root/run/netns/${name}
for _ in $(seq ${probeSecondsMax}); do [ -e "$namespace" ] || sleep 1; done
nsenter --net="$namespace" "$process/exe" -e ${formatShellLine([probeProgram, ...addresses])} </dev/null
`;
  return { script };
}

/** Docker's nodes do not answer probes. */
function findEndpoint(node: Node) {
  const { addresses, network } = node.attachments.find((it) => it.network?.spec.ingress) ?? {};
  const address = addresses?.[0]?.split("/")[0];
  const answers = node.status.state === "READY" && supportsOverlays(node) && swarmdVersionOf(node);
  return answers && network && address ? { node, address, networkId: network.id } : undefined;
}

/** Fails each host that gets no answer from another node. */
export async function checkOverlay(
  runner: HostRunner,
  results: readonly HostResult[],
  swarm: SwarmAccess,
): Promise<void> {
  if (!results.some(({ node }) => node && supportsOverlays(node))) return;
  const nodes = await runner.guard(swarm.name, () => runner.retry(() => swarm.loadNodes()));
  const endpoints = (nodes ?? []).flatMap((node) => findEndpoint(node) ?? []);
  await inTurns(results, hostsAtOnceMax, async ({ node, plan: { host } }) => {
    const index = endpoints.findIndex((endpoint) => endpoint.node.id === node?.id);
    const own = endpoints[index];
    if (own === undefined) return;
    const peers = [...endpoints.slice(index + 1), ...endpoints.slice(0, index)]
      // Two nodes behind NAT are not expected to reach each other.
      .filter((peer) => !(describeNat(peer.node) && describeNat(own.node)))
      .slice(0, peersMax);
    if (peers.length === 0) return;
    await runner.guard(host.wanted.name, async () => {
      const step = probeStep(
        own.networkId,
        peers.map(({ address }) => address),
      );
      const output = await runner.run(host.wanted, "test the overlay network", step);
      const answered = readFactLines(output)("answered");
      const silent = peers.filter((it) => !answered.includes(it.address)).map((it) => it.node);
      if (silent.length === 0) return;
      const cluster = await swarm.loadCluster();
      const port = `${encryptsNetworks(cluster?.spec) ? 51821 : cluster?.VXLANUDPPort || 4789}/udp`;
      const ports = encryptsNetworks(cluster?.spec)
        ? `${port}, and 789/udp on the interface sk-wg,`
        : port;
      const command = host.facts.firewall && openPorts(host.facts, [port], silent.map(addressOf));
      // A listed node reports its own side of the path.
      const unlisted = silent.filter(({ id }) => !results.some((it) => it.node?.id === id));
      const sides = [
        ...(unlisted.length > 0
          ? [`on ${nameSome(unlisted.map(nodeName))} from ${addressOf(own.node)}`]
          : []),
        ...(command ? [`on this host with: ${command}`] : []),
      ];
      throw new HostError({
        what: `cannot exchange overlay packets with ${nameSome(silent.map(nodeName))}`,
        why: `no answer within ${probeSecondsMax} s`,
        remedy: `allow ${ports} in both directions${sides.length > 0 ? ", " : ""}${sides.join(", and ")}`,
      });
    });
  });
}
