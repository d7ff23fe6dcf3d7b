// A node's endpoint map and its subscription to updates. Any manager can serve the subscription, since it uses
// whichever manager the node is connected to.
import type { EndpointsMessage } from "../../../packages/proto/gen/types.ts";
import { EndpointMap } from "../../../packages/swarmd/src/core/network/endpoint-map.ts";
import type { Endpoint, Network } from "../engine/network.ts";
import type { Random } from "../engine/random.ts";
import type { World } from "../engine/world.ts";
import type { AgentStream } from "./dispatcher-host.ts";
import type { SimManager } from "./manager.ts";

export interface NodeEndpointsOptions {
  readonly world: World;
  readonly network: Network;
  readonly random: Random;
  readonly agent: Endpoint;
  readonly managers: () => readonly SimManager[];
}

/** How quickly session heartbeats detect a lost manager. */
const lookMs = 3000;

interface Following {
  readonly stream: AgentStream;
  readonly manager: SimManager;
  readonly epoch: number;
  isAnswered: boolean;
}

export class NodeEndpoints {
  readonly #options: NodeEndpointsOptions;
  map: EndpointMap = new EndpointMap();
  #following: Following | undefined;

  constructor(options: NodeEndpointsOptions) {
    this.#options = options;
  }

  /** Starts with an empty map, as a new process does. */
  start(): void {
    this.map = new EndpointMap();
    this.look();
  }

  /** Switches to another manager if the current one is lost. */
  look(): void {
    const { agent, world } = this.#options;
    world.post(lookMs, agent, "look-at-endpoints");
    if (this.#following !== undefined && this.#isServed(this.#following)) return;
    this.stop();
    this.#follow();
  }

  stop(): void {
    if (this.#following === undefined) return;
    const { manager, stream } = this.#following;
    stream.isOver = true;
    this.#options.world.postAny(lookMs, manager, "stream-closed", stream);
    this.#following = undefined;
  }

  take(stream: AgentStream, message: EndpointsMessage | undefined): boolean {
    if (stream !== this.#following?.stream) return false;
    if (message === undefined) this.#following = undefined;
    else {
      this.#following.isAnswered = true;
      this.map.take(message);
    }
    return true;
  }

  #follow(): void {
    const { agent, managers, network, random } = this.#options;
    const known = managers();
    if (known.length === 0) return;
    const manager = random.pick(known);
    const stream: AgentStream = {
      agent,
      manager,
      kind: "endpoints",
      sessionEpoch: 0,
      stream: 0,
      id: 0,
      lastArrivalMs: 0,
      isOver: false,
    };
    this.map.forgetParts();
    this.#following = { stream, manager, epoch: manager.epoch, isAnswered: false };
    network.deliver(agent, manager, "follow-endpoints", stream, this.map.index);
  }

  /** Whether a session through this manager would stay alive. */
  #isServed({ epoch, isAnswered, manager }: Following): boolean {
    if (!isAnswered || !manager.isUp || manager.epoch !== epoch) return false;
    const { agent, network } = this.#options;
    const isCut =
      network.isCut(agent.address, manager.address) ||
      network.isCut(manager.address, agent.address);
    return !isCut && manager.replica.leader !== undefined;
  }
}
