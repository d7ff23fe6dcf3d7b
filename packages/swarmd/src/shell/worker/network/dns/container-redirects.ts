// Tracks the local containers whose DNS queries are redirected to swarmd.
import type { Clock } from "../../../base/clock.ts";
import {
  type ContainerEndpoint,
  type Joining,
  RedirectedContainer,
} from "./redirected-container.ts";
import { inspectSandbox } from "./sandbox.ts";
import { SavedState } from "./saved-state.ts";

export interface ContainerRedirectsOptions {
  readonly clock: Clock;
  /** Called when a container is added or removed, or changes its networks. */
  readonly changed: () => void;
  /** Called after each attempt to set up a container, with undefined on success. */
  readonly completed: (error: unknown) => void;
}

type SavedContainers = readonly Pick<RedirectedContainer, "endpoints" | "sandbox">[];

export class ContainerRedirects {
  readonly #options: ContainerRedirectsOptions;
  readonly #saved = new SavedState<SavedContainers>("containers");
  readonly #bySandbox = new Map<string, RedirectedContainer>();
  #byAddress: ReadonlyMap<string, RedirectedContainer> = new Map();

  constructor(options: ContainerRedirectsOptions) {
    this.#options = options;
  }

  get all(): readonly RedirectedContainer[] {
    return [...this.#bySandbox.values()];
  }

  find(address: string): RedirectedContainer | undefined {
    return this.#byAddress.get(address);
  }

  /** Restores the containers saved by the previous swarmd process. */
  restore(): void {
    for (const { endpoints, sandbox } of this.#saved.read() ?? []) {
      if (inspectSandbox(sandbox) === "visible") this.#add(sandbox, endpoints);
    }
    this.#index();
  }

  /**
   * Rewrites all rules. The previous swarmd may have been killed during a container start, or the engine may have
   * restarted.
   */
  async refreshAll(): Promise<void> {
    for (const container of this.all) await container.apply().catch(this.#options.completed);
  }

  /** If the namespace already exists, the container's queries are redirected by the time this resolves. */
  async join(sandbox: string, endpoint: ContainerEndpoint, joining: Joining): Promise<void> {
    // An engine that was killed never reported that the address's previous owner left.
    this.#remove(({ address }) => address === endpoint.address);
    const known = this.#bySandbox.get(sandbox);
    const container = known ?? this.#add(sandbox, []);
    container.endpoints = [...container.endpoints, endpoint];
    this.#update();
    if (known !== undefined) return;
    const isVisible = inspectSandbox(sandbox) === "visible";
    try {
      if (isVisible) await container.begin(joining);
    } catch (error) {
      await this.leave(endpoint.endpointId);
      throw error;
    }
    const { completed } = this.#options;
    container
      .complete(joining, { hasBegun: isVisible })
      .then(() => completed(undefined), completed);
  }

  /** Resolves when the container may join again. */
  async leave(endpointId: string): Promise<void> {
    const container = this.#remove((endpoint) => endpoint.endpointId === endpointId);
    if (container === undefined) return;
    this.#update();
    if (container.endpoints.length === 0) await container.settled;
  }

  /** Applies a change of the node's own address in a network. */
  moveServer(networkId: string, serverAddress: string): void {
    const isStale = (endpoint: ContainerEndpoint): boolean =>
      endpoint.networkId === networkId && endpoint.serverAddress !== serverAddress;
    const stale = this.all.filter(({ endpoints }) => endpoints.some(isStale));
    for (const container of stale) {
      container.endpoints = container.endpoints.map((endpoint) =>
        isStale(endpoint) ? { ...endpoint, serverAddress } : endpoint,
      );
      container.apply().catch(this.#options.completed);
    }
    if (stale.length > 0) this.#update();
  }

  /**
   * Removes containers that disappeared without a notification from the engine. Rewrites the rules of those that may change
   * their own, because a VPN client, for example, begins with `nft flush ruleset`. Returns the error of a rewrite that has failed.
   */
  async check(isConfined: (address: string) => boolean): Promise<unknown> {
    let failure: unknown;
    for (const container of this.all) {
      // A start can hang for minutes. The next check covers it, and also repeats a refresh that fails.
      if (container.isBusy) continue;
      if (inspectSandbox(container.sandbox) !== "visible")
        for (const { endpointId } of container.endpoints) await this.leave(endpointId);
      else if (!container.endpoints.every(({ address }) => isConfined(address)))
        await container.refresh().catch((error: unknown) => {
          failure ??= error;
        });
    }
    return failure;
  }

  close(): void {
    for (const container of this.all) container.close();
  }

  /** Deletes the saved state, for a node without containers on overlay networks. */
  clear(): void {
    this.#saved.remove();
  }

  #add(sandbox: string, endpoints: readonly ContainerEndpoint[]): RedirectedContainer {
    const container = new RedirectedContainer(sandbox, endpoints, this.#options.clock);
    this.#bySandbox.set(sandbox, container);
    return container;
  }

  /** Removes the matching endpoint and returns its container. */
  #remove(isIt: (endpoint: ContainerEndpoint) => boolean): RedirectedContainer | undefined {
    const container = this.all.find(({ endpoints }) => endpoints.some(isIt));
    if (container === undefined) return undefined;
    const [primary] = container.endpoints;
    container.endpoints = container.endpoints.filter((endpoint) => !isIt(endpoint));
    if (container.endpoints.length === 0) {
      container.close();
      this.#bySandbox.delete(container.sandbox);
    }
    // The container may keep running without this network.
    if (container.endpoints[0] !== primary) container.apply().catch(this.#options.completed);
    return container;
  }

  #update(): void {
    this.#index();
    try {
      this.#saved.write(this.all.map(({ endpoints, sandbox }) => ({ endpoints, sandbox })));
    } catch (error) {
      this.#options.completed(error);
    }
    this.#options.changed();
  }

  #index(): void {
    this.#byAddress = new Map(
      this.all.flatMap((container) =>
        container.endpoints.map(({ address }) => [address, container] as const),
      ),
    );
  }
}
