// Configures an overlay network's namespace to handle DNS queries while swarmd is not running.
import {
  addHoldInterfaces,
  holdInterface,
  holdInterfaceLines,
  keepCopiesScript,
  standbyScript,
} from "../../../../core/network/dns-standby-rules.ts";
import { bridgeInterface } from "../../../../core/network/kernel-network.ts";
import { openInNamespace } from "../../../base/native/bindings.ts";
import { changeSettings } from "../kernel-settings.ts";
import { changeLinks, changeRules, namespacePath, readKernel } from "../kernel-tools.ts";
import { hasInterface, listOurs, type ShownAddresses } from "../namespaces.ts";

/**
 * Sets up the rules, and returns whether earlier ones may have held queries. Idempotent. `address` is the node's own address
 * in the network.
 */
export async function setUpStandby(namespace: string, address: string): Promise<boolean> {
  // Queries return to their containers with the node's own source address, which Linux forwards only with this setting.
  await changeSettings([`net.ipv4.conf.${bridgeInterface}.accept_local=1`], { namespace });
  const exists = openInNamespace(namespacePath(namespace), () => hasInterface(holdInterface));
  await changeLinks([...(exists ? [] : [addHoldInterfaces]), ...holdInterfaceLines], { namespace });
  await changeRules(standbyScript(address), { namespace });
  return exists;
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
