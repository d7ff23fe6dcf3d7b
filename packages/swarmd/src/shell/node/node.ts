// A swarm node: controls when its agent and, while it has the manager role, its manager start and stop.

import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import type { Socket } from "node:net";
import { getCodec } from "@swarmkit/proto";
import type { LeaveSwarmRequest, LeaveSwarmResponse, Task } from "@swarmkit/proto/types";
import type { StopReason } from "@swarmkit/spec/fitness";
import { isEngineFault } from "@swarmkit/spec/fitness";
import { formatId, idEntropyBytes } from "../../core/lib/ids.ts";
import type { Outcome } from "../../core/lib/outcome.ts";
import type { NodeCondition } from "../../core/node/service-report.ts";
import { planStart, type StartPlan } from "../../core/node/start-plan.ts";
import { systemClock } from "../base/clock.ts";
import { drawBytes } from "../base/draw-bytes.ts";
import { SwarmdError } from "../base/errors.ts";
import type { Logger } from "../base/log.ts";
import { createSocketDirectory, isRuntimePath } from "../base/net/unix-socket.ts";
import type { SwarmdFlags } from "../base/swarmd-flags.ts";
import type { DockerApi } from "../docker-api/docker-api.ts";
import type { KeyPeer } from "../docker-api/http/admit-user.ts";
import { SwarmGossip } from "../gossip/swarm-gossip.ts";
import { readCertificateFacts } from "../identity/node-identity.ts";
import { SecurityConfig } from "../identity/security-config.ts";
import { clearStateDir } from "../identity/state-dir/clear-state-dir.ts";
import { becomeWorker, hasLog, isJoining, lostLogError } from "../identity/state-dir/raft-state.ts";
import { openStateDir, type StateDir } from "../identity/state-dir/state-dir.ts";
import type { StatePaths } from "../identity/state-dir/state-paths.ts";
import type { ManagerApi } from "../manager/api/manager-api.ts";
import type { Manager } from "../manager/manager.ts";
import { prepareStateDir } from "../manager/snapshots/prepare-state-dir.ts";
import type { Agent } from "../worker/agent/agent.ts";
import { Journal } from "../worker/agent/journal.ts";
import { ProbePace } from "../worker/agent/probe-pace.ts";
import { chooseExecutor } from "../worker/choose-executor.ts";
import type { Executor } from "../worker/executor/port.ts";
import { createExecutorFactory } from "../worker/executor-factory.ts";
import { UsageSampler } from "../worker/usage/usage-sampler.ts";
import { assembleNode, journalPath, type NodeParts } from "./assemble-node.ts";
import { ConditionKeeper } from "./condition-keeper.ts";
import { createAgent } from "./create-agent.ts";
import { createDockerApi } from "./create-docker-api.ts";
import { ClientEntry } from "./floating-ip/client-entry.ts";
import { leaveSwarm } from "./leave-swarm.ts";
import type { ManagerRoute } from "./manager-route.ts";
import { findMembership, type NodeMembership } from "./membership.ts";
import { NodeSocket } from "./node-socket.ts";
import { Observation } from "./observation.ts";
import { renewAtStart } from "./renew-at-start.ts";
import { type NodeStatus, StatusSocket } from "./status-socket.ts";

export interface SwarmNodeOptions {
  readonly flags: SwarmdFlags;
  readonly log: Logger;
  /** Called on an unrecoverable error. The process must exit. */
  fatal(error: Error): void;
  /** Called when the node has left the swarm. The process can exit. */
  left(): void;
}

const ids = (): string => formatId(drawBytes(idEntropyBytes));

export class SwarmNode {
  readonly #options: SwarmNodeOptions;
  readonly #observation = new Observation();
  readonly #status: StatusSocket;
  readonly #gossip: SwarmGossip;
  readonly #condition = new ConditionKeeper();
  readonly #ready = Promise.withResolvers<void>();
  #nodeSocket: NodeSocket | undefined;
  #dockerApi: DockerApi | undefined;
  #dockerApiOpened: Promise<void> | undefined;
  #manager: Manager | undefined;
  #stateDir: StateDir | undefined;
  #executor: Executor | undefined;
  #parts: NodeParts | undefined;
  #agent: Agent | undefined;
  #entry: ClientEntry | undefined;
  #hasTasks = false;
  #usage: UsageSampler | undefined;

  constructor(options: SwarmNodeOptions) {
    this.#options = options;
    const { flags, log } = options;
    this.#gossip = new SwarmGossip({ host: flags.listenRemoteApi.host, clock: systemClock, log });
    this.#status = new StatusSocket(flags.listenControlApi, () => this.#describeStatus(), log);
  }

  /** Resolves when the node is a swarm member and is running its tasks. Rejects with a coded error. */
  async start(): Promise<void> {
    const { flags, log } = this.#options;
    await this.#observation.open(flags, log);
    this.#stateDir = await openStateDir(flags.stateDir);
    if (isRuntimePath(flags.listenControlApi)) createSocketDirectory(flags.listenControlApi);
    await this.#status.open();
    const { paths } = this.#stateDir;
    const factory = createExecutorFactory(flags, paths, { gossip: this.#gossip, log });
    const loadTasks = (): Promise<readonly Task[]> => Journal.readTasks(journalPath(paths), log);
    this.#executor = await chooseExecutor(flags, factory, { paths, log, loadTasks });
    // Lookups are waiting, and on a busy host the rest of the startup would delay them by seconds.
    await this.#executor.networks?.namesResumed?.();
    const parts = await this.#enterSwarm(paths);
    await this.#takeCommands(parts);
    const { nodeId, role } = parts.security.identity;
    this.#ready.resolve();
    this.#condition.started();
    log.info("node is ready", { node: nodeId, role });
  }

  get isWorker(): boolean {
    return this.#parts?.security.identity.role === "swarm-worker";
  }

  /** The status reported to the host's service manager. */
  get condition(): NodeCondition {
    const parts = this.#parts;
    if (parts === undefined) return this.#condition.look(undefined);
    const { route, security, supervisor } = parts;
    const { nodeId, role } = security.identity;
    return this.#condition.look({
      nodeId,
      isManager: role === "swarm-manager",
      members: supervisor.members,
      managerAddress: route.reachedAddress,
      raftProgress: this.#manager?.raftProgress,
    });
  }

  /** Closes all connections and releases all locks. Tasks keep running. */
  async stop(reason: StopReason): Promise<void> {
    this.#parts?.renewer.stop();
    this.#usage?.stop();
    await this.#entry?.stop({ releases: false });
    // The local manager must still be running, because it may be the leader or complete the quorum.
    await this.#agent?.announceStop(reason);
    await this.#agent?.stop();
    await this.#manager?.drain();
    await this.#parts?.supervisor.stop();
    await this.#executor?.close();
    this.#gossip.close();
    this.#observation.close();
    this.#status.close();
    this.#dockerApi?.close();
    await this.#nodeSocket?.close();
    await this.#stateDir?.close();
  }

  /** Serves the administrator's local commands, which workers accept too. */
  async #takeCommands(parts: NodeParts): Promise<void> {
    const { flags, log } = this.#options;
    const leave = (request: LeaveSwarmRequest): Promise<Outcome<LeaveSwarmResponse>> =>
      this.#leave(request, parts);
    this.#nodeSocket = new NodeSocket({
      controlSocket: flags.listenControlApi,
      group: flags.controlSocketGroup,
      identity: parts.security.identity,
      log,
      leave,
    });
    await this.#nodeSocket.open();
  }

  /** Runs before the agent starts, because a task that mounts the socket is rejected if the file does not exist. */
  async #serveDockerApi(parts: NodeParts): Promise<void> {
    const { listenDockerApi: addresses = [] } = this.#options.flags;
    if (addresses.length === 0) return;
    this.#dockerApiOpened = this.#openDockerApi(parts);
    await this.#dockerApiOpened;
    for (const address of addresses) {
      if (address.kind === "unix") parts.executor.socketCreated?.(address.path);
    }
  }

  /** Unless a socket needs the Docker API, it is loaded for the first connection. */
  async #serveUser(socket: Socket, peer: KeyPeer): Promise<void> {
    try {
      await this.#ready.promise;
      this.#dockerApiOpened ??= this.#parts && this.#openDockerApi(this.#parts);
      await this.#dockerApiOpened;
    } catch (error) {
      this.#options.log.warn("cannot serve the Docker API to a user", { error: String(error) });
    }
    if (this.#dockerApi === undefined || socket.destroyed) socket.destroy();
    else this.#dockerApi.accept(socket, peer);
  }

  async #openDockerApi(parts: NodeParts): Promise<void> {
    const { flags, log } = this.#options;
    const { executor, route, security, supervisor } = parts;
    const leave = (request: LeaveSwarmRequest): Promise<Outcome<LeaveSwarmResponse>> =>
      this.#leave(request, parts);
    const manager = (): ManagerApi | undefined =>
      supervisor.isServing ? this.#manager?.api : undefined;
    const ready = this.#ready.promise;
    const access = { security, route, manager, leave, ready, engineSocket: executor.engineSocket };
    this.#dockerApi = await createDockerApi(flags, access, log);
    await this.#dockerApi.open();
  }

  async #leave(request: LeaveSwarmRequest, parts: NodeParts): Promise<Outcome<LeaveSwarmResponse>> {
    const { fatal, left } = this.#options;
    try {
      const outcome = await leaveSwarm(request, parts, parts.executor.nameKeeper?.stacks ?? []);
      if (outcome.ok) left();
      return outcome;
    } catch (error) {
      // The tasks have already been stopped, so the node cannot continue.
      fatal(error instanceof Error ? error : new Error(String(error)));
      throw error;
    }
  }

  /** The status for clients that find no control socket or need to know which node it belongs to. */
  #describeStatus(): NodeStatus {
    const parts = this.#parts;
    if (parts === undefined) {
      const { join } = this.#options.flags;
      return { state: join === undefined ? "manager" : "joining", managers: join?.addresses ?? [] };
    }
    const { nodeId, role } = parts.security.identity;
    const state = role === "swarm-manager" ? "manager" : "worker";
    const { route } = parts;
    return {
      state,
      managers: route.remotes(),
      nodeId,
      isRegistered: route.isReached,
      lacksEngine: this.#executor?.faults?.some(isEngineFault),
      plaintextAddress: this.#executor?.networks?.plaintextAddress,
    };
  }

  /** Joins or initializes the swarm, starts the agent, and starts the manager if the node is one. */
  async #enterSwarm(paths: StatePaths): Promise<NodeParts> {
    const { flags, log } = this.#options;
    const nowMs = Date.now();
    await prepareStateDir({ paths, flags, ids, nowMs, log });
    const applied = (nodeId: string): void => this.#condition.applied(nodeId);
    const membership = await findMembership({ flags, paths, ids, nowMs, log, applied });
    const security = new SecurityConfig(membership.credentials);
    this.#observation.showNode(() => {
      const { nodeId, organization: swarmId, role } = security.identity;
      const facts = this.#executor?.networks?.facts;
      const networks = facts === undefined ? {} : { networks: facts };
      const loads = this.#dockerApi?.load.max ? [this.#dockerApi.load] : [];
      return {
        nodeId,
        swarmId,
        isManager: role === "swarm-manager",
        certificateExpiry: () => readCertificateFacts(security.identity).notAfter,
        loads,
        usage: async () => await this.#usage?.summarize(),
        ...networks,
      };
    });
    const parts = await this.#assemble(paths, security, membership);
    this.#parts = parts;
    await this.#renewExpired(parts);
    const isManager = security.identity.role === "swarm-manager";
    const hasServed = existsSync(journalPath(paths));
    const plan = planStart({
      isManager,
      mustBeManager: flags.mustBeManager,
      hasServed,
      hasLog: hasLog(paths),
      isJoining: isJoining(paths),
      hasJoinAddress: flags.join !== undefined,
      forcesNewCluster: flags.forceNewCluster,
    });
    if (plan.kind === "refuse") throw refusal(plan.why, paths);
    if (!isManager) await becomeWorker(paths, security.keys);
    if (!isManager && flags.listenDns !== undefined)
      log.warn("only managers serve DNS: --listen-dns takes effect when this node is promoted");
    const isAgentFirst = plan.kind === "agent-first";
    const runTasks = async (): Promise<void> => {
      await this.#serveDockerApi(parts);
      await this.#startAgent(parts);
    };
    if (isAgentFirst) await runTasks();
    const isPatient = isAgentFirst && !plan.awaitsManager;
    if ((await parts.supervisor.start({ isPatient })) === "uninitialized") {
      if (hasServed) throw lostLogError(paths, "contains no swarm data");
      return await this.#bootstrapAgain(paths);
    }
    if (!isAgentFirst) await runTasks();
    parts.renewer.start();
    return parts;
  }

  /**
   * Managers do not accept an expired certificate. The renewer was created with the expired one, so as soon as it
   * starts it requests another certificate, this time with a new key.
   */
  async #renewExpired({ keeper, paths, route, security }: NodeParts): Promise<void> {
    const { flags, log } = this.#options;
    const targets = (): ReturnType<ManagerRoute["renewalTargets"]> => route.renewalTargets();
    const isForced = flags.forceNewCluster;
    await renewAtStart({ keeper, paths, security, targets, isForced, wallNow: Date.now, log });
  }

  async #bootstrapAgain(paths: StatePaths): Promise<NodeParts> {
    const { flags, log } = this.#options;
    log.warn(
      "the previous start was interrupted before the swarm was initialized; initializing it now",
    );
    // Certificates from an external CA were provided before the first start and must be kept.
    if (flags.externalCas.length > 0) await rm(paths.raft, { recursive: true, force: true });
    else await clearStateDir(paths);
    await this.#stateDir?.close();
    this.#stateDir = await openStateDir(flags.stateDir);
    return await this.#enterSwarm(paths);
  }

  async #assemble(
    paths: StatePaths,
    security: SecurityConfig,
    { entrance, clusterInit }: NodeMembership,
  ): Promise<NodeParts> {
    const { fatal, flags, log } = this.#options;
    const executor = this.#executor;
    if (executor === undefined) throw new Error("the executor has not been chosen yet");
    return await assembleNode({
      flags,
      log,
      paths,
      security,
      executor,
      clusterInit,
      entrance,
      gossip: this.#gossip,
      meter: this.#observation.meter,
      ids,
      fatal,
      endTasks: () => this.#endTasks(),
      serveDockerApi: (socket, peer) => void this.#serveUser(socket, peer),
      managerCreated: (manager) => {
        this.#manager = manager;
      },
    });
  }

  /** Stops all tasks of a node that is no longer a swarm member. */
  async #endTasks(): Promise<void> {
    const parts = this.#parts;
    if (parts === undefined) return;
    parts.renewer.stop();
    await this.#startAgent(parts);
    await this.#entry?.stop({ releases: true });
    // The executor needs the node ID to find this node's containers. It normally comes from a session, but there may
    // not have been one.
    const { nodeId: id } = parts.security.identity;
    await parts.executor.configure(getCodec("Node").create({ id }));
    await this.#agent?.leave();
    await parts.executor.networks?.leave();
  }

  async #startAgent(parts: NodeParts): Promise<void> {
    if (this.#agent !== undefined) return;
    const { fatal, flags, log } = this.#options;
    const { security } = parts;
    const condition = this.#condition;
    const pace = new ProbePace(systemClock);
    const usage = new UsageSampler({
      executor: parts.executor,
      tasks: () => this.#agent?.tasks() ?? [],
      stateDir: flags.stateDir,
      pace,
      clock: systemClock,
      log,
    });
    this.#usage = usage;
    this.#entry = this.#createEntry(parts, pace);
    await this.#entry.open();
    this.#agent = await createAgent(parts, {
      flags,
      log,
      fatal,
      condition,
      pace,
      usage,
      entry: this.#entry,
      gossip: this.#gossip,
    });
    // The description includes the certificate issuer and the CA certificate, and CA rotation waits for both.
    security.onChange(() => this.#agent?.describeAgain());
    await this.#agent.start();
    this.#hasTasks = true;
    usage.start();
  }

  #createEntry({ executor, paths, security }: NodeParts, pace: ProbePace): ClientEntry {
    return new ClientEntry({
      pace,
      flags: this.#options.flags,
      log: this.#options.log,
      swarmId: security.identity.organization,
      file: `${paths.worker}/floating-ip.json`,
      changed: () => this.#agent?.describeAgain(),
      countSilentNodes: () => executor.networks?.silentNodes ?? 0,
      facts: () => {
        const { faults } = this.#condition;
        const isRouting = executor.networks === undefined || executor.networks.isRouting;
        if (!this.#hasTasks || (isRouting === undefined && faults.length === 0)) return undefined;
        return { faults, isRouting: isRouting === true, tasks: [...(this.#agent?.tasks() ?? [])] };
      },
    });
  }
}

function refusal(why: (StartPlan & { kind: "refuse" })["why"], paths: StatePaths): SwarmdError {
  if (why === "lost-log") return lostLogError(paths, "is missing");
  const remedy = "start swarmd without --manager, or join with the manager token";
  return new SwarmdError("role-mismatch", `--manager is set, but this node is a worker; ${remedy}`);
}
