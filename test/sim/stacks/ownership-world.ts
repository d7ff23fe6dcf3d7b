// A swarm with the deployers of two stacks.
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { aUser } from "../../../packages/swarmd/src/testing/access-world.ts";
import { DeployWorld } from "./deploy-world.ts";

export const shop = aUser({ stacks: ["shop"] });
export const bank = aUser({ stacks: ["bank"] });
export const label = "--label com.docker.stack.namespace=shop";

export class World extends DeployWorld {
  constructor() {
    super(1, [{ id: "node-1" }]);
  }

  async ctl(line, user, files = { data: "x" }) {
    const { exitCode, stderr, stdout } = await this.run({ line, user, files });
    if (exitCode !== 0) throw new Error(stderr);
    this.advance(6000);
    return stdout;
  }

  deploy(stack, given, user, more = {}) {
    const services = Object.fromEntries(
      Object.entries(given).map(([name, it]) => [name, { image: "nginx", ...it }]),
    );
    const files = { "compose.yaml": JSON.stringify({ services, ...more }), data: "x" };
    return this.ctl(`stack deploy --prune --resolve-image never ${stack}`, user, files);
  }

  names(table) {
    return this.view
      .find(table, { by: "name-prefix", prefix: "shop_" })
      .map(({ spec }) => spec.annotations.name)
      .sort();
  }

  change(run) {
    this.swarm.write((tx) => succeed(run(tx)));
    this.advance(1000);
  }
}
