// Moves the flows of one protocol in one network namespace when its NAT rules change.
import { networkInterfaces } from "node:os";
import { isIpv6 } from "@swarmkit/spec/addresses";
import type { NetworkProblem } from "@swarmkit/spec/overlay";
import {
  canStrandFlows,
  type FlowProtocol,
  findMaskedBackends,
  findStaleFlows,
  type Translations,
} from "../../../core/network/stale-flows.ts";
import {
  forgetFlows,
  forgetMasqueradedUdpFlows,
  type NamespaceOption,
  readFlows,
} from "./kernel-tools.ts";

/** nftables cannot delete an entry. */
export const noConntrack: NetworkProblem = {
  why: "conntrack is not installed: UDP clients that reuse a socket cannot reach a service after its tasks change",
  remedy: "install the conntrack package (conntrack-tools on Fedora and RHEL), then restart swarmd",
  affectsPaths: false,
};

export class FlowCleaner {
  readonly #protocol: FlowProtocol;
  readonly #target: NamespaceOption;
  /** Undefined until the first call: flows may be left from an earlier swarmd. */
  #last: Translations | undefined;
  #isInvalidated = false;

  constructor(protocol: FlowProtocol, target: NamespaceOption) {
    this.#protocol = protocol;
    this.#target = target;
  }

  /**
   * Makes the next update check all flows. The rules may have been missing, and flows that started then are not
   * translated.
   */
  invalidate(): void {
    this.#isInvalidated = true;
  }

  /** Declares that the namespace is new, so that no flows are left from an earlier swarmd. */
  assumeEmpty(): void {
    this.#last = { frontends: [] };
  }

  /** Call it after the rules are in place, or the next packet recreates the stale entry. */
  async follow(translations: Translations): Promise<void> {
    const last = this.#last;
    const isInvalidated = this.#isInvalidated && translations.frontends.length > 0;
    this.#isInvalidated = false;
    this.#last = undefined;
    if (last === undefined || isInvalidated || canStrandFlows(last, translations)) {
      const frontends = [...(last?.frontends ?? []), ...translations.frontends];
      const hasIpv6 = frontends.some(({ address }) => isIpv6(address));
      const listing = await readFlows(this.#protocol, { hasIpv6 }, this.#target);
      const local = this.#target.namespace === undefined ? readHostAddresses() : [];
      for (const flows of findStaleFlows(listing, translations, new Set(local))) {
        await forgetFlows(this.#protocol, flows, this.#target);
      }
    }
    this.#last = translations;
  }
}

/** A flow that began before its task had answered the mesh's probe would show the node's address for as long as it lasts. */
export async function restoreClientAddresses(
  tasks: readonly string[],
  ambiguous: readonly string[],
  target: NamespaceOption,
): Promise<void> {
  if (tasks.length === 0) return;
  const masked = findMaskedBackends(await readFlows("udp", { hasIpv6: false }, target), ambiguous);
  for (const task of tasks) if (masked.has(task)) await forgetMasqueradedUdpFlows(task, target);
}

function readHostAddresses(): readonly string[] {
  const interfaces = Object.values(networkInterfaces());
  return interfaces.flatMap((addresses = []) => addresses.map(({ address }) => address));
}
