// A swarm of stock dockerd and swarmd nodes, each on its own machine, with helpers for tests.
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { describeError, waitUntil } from "../../../scripts/lib/base/run.ts";
import { callEngine } from "../../../scripts/lib/engine/engine-api.ts";
import { GoEngine } from "../../../scripts/lib/hosts/go-engine.ts";
import { NetworkLab } from "../../../scripts/lib/hosts/network-lab.ts";
import { ControlCaller } from "../../../scripts/lib/swarm/control-caller.ts";
import { LocalNode } from "../../../scripts/lib/swarm/local-node.ts";
import { LocalSwarm } from "../../../scripts/lib/swarm/local-swarm.ts";
import { makeTestDir, type TestDir } from "../../../scripts/lib/swarm/swarmd-run.ts";
import { assertSameObjects, readObjects, type StoredObjects } from "../swarm/stored-store.ts";
import { listContainers, processWorkload } from "../swarm/workload.ts";
import type { ConfigWriter } from "./config-writer.ts";

/** A node of either implementation. */
export type Member = GoEngine | LocalNode;

interface DockerNode {
  readonly Description: { readonly Hostname?: string };
  readonly ManagerStatus?: { readonly Leader?: boolean; readonly Reachability: string };
}

/** An election among Go managers takes up to 20 s, and longer on a busy machine. */
const waitTimeoutMs = 60_000;
const callTimeoutMs = 5000;

export class MixedSwarm {
  readonly local: LocalSwarm;
  readonly engines: GoEngine[] = [];
  readonly #lab: NetworkLab;
  readonly #dir: TestDir;
  readonly #callers = new Map<LocalNode, ControlCaller>();

  private constructor(lab: NetworkLab, dir: TestDir) {
    this.#lab = lab;
    this.#dir = dir;
    const { flags } = processWorkload;
    this.local = new LocalSwarm({ directory: dir.path, flags, place: (name) => lab.add(name) });
  }

  /** Creates a swarm that is destroyed when the current test finishes. */
  static async create(tag: string): Promise<MixedSwarm> {
    const swarm = new MixedSwarm(await NetworkLab.create(tag), makeTestDir());
    onTestFinished(({ task }) => swarm.#destroy(task.result?.state === "fail"));
    return swarm;
  }

  /** Starts engines without joining them to a swarm. */
  async startEngines(...names: readonly string[]): Promise<readonly GoEngine[]> {
    const engines: GoEngine[] = [];
    for (const name of names)
      engines.push(new GoEngine({ name, place: await this.#lab.add(name) }));
    this.engines.push(...engines);
    await Promise.all(engines.map((engine) => engine.start()));
    return engines;
  }

  /** Starts a swarmd node that joins through an engine. */
  async startNode(name: string, by: GoEngine, role: "worker" | "manager"): Promise<LocalNode> {
    const flags = ["--join-addr", `${by.address}:2377`, "--join-token", await by.joinToken(role)];
    return await this.#start(name, flags);
  }

  /** Starts a swarmd node that initializes a swarm. */
  async startFounder(name: string, flags: readonly string[] = []): Promise<LocalNode> {
    return await this.#start(name, flags);
  }

  async #start(name: string, flags: readonly string[]): Promise<LocalNode> {
    const node = this.local.addNode(name, flags, await this.#lab.add(name));
    node.start();
    await node.waitUntilReady();
    return node;
  }

  /** Reads the manager join token from a swarmd manager. */
  async joinToken(by: LocalNode): Promise<string> {
    const { clusters } = await this.caller(by).must("ListClusters", {});
    return clusters[0]?.rootCa.joinTokens.manager ?? "";
  }

  /** Demotes a node and waits until `rest` are the only managers. */
  async demote(node: Member, rest: readonly Member[], writer: ConfigWriter): Promise<void> {
    const [by] = rest;
    if (by === undefined) throw new Error("nobody would be left");
    writer.managers = rest;
    if (by instanceof LocalNode) await this.local.mustCtlOn(by, "node", "demote", node.name);
    else await by.docker("node", "demote", node.name);
    await this.untilManagers(by, rest);
  }

  /** Returns the names of the reachable managers and the leader, as reported by `by`. */
  async managers(
    by: Member,
  ): Promise<{ readonly names: readonly string[]; readonly leader: string }> {
    if (by instanceof LocalNode) {
      const managers = await this.local.listManagers(by);
      const leader = managers.find(({ isLeader }) => isLeader)?.hostname ?? "";
      const reachable = managers.filter(({ isReachable }) => isReachable);
      return { names: reachable.map(({ hostname }) => hostname).sort(), leader };
    }
    const nodes: readonly DockerNode[] = JSON.parse(
      await callEngine(by.socketPath, { method: "GET", path: "/nodes" }),
    );
    const reachable = nodes.filter(
      ({ ManagerStatus }) => ManagerStatus?.Reachability === "reachable",
    );
    return {
      names: reachable.map(({ Description }) => Description.Hostname ?? "").sort(),
      leader: nodes.find(({ ManagerStatus }) => ManagerStatus?.Leader)?.Description.Hostname ?? "",
    };
  }

  /** Waits until `by` reports exactly these managers as reachable and one as leader. Returns the leader's name. */
  async untilManagers(by: Member, members: readonly Member[]): Promise<string> {
    const wanted = members.map(({ name }) => name).sort();
    return await this.until(`${by.name} to show ${wanted} as the managers`, async () => {
      const { names, leader } = await this.managers(by);
      return names.join() === wanted.join() && leader !== "" ? leader : undefined;
    });
  }

  /** Waits for a value, retrying if `check` throws. A timeout error includes the last failure. */
  async until<Value>(what: string, check: () => Promise<Value | undefined>): Promise<Value> {
    let failure = "";
    const patient = (): Promise<Value | undefined> =>
      check().catch((error: unknown) => {
        failure = `\nlast failure: ${describeError(error)}`;
        return undefined;
      });
    try {
      return await waitUntil(patient, { what, timeoutMs: waitTimeoutMs });
    } catch (error) {
      const members = [...this.engines, ...this.local.nodes];
      const logs = members.map((member) => `${member.name}'s log:\n${member.tail()}`);
      throw new Error([`${describeError(error)}${failure}`, ...logs].join("\n"), { cause: error });
    }
  }

  /** Returns a connection to a swarmd node's control socket. */
  caller(node: LocalNode): ControlCaller {
    const known = this.#callers.get(node);
    if (known !== undefined) return known;
    const options = { socketPath: node.controlSocket, timeoutMs: callTimeoutMs };
    const caller = new ControlCaller(options);
    this.#callers.set(node, caller);
    return caller;
  }

  /** Waits until these managers have identical objects on disk, and returns the objects. */
  async untilSameStores(members: readonly Member[]): Promise<StoredObjects> {
    const directories = members.map((member) =>
      member instanceof LocalNode ? member.stateDirectory : member.swarmDirectory,
    );
    const what = `the stores of ${members.map(({ name }) => name)} to be the same`;
    return await this.until(what, async () => {
      const [first, ...others] = await Promise.all(directories.map(readObjects));
      if (first === undefined) throw new Error("there is no manager to compare");
      for (const other of others) assertSameObjects(first, other);
      return first;
    });
  }

  /** Lists the task containers on an engine and the task processes on the swarmd nodes. */
  async observe(engine: GoEngine): Promise<readonly string[]> {
    const { NodeID: nodeId } = await engine.swarmInfo();
    const containers = await listContainers(engine.socketPath, [nodeId]);
    const ids = containers.filter(({ State }) => State === "running").map(({ Id }) => Id);
    // A restarted container keeps its ID but gets a new PID.
    const format =
      '{{index .Config.Labels "com.docker.swarm.service.name"}} {{.Id}} {{.State.Pid}}';
    const started =
      ids.length === 0 ? "" : await engine.docker("inspect", "--format", format, ...ids);
    const traces = { directory: this.#dir.path, nodeIds: [] };
    const processes = await processWorkload.observe(traces);
    return [...started.trim().split("\n"), ...processes.map(({ instance }) => instance)].sort();
  }

  /** Stops everything. Keeps the logs if the test failed. */
  async #destroy(hasFailed: boolean): Promise<void> {
    for (const caller of this.#callers.values()) caller.close();
    await Promise.all(this.local.nodes.map((node) => node.stop("SIGKILL")));
    await processWorkload.destroy({ directory: this.#dir.path, nodeIds: [] });
    if (hasFailed) {
      for (const { logFile, name } of this.engines) {
        copyFileSync(logFile, join(this.#dir.path, `${name}.log`));
      }
      process.stderr.write(`The logs are in ${this.#dir.path}\n`);
    }
    await Promise.all(this.engines.map((engine) => engine.destroy()));
    await this.#lab.destroy();
    if (!hasFailed) this.#dir.remove();
  }
}
