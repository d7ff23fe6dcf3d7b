// Encrypts this host's traffic on encrypted networks: with WireGuard to swarmd nodes, and with IPsec to Docker Engine
// nodes.

import type { EncryptionKey } from "@swarmkit/proto/types";
import { isEqual } from "../../../../core/lib/equal.ts";
import type { EncryptionPlan } from "../../../../core/network/encryption.ts";
import type { IpsecPlan } from "../../../../core/network/ipsec.ts";
import type { PathLimits } from "../../../../core/network/mtu-rules.ts";
import { messageOf } from "../../../base/message-of.ts";
import { KernelError } from "../kernel-tools.ts";
import { EncryptedTunnel } from "./encrypted-tunnel.ts";
import { findWhyNoIpsec, IpsecKernel } from "./ipsec-kernel.ts";
import type { TunnelOptions } from "./tunnel-routes.ts";

export interface EncryptionPlans {
  readonly encryption: EncryptionPlan | undefined;
  readonly ipsec: IpsecPlan | undefined;
}

export class HostEncryption {
  readonly #options: TunnelOptions;
  readonly #ipsec = new IpsecKernel();
  #tunnel: EncryptedTunnel | undefined;
  #whyNoIpsec: string | undefined = "IPsec support has not been checked yet";
  #keys: readonly EncryptionKey[] = [];

  constructor(options: TunnelOptions) {
    this.#options = options;
  }

  /** Detects which kinds of encryption the host supports. */
  async open(): Promise<void> {
    this.#whyNoIpsec = await findWhyNoIpsec();
    try {
      this.#tunnel = await EncryptedTunnel.open(this.#options);
      this.#tunnel.setKeys(this.#keys);
    } catch (error) {
      this.#options.log.info("encrypted networks are unavailable on this node", {
        reason: messageOf(error),
      });
    }
  }

  get limits(): PathLimits {
    return this.#tunnel?.limits ?? { link: undefined };
  }

  stop(): void {
    this.#tunnel?.stop();
  }

  /** This node's WireGuard public key, or undefined if WireGuard is unavailable. */
  get publicKey(): string | undefined {
    return this.#tunnel?.publicKey;
  }

  /** The reason why IPsec is unavailable, or undefined if it works. */
  get unavailableReason(): string | undefined {
    const reason = this.#whyNoIpsec;
    return (
      reason &&
      `Docker Engine nodes encrypt with IPsec, which this host does not support: ${reason}`
    );
  }

  /** Sets the network keys received from the managers. Returns true if they changed. */
  setKeys(keys: readonly EncryptionKey[]): boolean {
    if (isEqual(keys, this.#keys)) return false;
    this.#keys = keys;
    this.#tunnel?.setKeys(keys);
    this.#ipsec.setKeys(keys);
    return true;
  }

  /** Makes the next `apply` reconfigure everything, in case of external changes. */
  invalidate(): void {
    this.#tunnel?.invalidate();
    this.#ipsec.invalidate();
  }

  async apply({ encryption, ipsec }: EncryptionPlans): Promise<void> {
    if (this.#whyNoIpsec === undefined) await this.#ipsec.apply(ipsec);
    else if (ipsec !== undefined) throw new KernelError(this.unavailableReason);
    if (this.#tunnel === undefined && encryption !== undefined && encryption.peers.length > 0) {
      throw new KernelError("this host cannot encrypt traffic to other nodes");
    }
    await this.#tunnel?.apply(encryption);
  }
}
