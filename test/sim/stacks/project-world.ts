// A swarm with safe defaults, and a team that deploys one project from several checkouts.
import { expect } from "vitest";
import { runSwarmctl } from "../../../packages/swarmctl/src/testing/run-swarmctl.ts";
import { aUser } from "../../../packages/swarmd/src/testing/access-world.ts";
import { type Command, DeployWorld } from "./deploy-world.ts";
import { callAs } from "./user-calls.ts";

export const ann = { ...aUser({ role: "admin" }), name: "ann" };
export const ci = aUser({ stacks: ["shop"] });

export interface Options extends Omit<Command, "line"> {
  readonly shell?: Readonly<Record<string, string>>;
  readonly stdin?: string;
  readonly exitCode?: number;
}

export function toCompose(web: object, more: object = {}): string {
  return JSON.stringify({ services: { web: { image: "web:1", ...web } }, ...more }, null, 1);
}

export class ProjectWorld extends DeployWorld {
  /** The paths that commands have read from their machines. */
  readonly reads: string[] = [];

  constructor() {
    super(1, [{ id: "node-1" }]);
  }

  static async start(defaults = "safe"): Promise<ProjectWorld> {
    const world = new ProjectWorld();
    await world.run({ line: `cluster update --defaults ${defaults}` });
    return world;
  }

  /** Runs a command, by default as an administrator, and returns all that it printed. */
  async ctl(line: string, { exitCode = 0, shell = {}, stdin, ...more }: Options = {}) {
    const program: typeof runSwarmctl = (words, options = {}) => {
      const files = new Map(options.files);
      if (stdin !== undefined) files.set("-", Buffer.from(stdin));
      const get = (path: string) => {
        this.reads.push(path);
        return Map.prototype.get.call(files, path);
      };
      const watched = Object.assign(files, { get });
      return runSwarmctl(words, { ...options, environment: shell, files: watched });
    };
    const { stderr, stdout, ...result } = await this.run({ line, user: ann, program, ...more });
    expect(result.exitCode, `${line}: ${stdout}${stderr}`).toEqual(exitCode);
    return stdout + stderr;
  }

  call(user: typeof ci, ...[name, request]: [Parameters<typeof callAs>[2], object]) {
    return callAs(this.swarm, user, name, request);
  }

  container(key = "web") {
    return this.view.find("service", { by: "name", name: `shop_${key}` })[0]?.spec.task.container;
  }

  secretOf(key = "web"): string {
    const secret = this.view.get("secret", this.container(key)?.secrets[0]?.secretId ?? "");
    return Buffer.from(secret?.spec.data ?? []).toString();
  }

  /** The internal secrets, by name. */
  get stored(): ReadonlyMap<string, string> {
    const all = this.view.find("secret", { by: "name-prefix", prefix: "stack-" });
    return new Map(all.map(({ id, spec }) => [id, Buffer.from(spec.data).toString()]));
  }
}
