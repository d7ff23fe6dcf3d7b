// A swarm that tests drive and inspect as a user would.
import { expect } from "vitest";
import type { Task } from "../../../packages/proto/gen/types.ts";
import { isWanted } from "../../../packages/spec/src/index.ts";
import { DeployWorld } from "./deploy-world.ts";

export class Swarm extends DeployWorld {
  /** Runs a command that must exit with the given code, and returns all that it printed. */
  async ctl(line: string, files: Record<string, string> = {}, exitCode = 0): Promise<string> {
    const result = await this.run({ line, files });
    const output = result.stdout + result.stderr;
    expect(result.exitCode, output).toBe(exitCode);
    return output;
  }

  names(table: "service" | "config" | "secret"): string[] {
    return this.view
      .find(table, { by: "all" })
      .map(({ spec }) => spec.annotations.name)
      .sort();
  }

  tasksOf(name: string): readonly Task[] {
    const [service] = this.view.find("service", { by: "name", name });
    return this.view
      .find("task", { by: "service", serviceId: service?.id ?? "" })
      .filter(isWanted)
      .sort((left, right) => left.slot - right.slot);
  }

  images(name: string): string {
    return this.tasksOf(name)
      .map(({ spec }) => spec.container?.image)
      .join(" ");
  }

  /** Returns the number of each task's node, by slot: `1 2 1`. */
  nodes(name: string): string {
    return this.tasksOf(name)
      .map(({ nodeId }) => nodeId.split("-")[1] ?? "-")
      .join(" ");
  }

  /** Returns the data of the config that the service's first task mounts. */
  configOf(name: string): string {
    const id = this.tasksOf(name)[0]?.spec.container?.configs[0]?.configId ?? "";
    return Buffer.from(this.view.get("config", id)?.spec.data ?? []).toString();
  }
}
