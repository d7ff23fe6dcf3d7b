// One swarm of stock dockerds and nodes of ours, each on a machine of its own, and what tests ask of it.
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { describeError, waitUntil } from "../../../scripts/lib/base/run.ts";
import { GoEngine } from "../../../scripts/lib/hosts/go-engine.ts";
import { NetworkLab } from "../../../scripts/lib/hosts/network-lab.ts";
import { ControlCaller } from "../../../scripts/lib/swarm/control-caller.ts";
import { LocalNode } from "../../../scripts/lib/swarm/local-node.ts";
import { LocalSwarm } from "../../../scripts/lib/swarm/local-swarm.ts";
import { makeTestFolder, type TestFolder } from "../../../scripts/lib/swarm/swarmd-run.ts";
import { assertSameObjects, readObjects, type StoredObjects } from "../swarm/stored-store.ts";
import { listContainers, processWorkload } from "../swarm/workload.ts";
import type { ConfigWriter } from "./config-writer.ts";

/** Somebody who may be a manager. */
export type Member = GoEngine | LocalNode;

/** An election under a leader of Go's takes up to 20 s, and a busy machine its time. */
const waitTimeoutMs = 60_000;
const callTimeoutMs = 5000;

export class MixedSwarm {
  readonly local: LocalSwarm;
  readonly engines: GoEngine[] = [];
  readonly #lab: NetworkLab;
  readonly #folder: TestFolder;
  readonly #callers = new Map<LocalNode, ControlCaller>();

  private constructor(lab: NetworkLab, folder: TestFolder) {
    this.#lab = lab;
    this.#folder = folder;
    const { flags } = processWorkload;
    this.local = new LocalSwarm({ directory: folder.path, flags, place: (name) => lab.add(name) });
  }

  /** For the running test, with which it ends. */
  static async create(tag: string): Promise<MixedSwarm> {
    const swarm = new MixedSwarm(await NetworkLab.create(tag), makeTestFolder());
    onTestFinished(({ task }) => swarm.#destroy(task.result?.state === "fail"));
    return swarm;
  }

  /** Starts engines that are in no swarm yet. */
  async startEngines(...names: readonly string[]): Promise<readonly GoEngine[]> {
    const engines: GoEngine[] = [];
    for (const name of names)
      engines.push(new GoEngine({ name, place: await this.#lab.add(name) }));
    this.engines.push(...engines);
    await Promise.all(engines.map((engine) => engine.start()));
    return engines;
  }

  /** Starts a node of ours that joins by an engine. */
  async startNode(name: string, by: GoEngine, role: "worker" | "manager"): Promise<LocalNode> {
    const flags = ["--join-addr", `${by.address}:2377`, "--join-token", await by.joinToken(role)];
    return await this.#start(name, flags);
  }

  /** Starts a node of ours that founds a swarm. */
  async startFounder(name: string, flags: readonly string[] = []): Promise<LocalNode> {
    return await this.#start(name, flags);
  }

  async #start(name: string, flags: readonly string[]): Promise<LocalNode> {
    const node = this.local.addNode(name, flags, await this.#lab.add(name));
    node.start();
    await node.waitUntilReady();
    return node;
  }

  /** The secret with which managers join, from one of ours. */
  async joinToken(by: LocalNode): Promise<string> {
    const { clusters } = await this.caller(by).must("ListClusters", {});
    return clusters[0]?.rootCa.joinTokens.manager ?? "";
  }

  /** Takes a manager's part away from a node, and waits until `rest` are the managers. */
  async demote(node: Member, rest: readonly Member[], writer: ConfigWriter): Promise<void> {
    const [by] = rest;
    if (by === undefined) throw new Error("nobody would be left");
    writer.managers = rest;
    if (by instanceof LocalNode) await this.local.mustCtlOn(by, "node", "demote", node.name);
    else await by.docker("node", "demote", node.name);
    await this.untilManagers(by, rest);
  }

  /** The managers as one of them shows them: reachable ones by name, and who leads. */
  async managers(
    by: Member,
  ): Promise<{ readonly names: readonly string[]; readonly leader: string }> {
    if (by instanceof LocalNode) {
      const managers = await this.local.listManagers(by);
      const leader = managers.find(({ isLeader }) => isLeader)?.hostname ?? "";
      const reachable = managers.filter(({ isReachable }) => isReachable);
      return { names: reachable.map(({ hostname }) => hostname).sort(), leader };
    }
    const table = await by.docker("node", "ls", "--format", "{{.Hostname}} {{.ManagerStatus}}");
    const rows = table.split("\n").map((line) => line.split(" "));
    const isReachable = ([, status = ""]: readonly string[]): boolean =>
      status === "Leader" || status === "Reachable";
    const names = rows.filter(isReachable).map(([name = ""]) => name);
    return {
      names: names.sort(),
      leader: rows.find(([, status]) => status === "Leader")?.[0] ?? "",
    };
  }

  /** Waits until a manager shows exactly these managers, all reachable, with a leader; answers its name. */
  async untilManagers(by: Member, members: readonly Member[]): Promise<string> {
    const wanted = members.map(({ name }) => name).sort();
    return await this.until(`${by.name} to show ${wanted} as the managers`, async () => {
      const { names, leader } = await this.managers(by);
      return names.join() === wanted.join() && leader !== "" ? leader : undefined;
    });
  }

  /** Waits for a value; a try that throws is made again, and its reason told in the end. */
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

  /** A connection to the control socket of a node of ours. */
  caller(node: LocalNode): ControlCaller {
    const known = this.#callers.get(node);
    if (known !== undefined) return known;
    const options = { socketPath: node.controlSocket, timeoutMs: callTimeoutMs };
    const caller = new ControlCaller(options);
    this.#callers.set(node, caller);
    return caller;
  }

  /** Waits until the disks of all these managers say the same, object by object; answers it. */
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

  /** Everything that runs for the swarm's services on an engine and on our nodes. */
  async observe(engine: GoEngine): Promise<readonly string[]> {
    const { NodeID: nodeId } = await engine.swarmInfo();
    const containers = await listContainers(engine.socketPath, [nodeId]);
    const ids = containers.filter(({ State }) => State === "running").map(({ Id }) => Id);
    // A container that was started again keeps its id, and has another process.
    const format =
      '{{index .Config.Labels "com.docker.swarm.service.name"}} {{.Id}} {{.State.Pid}}';
    const started =
      ids.length === 0 ? "" : await engine.docker("inspect", "--format", format, ...ids);
    const traces = { directory: this.#folder.path, nodeIds: [] };
    const processes = await processWorkload.observe(traces);
    return [...started.trim().split("\n"), ...processes.map(({ instance }) => instance)].sort();
  }

  /** Ends everything; the logs stay when the test has failed. */
  async #destroy(hasFailed: boolean): Promise<void> {
    for (const caller of this.#callers.values()) caller.close();
    await Promise.all(this.local.nodes.map((node) => node.stop("SIGKILL")));
    await processWorkload.destroy({ directory: this.#folder.path, nodeIds: [] });
    if (hasFailed) {
      for (const { logFile, name } of this.engines) {
        copyFileSync(logFile, join(this.#folder.path, `${name}.log`));
      }
      process.stderr.write(`The logs are in ${this.#folder.path}\n`);
    }
    await Promise.all(this.engines.map((engine) => engine.destroy()));
    await this.#lab.destroy();
    if (!hasFailed) this.#folder.remove();
  }
}
