// Three hosts that model only the nodes' rules for bind sources.
import { expect } from "vitest";
import { taskMarkers } from "../../../packages/spec/src/labels.ts";
import { featureLabel } from "../../../packages/spec/src/policies/node-features.ts";
import { reportCopies } from "../../../packages/swarmd/src/core/local-data/copy-reports.ts";
import { DeployWorld } from "./deploy-world.ts";

export const server = { dir: "/srv/shop", hostname: "node-2", addresses: ["10.9.0.2"] };
export const colleague = { dir: "/opt/ci/shop", hostname: "node-3", addresses: ["10.9.0.3"] };
export const namesake = { dir: "/Users/me/shop", hostname: "node-3", addresses: ["192.168.1.5"] };

export class Hosts extends DeployWorld {
  /** The directories that exist, and those on which tasks have started, as `HOST:PATH`. */
  readonly existing = new Set<string>();
  readonly seen = new Set<string>();
  /** The empty ones that have never had a task's files. */
  readonly standIns = new Set<string>();

  constructor(seed = 1) {
    super(seed, []);
    for (const number of [1, 2, 3]) this.join(`node-${number}`, number);
    this.advance(10_000);
  }

  join(id: string, number: number): void {
    const hostname = `node-${number}`;
    this.addNode({
      id,
      hostname,
      engineLabels: {
        "swarmkit.ts.advertise-addr": `10.9.0.${number}`,
        [featureLabel("host-paths")]: "true",
      },
    });
    this.agent(id).enter = ({ annotations, spec }, state) => {
      for (const { bindOptions, source, volumeOptions } of spec.container?.mounts ?? []) {
        const path = volumeOptions?.driverConfig?.options["device"] ?? source;
        const place = `${hostname}:${path}`;
        if (!path.startsWith("/") || !["READY", "RUNNING"].includes(state)) continue;
        if (bindOptions?.createmountpoint === false && !this.existing.has(place))
          return `bind source path does not exist: ${path}`;
        if (
          this.standIns.has(place) &&
          annotations.labels[taskMarkers.directoryClaims]?.includes(path)
        )
          return `bind source path is empty: ${path}`;
        this.existing.add(place);
        this.seen.add(place);
      }
      return undefined;
    };
  }

  reportFiles(path: string, identity = "local:1"): void {
    for (const id of this.runningOn) {
      const request = { hostname: id, copies: [], directories: { [path]: identity } };
      this.swarm.write((tx) => reportCopies({ ...request, stacks: [] }, tx, id));
    }
    this.swarm.settle();
  }

  agent(id: string) {
    const agent = this.swarm.agents.get(id);
    if (agent === undefined) throw new Error(`${id} has no agent`);
    return agent;
  }

  get tasks() {
    return this.view.find("task", { by: "all" }).filter((it) => it.desiredState === "RUNNING");
  }

  get runningOn(): readonly string[] {
    return this.tasks
      .filter((it) => it.status.state === "RUNNING")
      .map((it) => it.nodeId)
      .sort();
  }

  setPower(id: string, isOn: boolean): void {
    if (!isOn) this.agent(id).loseAll();
    this.agent(id).isCutOff = !isOn;
    this.advance(120_000);
  }

  async ctl(line: string, compose = "", checkout = server, exitCode = 0): Promise<string> {
    const result = await this.run({ line, checkout, files: { "compose.yaml": compose } });
    expect(result.exitCode, `${line}\n${result.stderr}`).toBe(exitCode);
    return result.stdout + result.stderr;
  }
}

export function web(source: string, more = ""): string {
  return `services: {web: {image: web, volumes: ['${source}:/data'], ${more}}}\nvolumes: {plain: {}}`;
}
