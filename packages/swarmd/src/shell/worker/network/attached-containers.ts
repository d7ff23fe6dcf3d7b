// Containers that somebody has started by hand on an attachable network. Managers know each as a task without a service,
// which keeps its address. The engine has chosen that among its own: somebody else in the swarm may have it.
import type { Clock } from "../../base/clock.ts";
import type { EndpointSource } from "../executor/port.ts";
import { AttachedNames } from "./attached-names.ts";
import type { NetworkedEngine } from "./networked-engine.ts";

export interface Attachment {
  readonly networkId: string;
  readonly address: string;
  /** The engine's, of the container's place. */
  readonly endpointId: string;
}

export interface AttachedContainersOptions {
  readonly clock: Clock;
  readonly engine: Pick<NetworkedEngine, "readContainerNames">;
  readonly signal: AbortSignal;
}

export class AttachedContainers {
  readonly #options: AttachedContainersOptions;
  /** By endpoint id, until their containers have joined. */
  readonly #joining = new Map<string, Attachment & { readonly attachmentId: string }>();
  readonly #names: AttachedNames;
  #source: EndpointSource | undefined;
  /** By address: who waits until the container has left. */
  readonly #waiting = new Map<string, Set<() => void>>();
  #absent: ReadonlySet<string> = new Set();

  constructor(options: AttachedContainersOptions) {
    this.#options = options;
    this.#names = new AttachedNames(options.clock);
  }

  follow(source: EndpointSource | undefined): void {
    this.#source = source;
  }

  /** Asks managers for the address, and gives the attachment's id. The node hears of the place as of any task's. */
  async ask(attachment: Attachment): Promise<string> {
    const attachmentId = await this.#request(attachment, []);
    this.#joining.set(attachment.endpointId, { ...attachment, attachmentId });
    return attachmentId;
  }

  /** The container's DNS names follow in the background. */
  joined(endpointId: string, networkName: string): void {
    const { engine, signal } = this.#options;
    const attachment = this.#joining.get(endpointId);
    if (attachment === undefined) return;
    this.#joining.delete(endpointId);
    const readNames = (): Promise<readonly string[] | undefined> =>
      engine.readContainerNames(networkName, endpointId);
    const publish = async (names: readonly string[]): Promise<void> => {
      const attachmentId = await this.#request(attachment, names);
      // Docker's managers and those of earlier releases create a second attachment instead.
      if (attachmentId !== attachment.attachmentId) await this.giveUp(attachmentId);
    };
    void this.#names.add(attachment.address, { readNames, publish }, signal);
  }

  async #request(attachment: Attachment, aliases: readonly string[]): Promise<string> {
    const { address, endpointId, networkId: target } = attachment;
    const source = this.#source;
    if (source === undefined) throw new Error("no manager can give it an address now: try again");
    const config = { target, addresses: [address], aliases, driverAttachmentOpts: {} };
    return (await source.attachNetwork({ config, containerId: endpointId })).attachmentId;
  }

  #forget(isIt: (attachment: Attachment & { readonly attachmentId: string }) => boolean): void {
    for (const [endpointId, attachment] of this.#joining) {
      if (isIt(attachment)) this.#joining.delete(endpointId);
    }
  }

  /** The container does not start after all. Its manager may not hear of it: the next checks do the same. */
  async giveUp(attachmentId: string): Promise<void> {
    this.#forget((attachment) => attachment.attachmentId === attachmentId);
    await this.#source?.detachNetwork({ attachmentId }).catch(() => undefined);
  }

  /** The container with this address has gone. */
  left(address: string): void {
    this.#names.remove(address);
    this.#forget((attachment) => attachment.address === address);
    for (const settle of this.#waiting.get(address) ?? []) settle();
  }

  /** Of this node's places, those without a container. One that starts has none yet at one check, and has one at the next. */
  checked(absentAddresses: readonly string[]): void {
    for (const address of absentAddresses) {
      if (this.#absent.has(address)) this.left(address);
    }
    this.#absent = new Set(absentAddresses);
    void this.#names.refreshAll();
  }

  async untilLeft(address: string, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const { promise, reject, resolve } = Promise.withResolvers<void>();
    const waiting = this.#waiting.get(address) ?? new Set();
    this.#waiting.set(address, waiting.add(resolve));
    const abort = (): void => reject(signal.reason);
    signal.addEventListener("abort", abort, { once: true });
    try {
      await promise;
    } finally {
      signal.removeEventListener("abort", abort);
      waiting.delete(resolve);
      if (waiting.size === 0) this.#waiting.delete(address);
    }
  }
}
