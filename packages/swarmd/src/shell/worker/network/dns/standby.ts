// Configures an overlay network's namespace to handle DNS queries while swarmd is not running.
import {
  addHoldInterfaces,
  holdInterface,
  holdInterfaceLines,
  keepCopiesScript,
  releaseLines,
  standbyScript,
} from "../../../../core/network/dns-standby-rules.ts";
import { bridgeInterface } from "../../../../core/network/kernel-network.ts";
import {
  changeLinks,
  changeRules,
  namespacesDirectory,
  readKernel,
  runInside,
} from "../kernel-tools.ts";
import { listOurs, type ShownAddresses } from "../namespaces.ts";

/**
 * Queries return to their containers with the node's own source address, which Linux forwards only with `accept_local`.
 */
const setUpProgram = `
add=
[ -e /proc/sys/net/ipv4/conf/${holdInterface} ] || add="${addHoldInterfaces}"
echo 1 > /proc/sys/net/ipv4/conf/${bridgeInterface}/accept_local
ip -batch - << END
$add
${holdInterfaceLines.join("\n")}
END
exec nft -f -
`;

/** Idempotent. `address` is the node's own address in the network. */
export async function setUpStandby(namespace: string, address: string): Promise<void> {
  await runInside(`${namespacesDirectory}/${namespace}`, setUpProgram, standbyScript(address));
}

/** Delivers the queries that were held while no server was listening. */
export async function releaseQueries(namespace: string): Promise<void> {
  await changeLinks(releaseLines, { namespace });
}

/** Sets up the standby rules on behalf of a running swarmd of an earlier release. Returns the number of networks. */
export async function setUpStandbyEverywhere(): Promise<number> {
  const namespaces = await listOurs();
  for (const namespace of namespaces) {
    const links = await readKernel<ShownAddresses>("ip", ["-4", "addr"], { namespace });
    const bridge = links.filter(({ ifname }) => ifname === bridgeInterface);
    // The /32 addresses are virtual IPs.
    const own = bridge
      .flatMap(({ addr_info }) => addr_info)
      .find(({ prefixlen }) => prefixlen !== 32);
    if (own?.local === undefined) continue;
    await setUpStandby(namespace, own.local);
    await changeRules(keepCopiesScript, { namespace });
  }
  return namespaces.length;
}
