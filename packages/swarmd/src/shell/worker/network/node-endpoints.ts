// This node's endpoint map and the three feeds that fill it: the manager's endpoint stream, the gossip of Docker Engine
// nodes, and the node's own assignments.
import type { EncryptionKey, Node, Task } from "@swarmkit/proto/types";
import { chosenDataPathOf, defaultPort } from "@swarmkit/spec/overlay";
import { EndpointMap } from "../../../core/network/endpoint-map.ts";
import type { NetworkPlan } from "../../../core/network/network-plan.ts";
import { NetworkPlanner } from "../../../core/network/network-planner.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import type { SwarmGossip } from "../../gossip/swarm-gossip.ts";
import type { EndpointSource } from "../executor/port.ts";
import { DeadTaskReports, type DeadTaskReportsOptions } from "./dead-task-reports.ts";
import { DrainReports } from "./drain-reports.ts";
import { EndpointFeed } from "./endpoint-feed.ts";
import { GossipFeed } from "./gossip-feed.ts";
import { OwnFeed } from "./own-feed.ts";

export interface NodeEndpointsOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly gossip: SwarmGossip;
  readonly send: DeadTaskReportsOptions["send"];
  /** Called when the map may have changed, but only once it is complete. */
  readonly changed: () => void;
  /** Called when a manager or a Docker Engine node provides endpoints. */
  readonly served: () => void;
  /** Called when the swarm gains its first Docker Engine node or loses its last. */
  readonly enginesChanged: () => void;
}

export class NodeEndpoints {
  readonly map: EndpointMap = new EndpointMap();
  readonly deadTasks: DeadTaskReports;
  readonly #options: NodeEndpointsOptions;
  readonly #planner = new NetworkPlanner();
  readonly #feed: EndpointFeed;
  readonly #gossip: GossipFeed;
  readonly #own: OwnFeed;
  readonly #drains: DrainReports;
  #nodeId = "";
  /** Whether the manager's stream or the node's own assignments have filled the map. */
  #isLoaded = false;
  #hasEngines = false;

  constructor(options: NodeEndpointsOptions) {
    this.#options = options;
    const { clock, gossip, log, send, served } = options;
    const { map } = this;
    const loaded = (): void => {
      this.#isLoaded = true;
      this.refresh();
    };
    this.#feed = new EndpointFeed({
      map,
      clock,
      log,
      changed: ({ hasEngines }) => {
        this.#own.stop();
        served();
        this.#noteEngines(hasEngines);
        loaded();
      },
      unserved: () => {
        this.#noteEngines(true);
        this.#own.start();
      },
    });
    this.#own = new OwnFeed({ map, changed: loaded });
    this.#gossip = new GossipFeed({
      clock,
      gossip,
      map,
      changed: () => this.refresh(),
      met: served,
    });
    this.#drains = new DrainReports(log);
    this.deadTasks = new DeadTaskReports({ clock, map, send, rerouted: () => this.refresh() });
  }

  get nodeId(): string {
    return this.#nodeId;
  }

  /** Whether the swarm has Docker Engine nodes. */
  get hasEngines(): boolean {
    return this.#hasEngines;
  }

  /** Returns the desired state of each network that this node has joined. */
  plans(): readonly NetworkPlan[] {
    return this.#planner.plan(this.map, this.#nodeId);
  }

  configure(node: Node): void {
    this.#nodeId = node.id;
    this.map.dataPathPort = node.VXLANUDPPort || defaultPort;
    this.map.chosenDataPath = chosenDataPathOf(node);
    this.#own.configure(node);
    this.deadTasks.configure(node.id);
    this.refresh();
  }

  taskChanged(task: Task): void {
    this.#own.taskChanged(task);
    this.deadTasks.taskChanged(task);
  }

  taskGone(taskId: string): void {
    this.#own.taskGone(taskId);
    this.deadTasks.taskGone(taskId);
  }

  follow(source: EndpointSource, keys: readonly EncryptionKey[]): void {
    this.deadTasks.follow(keys);
    this.#drains.follow(source);
    this.#feed.follow(source);
  }

  sourceLost(): void {
    this.deadTasks.follow(undefined);
    this.#drains.stop();
    this.#feed.stop();
  }

  /** Reports the tasks to which the kernel no longer routes new connections. */
  reportDrained(taskIds: readonly string[]): void {
    this.#drains.tell(taskIds);
  }

  /** Resolves when no node routes new connections to a local task. */
  async drained(taskId: string): Promise<void> {
    const byManagers = this.#own.isOn ? undefined : this.#drains.wait(taskId);
    await Promise.all([byManagers, this.#gossip.drained(taskId)]);
  }

  /**
   * Updates the gossip announcements and calls `changed`. An incomplete map is not reported, so that the kernel state
   * from a previous swarmd process stays in place until then.
   */
  refresh(): void {
    this.#gossip.update(this.#nodeId);
    if (!this.#isLoaded || (this.#own.isOn && !this.#gossip.isSettled)) return;
    this.#options.changed();
  }

  stop(): void {
    this.deadTasks.stop();
    this.#feed.stop();
    this.#gossip.stop();
  }

  #noteEngines(hasEngines: boolean): void {
    if (hasEngines) this.#gossip.start();
    if (hasEngines !== this.#hasEngines) this.#options.enginesChanged();
    this.#hasEngines = hasEngines;
  }
}
