// This node's WireGuard device: what it sends to other nodes for encrypted networks leaves the host by it, and by nothing
// else. The device stays when swarmd ends, and has the node's key, which is on no disk.
import { createPrivateKey, createPublicKey, generateKeyPairSync, hkdfSync } from "node:crypto";
import type { EncryptionKey } from "@swarmkit/proto/types";
import {
  chooseSwarmKey,
  type EncryptionPlan,
  onlyByTunnelScript,
  removeOnlyByTunnelScript,
  tunnelDevice,
  tunnelSettings,
} from "../../../core/network/encryption.ts";
import { routeTables } from "../../../core/network/routing-rules.ts";
import {
  changeLinks,
  changeRules,
  changeSettings,
  changeTunnel,
  KernelError,
  readTunnelKey,
  startTunnelProgram,
} from "./kernel-tools.ts";
import { findMissingPrograms } from "./needed-programs.ts";

/** Linux answers nobody by a device without an address. No packet has this one. */
const ownAddress = "169.254.253.5/32";
/** What the shared key is for: the swarm's own has other uses. */
const purpose = "swarmkit encrypted overlay";
const keyBytes = 32;
/** Before the 32 bytes of a private key of X25519 (RFC 8410). */
const privateKeyHead = Buffer.from("302e020100300506032b656e04220420", "hex");

export class EncryptedTunnel {
  readonly #privateKey: string;
  readonly publicKey: string;
  #sharedKey: string | undefined;
  /** What the device was brought to last; undefined when that is not known. */
  #last: string | undefined;

  private constructor(privateKey: string) {
    this.#privateKey = privateKey;
    this.publicKey = toPublicKey(privateKey);
  }

  /** Rejects with what this host lacks. An earlier swarmd may have left the device: it keeps its key. */
  static async open(): Promise<EncryptedTunnel> {
    const missing = await findMissingPrograms(["wg"]);
    if (missing !== undefined) throw new KernelError(missing);
    const known = await readTunnelKey(tunnelDevice);
    if (known !== undefined) return new EncryptedTunnel(known);
    await makeDevice();
    await changeLinks([`link del ${tunnelDevice}`]);
    const { privateKey } = generateKeyPairSync("x25519");
    const raw = privateKey.export({ format: "der", type: "pkcs8" }).subarray(-keyBytes);
    return new EncryptedTunnel(raw.toString("base64"));
  }

  /** Those that managers have given out. */
  setKeys(keys: readonly EncryptionKey[]): void {
    const key = chooseSwarmKey(keys);
    if (key === undefined) return;
    const shared = hkdfSync("sha256", key, Buffer.alloc(0), purpose, keyBytes);
    this.#sharedKey = Buffer.from(shared).toString("base64");
  }

  /** The next call does all of it: somebody may have changed something. */
  doubt(): void {
    this.#last = undefined;
  }

  async apply(plan: EncryptionPlan | undefined): Promise<void> {
    if (plan === undefined) return await this.#remove();
    if (this.#sharedKey === undefined) throw new KernelError("no manager has told the keys yet");
    const keys = { privateKey: this.#privateKey, sharedKey: this.#sharedKey };
    const settings = tunnelSettings(plan, keys);
    const next = `${plan.host} ${plan.mtu}\n${settings}`;
    if (next === this.#last) return;
    if (this.#last === undefined) {
      await changeRules(onlyByTunnelScript);
      if ((await readTunnelKey(tunnelDevice)) === undefined) await makeDevice();
    }
    this.#last = undefined;
    await changeTunnel(tunnelDevice, settings);
    await changeLinks([
      `addr replace ${ownAddress} dev ${tunnelDevice}`,
      `link set ${tunnelDevice} mtu ${plan.mtu} up`,
      `route replace default dev ${tunnelDevice} src ${plan.host} table ${routeTables.tunnel}`,
    ]);
    // The others' addresses belong to another device.
    await changeSettings([`net.ipv4.conf.${tunnelDevice}.rp_filter=2`]);
    this.#last = next;
  }

  async #remove(): Promise<void> {
    if (this.#last === "") return;
    await changeLinks([`link del ${tunnelDevice}`], { isForced: true });
    await changeRules(removeOnlyByTunnelScript);
    this.#last = "";
  }
}

/** By the kernel, or else by a program that does the same, only slower. One without a key was not finished. */
async function makeDevice(): Promise<void> {
  await changeLinks([`link del ${tunnelDevice}`], { isForced: true });
  try {
    await changeLinks([`link add ${tunnelDevice} type wireguard`]);
  } catch (error) {
    if (!(error instanceof KernelError)) throw error;
    const missing = await findMissingPrograms(["wireguard-go"]);
    if (missing !== undefined) {
      const remedy = "load the kernel's module wireguard, or install wireguard-go";
      throw new KernelError(`this host has no WireGuard: ${remedy} (${error.message})`, {
        cause: error,
      });
    }
    await startTunnelProgram(tunnelDevice).catch((cause: unknown) => {
      // Its own words are a drawing.
      const reason =
        "wireguard-go does not start: it needs /dev/net/tun, and the right to change networks";
      throw new KernelError(reason, { cause });
    });
  }
}

function toPublicKey(privateKey: string): string {
  const raw = Buffer.concat([privateKeyHead, Buffer.from(privateKey, "base64")]);
  const key = createPublicKey(createPrivateKey({ key: raw, format: "der", type: "pkcs8" }));
  return key.export({ format: "der", type: "spki" }).subarray(-keyBytes).toString("base64");
}
