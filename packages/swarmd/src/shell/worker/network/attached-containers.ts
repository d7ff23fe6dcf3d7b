// Standalone containers on attachable networks. Managers represent each as a task without a service, which reserves its
// address. The local engine chooses that address, so it may already be in use elsewhere in the swarm.
import type { ReportContainerNamesRequest } from "@swarmkit/proto/types";
import { addTo, removeFrom } from "../../../core/lib/keyed.ts";
import type { Clock } from "../../base/clock.ts";
import { orAborted } from "../../base/or-aborted.ts";
import type { EndpointSource } from "../executor/port.ts";
import { AttachedNames } from "./attached-names.ts";
import type { NetworkedEngine } from "./networked-engine.ts";

export interface Attachment {
  readonly networkId: string;
  readonly address: string;
  /** The engine's ID for the container's endpoint. */
  readonly endpointId: string;
}

export interface AttachedContainersOptions {
  readonly clock: Clock;
  readonly engine: Pick<NetworkedEngine, "readContainerNames">;
  readonly signal: AbortSignal;
}

export class AttachedContainers {
  readonly #options: AttachedContainersOptions;
  /** Attachments whose containers have not joined yet, by endpoint ID. */
  readonly #joining = new Map<string, Attachment & { readonly attachmentId: string }>();
  readonly #names: AttachedNames;
  #source: EndpointSource | undefined;
  /** Callbacks that wait for a container to leave, by address. */
  readonly #waiting = new Map<string, Set<() => void>>();
  #absent: ReadonlySet<string> = new Set();

  constructor(options: AttachedContainersOptions) {
    this.#options = options;
    this.#names = new AttachedNames(options.clock);
  }

  follow(source: EndpointSource | undefined): void {
    this.#source = source;
  }

  /** Requests the address from a manager and returns the attachment ID. The endpoint then arrives like any task's. */
  async ask(attachment: Attachment): Promise<string> {
    const attachmentId = await this.#request(attachment, []);
    this.#joining.set(attachment.endpointId, { ...attachment, attachmentId });
    return attachmentId;
  }

  /** Publishes the container's DNS names in the background. */
  joined(endpointId: string, networkName: string): void {
    const { engine, signal } = this.#options;
    const attachment = this.#joining.get(endpointId);
    if (attachment === undefined) return;
    this.#joining.delete(endpointId);
    const readNames = (): Promise<readonly string[] | undefined> =>
      engine.readContainerNames(networkName, endpointId);
    const publish = async (names: readonly string[]): Promise<void> => {
      const attachmentId = await this.#request(attachment, names);
      // Docker Engine managers and older swarmd managers create a second attachment instead of updating the first.
      if (attachmentId !== attachment.attachmentId) await this.giveUp(attachmentId);
    };
    void this.#names.add(attachment.address, { readNames, publish }, signal);
  }

  /** Publishes the names of a container whose address the Docker API has reserved. */
  async reportNames(request: ReportContainerNamesRequest): Promise<void> {
    if (this.#source === undefined) throw new Error("no manager is reachable");
    await this.#source.reportContainerNames(request);
  }

  async #request(attachment: Attachment, aliases: readonly string[]): Promise<string> {
    const { address, endpointId, networkId: target } = attachment;
    const source = this.#source;
    if (source === undefined)
      throw new Error("cannot allocate an address because no manager is reachable: try again");
    const config = { target, addresses: [address], aliases, driverAttachmentOpts: {} };
    return (await source.attachNetwork({ config, containerId: endpointId })).attachmentId;
  }

  #forget(isIt: (attachment: Attachment & { readonly attachmentId: string }) => boolean): void {
    for (const [endpointId, attachment] of this.#joining) {
      if (isIt(attachment)) this.#joining.delete(endpointId);
    }
  }

  /** Releases the attachment of a container that will not start. If the request fails, the periodic check cleans up. */
  async giveUp(attachmentId: string): Promise<void> {
    this.#forget((attachment) => attachment.attachmentId === attachmentId);
    await this.#source?.detachNetwork({ attachmentId }).catch(() => undefined);
  }

  /** Called when the container with this address has left. */
  left(address: string): void {
    this.#names.remove(address);
    this.#forget((attachment) => attachment.address === address);
    for (const settle of this.#waiting.get(address) ?? []) settle();
  }

  /**
   * Receives the local endpoints that have no container. An endpoint must be absent twice, because its container may be
   * starting.
   */
  checked(absentAddresses: readonly string[]): void {
    for (const address of absentAddresses) {
      if (this.#absent.has(address)) this.left(address);
    }
    this.#absent = new Set(absentAddresses);
    void this.#names.refreshAll();
  }

  async untilLeft(address: string, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const { promise, resolve } = Promise.withResolvers<void>();
    addTo(this.#waiting, address, resolve);
    try {
      await orAborted(promise, signal);
    } finally {
      removeFrom(this.#waiting, address, resolve);
    }
  }
}
