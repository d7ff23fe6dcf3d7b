// A swarm for the tests of clusters and identities.
import { expect } from "vitest";
import type { Task } from "../../../packages/proto/gen/types.ts";
import { ReplicaWorld } from "./replica-world.ts";

export const cluster = { "swarmkit.ts.cluster": "ring" };
export const backup = { "swarmkit.ts.backup": "@daily", "swarmkit.ts.backup-method": "pause" };
export const node = { hostname: "" };

export class World extends ReplicaWorld {
  async ctl(line: string, files = {}, exitCode = 0): Promise<string> {
    const result = await this.run({ line: `--timeout 10m ${line}`, files });
    expect(result.exitCode, result.stdout + result.stderr).toBe(exitCode);
    return result.stdout + result.stderr;
  }

  deploy(services: object, stack = "shop", exitCode = 0): Promise<string> {
    const files = { "compose.yaml": JSON.stringify({ services, volumes: { data: {} } }) };
    return this.ctl(`stack deploy --resolve-image never ${stack}`, files, exitCode);
  }

  /** The tasks as their agents have got them. */
  running(): Task[] {
    return this.hosts
      .flatMap(({ agent }) => (agent.isCutOff ? [] : [...agent.tasks.values()]))
      .flatMap(({ state, task }) => (state === "RUNNING" ? task : []))
      .sort((left, right) => (nameOf(left) < nameOf(right) ? -1 : 1));
  }

  /** `HOSTNAME ADDRESS VOLUME` for each replica. */
  identities(): string[] {
    return this.running().map(({ networks, slot, spec: { container } }) =>
      [
        container?.hostname || "-",
        networks.at(-1)?.addresses[0],
        container?.mounts[0]?.source.replace("{{.Task.Slot}}", String(slot)),
      ].join(" "),
    );
  }
}

export const nameOf = (task: Task): string => `${task.serviceAnnotations.name}.${task.slot}`;
export const withoutAddress = (text: string): string => text.replace(/ \S+/, "");

export function member(replicas = 1, labels = {}, more = {}): object {
  const deploy = { replicas, labels: { ...cluster, ...labels } };
  return { image: "box", volumes: ["data:/a"], deploy, ...more };
}

export async function safeWorld(): Promise<World> {
  const world = new World(1);
  await world.ctl("cluster update --defaults safe");
  return world;
}
