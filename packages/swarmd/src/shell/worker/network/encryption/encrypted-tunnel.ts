// This node's WireGuard interface, the only way for traffic of encrypted networks to leave the host. The interface
// outlives swarmd and holds the node's private key, which is never written to disk.

import { createPrivateKey, createPublicKey, generateKeyPairSync, hkdfSync } from "node:crypto";
import { release } from "node:os";
import type { EncryptionKey } from "@swarmkit/proto/types";
import {
  chooseSwarmKey,
  type EncryptionPlan,
  findConnected,
  onlyByTunnelScript,
  removeOnlyByTunnelScript,
  tunnelInterface,
  tunnelSettings,
} from "../../../../core/network/encryption.ts";
import type { PathLimits } from "../../../../core/network/mtu-rules.ts";
import {
  changeLinks,
  changeRules,
  changeTunnel,
  KernelError,
  readHandshakes,
  readTunnelKey,
  startTunnelProgram,
} from "../kernel-tools.ts";
import { findMissingPrograms } from "../needed-programs.ts";
import { type TunnelOptions, TunnelRoutes } from "./tunnel-routes.ts";

/** The HKDF context for deriving the preshared key, because the swarm's key also has other uses. */
const purpose = "swarmkit encrypted overlay";
const keyBytes = 32;
/** The DER prefix of a 32-byte X25519 private key (RFC 8410). */
const privateKeyHead = Buffer.from("302e020100300506032b656e04220420", "hex");

export class EncryptedTunnel {
  readonly #privateKey: string;
  readonly publicKey: string;
  readonly #routes: TunnelRoutes;
  #sharedKey: string | undefined;
  /** The last applied configuration. Empty if the interface was removed, and undefined if its state is unknown. */
  #last: string | undefined;

  private constructor(privateKey: string, options: TunnelOptions) {
    this.#routes = new TunnelRoutes(options);
    this.#privateKey = privateKey;
    this.publicKey = toPublicKey(privateKey);
  }

  /** Rejects if the host lacks WireGuard. Reuses the key of an interface left by a previous swarmd process. */
  static async open(options: TunnelOptions): Promise<EncryptedTunnel> {
    const missing = await findMissingPrograms(["wg"]);
    if (missing !== undefined) throw new KernelError(missing);
    const known = await readTunnelKey(tunnelInterface);
    if (known !== undefined) return new EncryptedTunnel(known, options);
    await createInterface();
    await changeLinks([`link del ${tunnelInterface}`]);
    const { privateKey } = generateKeyPairSync("x25519");
    const raw = privateKey.export({ format: "der", type: "pkcs8" }).subarray(-keyBytes);
    return new EncryptedTunnel(raw.toString("base64"), options);
  }

  /** Sets the network keys received from the managers. */
  setKeys(keys: readonly EncryptionKey[]): void {
    const key = chooseSwarmKey(keys);
    if (key === undefined) return;
    const shared = hkdfSync("sha256", key, Buffer.alloc(0), purpose, keyBytes);
    this.#sharedKey = Buffer.from(shared).toString("base64");
  }

  /** Makes the next `apply` reconfigure everything, in case of external changes. */
  invalidate(): void {
    this.#last = undefined;
  }

  async apply(plan: EncryptionPlan | undefined): Promise<void> {
    if (plan === undefined) return await this.#remove();
    if (this.#sharedKey === undefined)
      throw new KernelError("the encryption keys have not been received from a manager yet");
    const hasNat = plan.peers.some(({ isTranslated }) => isTranslated);
    const handshakes = hasNat ? await readHandshakes(tunnelInterface) : "";
    const settings = tunnelSettings(plan, {
      privateKey: this.#privateKey,
      sharedKey: this.#sharedKey,
      // WireGuard reports wall-clock times.
      connected: findConnected(handshakes, Date.now()),
    });
    await this.#configure(plan, settings);
    await this.#routes.limitPeers(plan).catch((error: unknown) => {
      this.invalidate();
      throw error;
    });
  }

  get limits(): PathLimits {
    return this.#routes.limits;
  }

  /** Leaves the interface in place. */
  stop(): void {
    this.#routes.stop();
  }

  async #configure(plan: EncryptionPlan, settings: string): Promise<void> {
    const last = this.#last;
    const next = `${plan.host} ${plan.hostAddress} ${plan.mtu}\n${settings}`;
    if (next === last) return;
    this.#last = undefined;
    if (!last) {
      await changeRules(onlyByTunnelScript(release()));
      if ((await readTunnelKey(tunnelInterface)) === undefined) await createInterface();
    }
    await changeTunnel(tunnelInterface, settings);
    await this.#routes.setUp(plan);
    this.#last = next;
  }

  async #remove(): Promise<void> {
    if (this.#last === "") return;
    this.#routes.release();
    await changeLinks([`link del ${tunnelInterface}`], { isForced: true });
    await changeRules(removeOnlyByTunnelScript);
    this.#last = "";
  }
}

/**
 * Creates the interface in the kernel, or else with the slower wireguard-go. Deletes any half-configured interface
 * first.
 */
async function createInterface(): Promise<void> {
  await changeLinks([`link del ${tunnelInterface}`], { isForced: true });
  try {
    await changeLinks([`link add ${tunnelInterface} type wireguard`]);
  } catch (error) {
    if (!(error instanceof KernelError)) throw error;
    const missing = await findMissingPrograms(["wireguard-go"]);
    if (missing !== undefined) {
      const remedy = "load the wireguard kernel module, or install wireguard-go";
      throw new KernelError(
        `WireGuard is not available on this host: ${remedy} (${error.message})`,
        {
          cause: error,
        },
      );
    }
    await startTunnelProgram(tunnelInterface).catch((cause: unknown) => {
      // The program's own error output is only a banner.
      const reason = "wireguard-go failed to start: it requires /dev/net/tun and CAP_NET_ADMIN";
      throw new KernelError(reason, { cause });
    });
  }
}

function toPublicKey(privateKey: string): string {
  const raw = Buffer.concat([privateKeyHead, Buffer.from(privateKey, "base64")]);
  const key = createPublicKey(createPrivateKey({ key: raw, format: "der", type: "pkcs8" }));
  return key.export({ format: "der", type: "spki" }).subarray(-keyBytes).toString("base64");
}
