// Manages the engine networks that tasks join. Each is created for its first task and removed after its last.
//
// Before Docker 25, concurrent requests create several networks with the same name, and the name then becomes
// ambiguous. Networks are therefore created one at a time, duplicates are removed, and IDs are used wherever the engine
// accepts them. A lookup by name can also match another network whose ID starts with that name.

import { createHash } from "node:crypto";
import { stat } from "node:fs/promises";
import type { Task } from "@swarmkit/proto/types";
import { isLanNetwork } from "@swarmkit/spec/addresses";
import { composeLabels } from "@swarmkit/spec/local-data-operations";
import { usesNetworkPlugin } from "@swarmkit/spec/placement";
import type { ContainerInfo, ContainerInspectInfo, NetworkInspectInfo } from "dockerode";
import { isWithheld } from "../../../../core/model/networks/kept-addresses.ts";
import { isPluginNamed } from "../../../../core/model/plugin-name.ts";
import { inTurn } from "../../../base/host-turn.ts";
import { orAborted } from "../../../base/or-aborted.ts";
import { ExecutorError } from "../../executor/port.ts";
import { driverName } from "../../network/engine-plugin.ts";
import type { OverlayNetworks } from "../../network/overlay-networks.ts";
import type { NetworkStage } from "../../network/wait-for-network.ts";
import { taskLabels } from "../container-config.ts";
import type { Engine } from "../engine.ts";
import {
  type AttachedNetwork,
  attachedNetworks,
  compareEndpoints,
  type Endpoint,
  isPredefined,
  lacksIpv4,
  networkIdLabel,
  toEndpointSettings,
  toNetworkOptions,
} from "./networks.ts";
import { holdsSubnetOf, isPredecessor } from "./obsolete-networks.ts";

/** The first engine version that supports IPv6-only networks. */
const ipv6OnlyEngine = 28;

/** The overlay network operations that are needed here. */
type Overlays = Pick<OverlayNetworks, "engineRangeOf" | "nameServerOf" | "ready">;

export class LocalNetworks {
  readonly #engine: Engine;
  /** Pending creations by name and swarm network ID. Concurrent callers share one. */
  readonly #making: Map<string, Promise<string>> = new Map();

  readonly #overlays: Overlays | undefined;
  /** Tasks whose networks must exist although no task container uses them. */
  readonly #holders = new Set<Task>();
  /** IDs of the networks that the previous `removeUnused` call found unused. */
  #seenUnused: ReadonlySet<string> = new Set();

  constructor(engine: Engine, overlays?: Overlays) {
    this.#engine = engine;
    this.#overlays = overlays;
  }

  get hasOverlays(): boolean {
    return this.#overlays !== undefined;
  }

  /** Empty unless swarmd cannot redirect the container's queries, and has to be its upstream DNS server instead. */
  nameServersOf(task: Task): readonly string[] {
    const overlay = attachedNetworks(task).find(({ isOverlay }) => isOverlay);
    const server = this.#overlays?.nameServerOf(overlay?.attachment.network?.id ?? "");
    return server === undefined ? [] : [server];
  }

  /** Returns the endpoints of a task's container, in the task's order. Creates any missing networks. */
  async endpoints(
    task: Task,
    signal: AbortSignal,
    stage: NetworkStage = "applied",
  ): Promise<readonly Endpoint[]> {
    await this.awaitOverlays(task, stage, signal);
    const endpoints: Endpoint[] = [];
    for (const network of attachedNetworks(task)) {
      const settings = toEndpointSettings(network);
      if (!network.isOverlay) checkHasAddress(network);
      // Predefined networks get a new ID on every engine start, so they are referenced by name.
      const NetworkID = network.isPredefined ? undefined : await this.#ensure(network, signal);
      const { name } = network;
      endpoints.push({ name, settings: { ...settings, ...(NetworkID && { NetworkID }) } });
    }
    return endpoints;
  }

  async awaitOverlays(task: Task, stage: NetworkStage, signal: AbortSignal): Promise<void> {
    for (const { attachment, isOverlay } of attachedNetworks(task)) {
      if (!isOverlay) continue;
      const address = isWithheld(task, attachment) ? undefined : (attachment.addresses[0] ?? "");
      await this.#overlays?.ready(attachment.network?.id ?? "", address, stage, signal);
    }
  }

  /**
   * Waits until the task's addresses are routed to this node. A move prepares the task before its fixed addresses are, and
   * the node can lose a network while a prepared task waits for its predecessor to stop.
   */
  async awaitAddresses(task: Task, signal: AbortSignal): Promise<void> {
    for (const { attachment, isOverlay } of attachedNetworks(task)) {
      if (!isOverlay) continue;
      const { addresses, network } = attachment;
      await this.#overlays?.ready(network?.id ?? "", addresses[0], "applied", signal);
    }
  }

  /**
   * Connects a container that has never run to exactly its task's current networks. Returns false if nothing had to
   * change.
   */
  async connect(
    task: Task,
    { Id, NetworkSettings }: ContainerInspectInfo,
    signal: AbortSignal,
  ): Promise<boolean> {
    const wanted = await this.endpoints(task, signal);
    if (wanted.length === 0) return false;
    const { stale, missing } = compareEndpoints(NetworkSettings.Networks, wanted);
    for (const name of stale) await this.#engine.disconnectNetwork(name, Id, signal);
    for (const { name, settings } of missing) {
      const options = { Container: Id, EndpointConfig: settings };
      await this.#engine.connectNetwork(settings.NetworkID ?? name, options, signal);
    }
    return stale.length + missing.length > 0;
  }

  /** Prevents the removal of a task's networks until the returned function is called. */
  hold(task: Task): () => void {
    this.#holders.add(task);
    return () => this.#holders.delete(task);
  }

  /** Removes a task's networks, except those that a container still uses, whether running or not. */
  async release(task: Task, signal: AbortSignal): Promise<void> {
    for (const network of attachedNetworks(task)) {
      const isIt = ({ Driver }: NetworkInspectInfo): boolean =>
        isPluginNamed(Driver, network.driver);
      if (!network.isPredefined) await this.#remove(network.name, isIt, signal);
    }
  }

  /** Disconnects a standalone container from the network of its attachment task. */
  async disconnect({ networks: [attachment] }: Task, signal: AbortSignal): Promise<void> {
    const name = attachment?.network?.spec.annotations.name ?? "";
    const address = attachment?.addresses[0];
    for (const { Id } of await this.#engine.listNetworks(name, signal)) {
      const { Containers = {} } = (await this.#engine.findNetwork(Id)) ?? {};
      for (const [container, { IPv4Address }] of Object.entries(Containers)) {
        if (IPv4Address === address) await this.#engine.disconnectNetwork(Id, container, signal);
      }
    }
  }

  /** Like `release`, for a removed container whose task is unknown. Only its first network can be determined. */
  async releaseOf({ HostConfig, NetworkSettings }: ContainerInfo): Promise<void> {
    const name = HostConfig.NetworkMode;
    const id = NetworkSettings.Networks[name]?.NetworkID ?? "";
    if (id !== "" && !isPredefined(name)) await this.#remove(name, ({ Id }) => Id === id);
  }

  /**
   * Removes networks of swarmd's driver that had no containers in this call and the previous one. Such networks are
   * left over from a crash, whereas a new network gets its container quickly. Returns the number that had no containers.
   */
  async removeUnused(driver: string): Promise<number> {
    const containers = await this.#engine.listContainers([taskLabels.mark]);
    const used = new Set(
      containers.flatMap(({ NetworkSettings }) => Object.keys(NetworkSettings.Networks)),
    );
    const networks = await this.#engine.listNetworksOf(driver);
    const unused = networks.filter(({ Name }) => !used.has(Name));
    const again = unused.filter(({ Id }) => this.#seenUnused.has(Id));
    this.#seenUnused = new Set(unused.map(({ Id }) => Id));
    for (const { Id, Name } of again) await this.#remove(Name, (network) => network.Id === Id);
    return unused.length;
  }

  async #ensure(network: AttachedNetwork, signal: AbortSignal): Promise<string> {
    const [only, ...others] = await this.#find(network, signal);
    if (only !== undefined && others.length === 0 && !isPredecessor(only, network)) {
      await this.#checkAddressIsFree(only, network);
      return only.Id;
    }
    const { name } = network;
    const key = `${name} ${network.attachment.network?.id}`;
    const making =
      this.#making.get(key) ??
      this.#inTurn(name, undefined, () => this.#makeOne(network)).finally(() =>
        this.#making.delete(key),
      );
    this.#making.set(key, making);
    return await orAborted(making, signal);
  }

  async #makeOne(network: AttachedNetwork): Promise<string> {
    await this.#removeObsolete(network);
    const found = await this.#find(network);
    if (found.length === 0) await this.#create(network);
    const one = await this.#keepOne(found.length === 0 ? await this.#find(network) : found);
    if (one !== undefined) return one.Id;
    throw new ExecutorError(
      "unavailable",
      `network ${network.name} was removed while it was being created`,
    );
  }

  /** Removes networks that have the name or the subnet of this one. The task waits while containers run on them. */
  async #removeObsolete(network: AttachedNetwork): Promise<void> {
    const [named, overlays] = await Promise.all([
      this.#engine.listNetworks(network.name),
      network.isOverlay ? this.#engine.listNetworksOf(network.driver) : [],
    ]);
    const obsolete = [
      ...named.filter((other) => isPredecessor(other, network)),
      ...overlays.filter((other) => holdsSubnetOf(other, network)),
    ];
    for (const { Id, Name } of obsolete) {
      if (!(await this.#engine.removeNetwork(Id))) throw stillInUse(Name);
    }
  }

  /** A network that an earlier release has created may belong to a removed one with the same name and subnet. */
  async #checkAddressIsFree(
    { Id, Labels, Name }: NetworkInspectInfo,
    { attachment, isOverlay }: AttachedNetwork,
  ): Promise<void> {
    if (!isOverlay || Labels?.[networkIdLabel] !== undefined) return;
    const { Containers = {} } = (await this.#engine.findNetwork(Id)) ?? {};
    const taken = Object.values(Containers).flatMap((it) => [it.IPv4Address, it.IPv6Address]);
    if (attachment.addresses.some((address) => taken.includes(address))) throw stillInUse(Name);
  }

  /** Adds the network's name to errors, because the engine's messages omit it. */
  async #create(network: AttachedNetwork): Promise<void> {
    try {
      if (lacksIpv4(network)) await this.#checkIpv6Only();
      const range = this.#overlays?.engineRangeOf(network.attachment.network?.id ?? "");
      const driver = await this.#resolveDriver(network);
      await this.#engine.createNetwork(toNetworkOptions({ ...network, driver }, range));
    } catch (error) {
      if (!(error instanceof ExecutorError)) throw error;
      const why = (await this.#findOverlap(network, error)) ?? error.message;
      const message = `network ${network.name} cannot be made here: ${why}`;
      throw new ExecutorError(error.code, message, { cause: error });
    }
  }

  /** The engine does not say which of its networks is in the way. */
  async #findOverlap(network: AttachedNetwork, error: Error): Promise<string | undefined> {
    if (!/pool overlaps/i.test(error.message)) return undefined;
    const bridges = await this.#engine.listNetworksOf("bridge");
    const other = bridges.find((bridge) => holdsSubnetOf(bridge, network));
    return `its subnet overlaps a Docker network on this node${other ? ` (${other.Name})` : ""}`;
  }

  /** The engine registers a managed plugin's network driver only under its full name, which includes the tag. */
  async #resolveDriver({ attachment: { network }, driver }: AttachedNetwork): Promise<string> {
    if (network === undefined || !usesNetworkPlugin(network.spec)) return driver;
    const plugins = await this.#engine.plugins();
    return plugins.find(({ Name }) => isPluginNamed(Name, driver))?.Name ?? driver;
  }

  async #checkIpv6Only(): Promise<void> {
    const { ServerVersion: version } = await this.#engine.info();
    if (Number.parseInt(version, 10) >= ipv6OnlyEngine) return;
    const why = `IPv6-only networks require Docker ${ipv6OnlyEngine} or later, but this node has ${version}`;
    throw new ExecutorError("rejected", why);
  }

  /**
   * Removes duplicates and returns the oldest network. Networks with running containers cannot be removed, so the
   * oldest of those takes precedence.
   */
  async #keepOne(networks: readonly NetworkInspectInfo[]): Promise<NetworkInspectInfo | undefined> {
    let kept: NetworkInspectInfo | undefined;
    for (const [index, network] of [...networks.entries()].reverse()) {
      const isLast = index === 0 && kept === undefined;
      if (isLast || !(await this.#engine.removeNetwork(network.Id))) kept = network;
    }
    return kept;
  }

  /** Returns matching networks, oldest first. A network with another driver is used only if there is no other. */
  async #find(
    { name, driver, isOverlay }: AttachedNetwork,
    signal?: AbortSignal,
  ): Promise<readonly NetworkInspectInfo[]> {
    const named = [...(await this.#engine.listNetworks(name, signal))].sort(byAge);
    const ours = named.filter(({ Driver }) => isPluginNamed(Driver, driver));
    const foreign = named.find(
      ({ Labels, Scope }) => Scope === "local" && Labels?.[networkIdLabel] === undefined,
    );
    if (isOverlay && ours.length === 0 && foreign !== undefined) throw nameTaken(foreign);
    return ours.length > 0 ? ours : named.slice(0, 1);
  }

  async #remove(
    name: string,
    isIt: (network: NetworkInspectInfo) => boolean,
    signal?: AbortSignal,
  ): Promise<void> {
    if (await this.#isNeeded(name, signal)) return;
    await this.#inTurn(name, signal, async () => {
      if (await this.#isNeeded(name, signal)) return;
      for (const network of await this.#engine.listNetworks(name, signal)) {
        // The host had this network before the swarm used it, and its stopped containers need it.
        if (network.Driver === "bridge" && network.Labels?.[networkIdLabel] === undefined) continue;
        if (!isIt(network) || (await this.#hasStandalone(network, signal))) continue;
        await this.#engine.removeNetwork(network.Id, signal);
      }
    });
  }

  /** A stopped container refers to its overlay network by ID and could not start if the network were recreated. */
  async #hasStandalone(
    { Driver, Id, Name }: NetworkInspectInfo,
    signal?: AbortSignal,
  ): Promise<boolean> {
    if (Driver !== driverName) return false;
    const containers = await this.#engine.listContainers([], signal, Name);
    return containers.some(
      ({ NetworkSettings }) => NetworkSettings.Networks[Name]?.NetworkID === Id,
    );
  }

  /** Includes stopped containers, which the engine's own check ignores. */
  async #isNeeded(name: string, signal?: AbortSignal): Promise<boolean> {
    const held = [...this.#holders].flatMap(attachedNetworks);
    if (held.some((network) => network.name === name)) return true;
    const containers = await this.#engine.listContainers([taskLabels.mark], signal, name);
    // The engine's filter also matches network IDs that start with the name.
    return containers.some(({ NetworkSettings }) => Object.hasOwn(NetworkSettings.Networks, name));
  }

  /** Runs `work` under a lock that all swarmd processes on this engine share. */
  async #inTurn<T>(
    name: string,
    signal: AbortSignal | undefined,
    work: () => Promise<T>,
  ): Promise<T> {
    // If the engine is down, the following request reports that.
    const engine = await stat(this.#engine.socketPath).catch(() => undefined);
    const key = `${engine?.dev}-${engine?.ino}-${name}`;
    // Lock names have a length limit.
    const digest = createHash("sha256").update(key).digest("hex");
    return await inTurn(`network-${digest}`, signal, work);
  }
}

/** An older leader allocates nothing on a LAN network, and the engine would pick an address that another node uses. */
function checkHasAddress({ attachment: { addresses, network }, name }: AttachedNetwork): void {
  if (addresses.length > 0 || network?.ipam === undefined || !isLanNetwork(network)) return;
  const why = `the leader assigned no address on network ${name}`;
  throw new ExecutorError("rejected", `${why}: run a current swarmd on every manager`);
}

function nameTaken({ Driver, Labels, Name }: NetworkInspectInfo): ExecutorError {
  const project = Labels?.[composeLabels.project];
  const owner = project ? `Compose project ${project}` : `a ${Driver} network outside the swarm`;
  const remedy = project
    ? "rename one of them, or remove the stack and deploy it with 'swarmctl stack deploy --adopt'"
    : "rename or remove one of the two networks";
  return new ExecutorError(
    "rejected",
    `on this node, the name of network ${Name} belongs to ${owner}: ${remedy}`,
  );
}

/** Returns a retryable error. The agent retries every second. */
function stillInUse(name: string): ExecutorError {
  const message = `waiting for the containers on the removed network ${name} to stop`;
  return new ExecutorError("unavailable", message);
}

/** Breaks ties by ID, so that all processes agree on the order. */
function byAge(left: NetworkInspectInfo, right: NetworkInspectInfo): number {
  return Date.parse(left.Created) - Date.parse(right.Created) || (left.Id < right.Id ? -1 : 1);
}
