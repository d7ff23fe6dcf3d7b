import { isDeepStrictEqual } from "node:util";
import type { EncryptionKey } from "@swarmkit/proto/types";
import {
  type IpsecPlan,
  ipsecLines,
  ipsecRules,
  readStates,
  removeIpsecRules,
} from "../../../../core/network/ipsec.ts";
import { changeLinks, changeRules, KernelError, readStatesOfIpsec } from "../kernel-tools.ts";
import { tryInNamespace } from "../namespaces.ts";

/** Reconciles the kernel's IPsec configuration with a plan. The configuration outlives swarmd. */
export class IpsecKernel {
  #keys: readonly EncryptionKey[] = [];
  /** The last applied configuration, or undefined if the kernel's state is unknown. */
  #last: ReadonlyMap<string, string> | undefined;
  #lastRules = "";

  setKeys(keys: readonly EncryptionKey[]): void {
    this.#keys = keys;
  }

  /** Makes the next `apply` reconfigure everything. */
  invalidate(): void {
    this.#last = undefined;
  }

  async apply(plan: IpsecPlan | undefined): Promise<void> {
    const lines = plan === undefined ? new Map<string, string>() : ipsecLines(plan, this.#keys);
    if (plan !== undefined && lines.size === 0) {
      throw new KernelError("the encryption keys have not been received from a manager yet");
    }
    const last = this.#last;
    const rules = plan === undefined ? removeIpsecRules : ipsecRules(plan);
    if (last !== undefined && rules === this.#lastRules && isDeepStrictEqual(last, lines)) return;
    this.#last = undefined;
    // Install the rules first, so that no unencrypted traffic leaves in the meantime.
    if (last === undefined || rules !== this.#lastRules) await changeRules(rules);
    const known = last === undefined ? readStates(await readStatesOfIpsec()) : [...last.keys()];
    const isKnown = new Set(known);
    // States cannot be replaced, but a state's identifier determines its contents, so known states are skipped.
    const added = [...lines].filter(([what]) => what.startsWith("policy") || !isKnown.has(what));
    await changeLinks(added.map(([what, how]) => toCommand(what, how)));
    const gone = known.filter((what) => !lines.has(what));
    const removed = gone.map((what) => `xfrm ${what.replace(" ", " delete ")}`);
    await changeLinks(removed, { isForced: true });
    this.#last = lines;
    this.#lastRules = rules;
  }
}

/** Returns the reason why this host does not support IPsec, or undefined. */
export async function findWhyNoIpsec(): Promise<string | undefined> {
  const other = { from: "192.0.2.1", to: "192.0.2.2" };
  const key = { subsystem: "networking:ipsec", algorithm: "AES_128_GCM" as const };
  const plan = { host: other.from, others: [other.to], port: 4789, vxlanIds: [1] };
  const lines = ipsecLines(plan, [{ ...key, key: new Uint8Array(16), lamportTime: "1" }]);
  try {
    await tryInNamespace("esp", async (namespace) => {
      await changeRules(ipsecRules(plan), { namespace });
      await changeLinks(
        [...lines].map(([what, how]) => toCommand(what, how)),
        { namespace },
      );
    });
    return undefined;
  } catch (error) {
    if (!(error instanceof KernelError)) throw error;
    return `load the esp4 and xfrm_user kernel modules (${error.message})`;
  }
}

function toCommand(what: string, how: string): string {
  const verb = what.startsWith("policy") ? " update " : " add ";
  return `xfrm ${what.replace(" ", verb)} ${how}`;
}
