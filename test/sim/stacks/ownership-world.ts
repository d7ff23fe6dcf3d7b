// A swarm with the deployers of two stacks.
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import type { UserPrincipal } from "../../../packages/swarmd/src/core/model/principal.ts";
import type { WriteTransaction } from "../../../packages/swarmd/src/core/store/types.ts";
import { aUser } from "../../../packages/swarmd/src/testing/access-world.ts";
import { DeployWorld } from "./deploy-world.ts";

export const shop = aUser({ stacks: ["shop"] });
export const bank = aUser({ stacks: ["bank"] });
export const label = "--label com.docker.stack.namespace=shop";

export class World extends DeployWorld {
  constructor() {
    super(1, [{ id: "node-1" }]);
  }

  async ctl(
    line: string,
    user?: UserPrincipal,
    files: Record<string, string> = { data: "x" },
  ): Promise<string> {
    const { exitCode, stderr, stdout } = await this.run({ line, files, ...(user && { user }) });
    if (exitCode !== 0) throw new Error(stderr);
    this.advance(6000);
    return stdout;
  }

  deploy(
    stack: string,
    given: Record<string, object>,
    user?: UserPrincipal,
    more = {},
  ): Promise<string> {
    const services = Object.fromEntries(
      Object.entries(given).map(([name, it]) => [name, { image: "nginx", ...it }]),
    );
    const files = { "compose.yaml": JSON.stringify({ services, ...more }), data: "x" };
    return this.ctl(`stack deploy --prune --resolve-image never ${stack}`, user, files);
  }

  names(table: "config" | "network" | "secret" | "service"): readonly string[] {
    return this.view
      .find(table, { by: "name-prefix", prefix: "shop_" })
      .map(({ spec }) => spec.annotations.name)
      .sort();
  }

  change(run: (tx: WriteTransaction) => unknown): void {
    this.swarm.write((tx) => succeed(run(tx)));
    this.advance(1000);
  }
}
