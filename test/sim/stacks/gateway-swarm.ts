// A swarm that accepts routes, because it has a gateway service without tasks.
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { aService } from "../../../packages/swarmd/src/testing/builders.ts";
import { Swarm } from "./user-swarm.ts";

export class GatewaySwarm extends Swarm {
  static async start(): Promise<GatewaySwarm> {
    const swarm = new GatewaySwarm(1, [{ id: "node-1" }]);
    await swarm.ctl("network create --driver overlay swarmkit-gateway");
    const annotations = { name: "swarmkit-gateway", labels: { "swarmkit.ts.gateway": "true" } };
    const gateway = aService({ id: "gateway", spec: { annotations, replicated: { replicas: 0 } } });
    swarm.swarm.write((tx) => succeed(tx.create("service", gateway)));
    swarm.advance(1000);
    return swarm;
  }

  protected override extendHandlers(handlers: Handlers): Handlers {
    return { ...handlers, GetGateway: () => ({}) };
  }

  deployRoutes(
    routes: Readonly<Record<string, string>>,
    users = `ann:$2y$05$${"a".repeat(53)}\n`,
  ): ReturnType<Swarm["run"]> {
    const services = Object.entries(routes).map(([name, text]) => [
      name,
      { image: "app:1", secrets: ["staff"], deploy: { labels: { "swarmkit.ts.routes": text } } },
    ]);
    const file = { services: Object.fromEntries(services), secrets: { staff: { file: "users" } } };
    const files = { "compose.yaml": JSON.stringify(file), users };
    return this.run({ line: "stack deploy --resolve-image never shop", files });
  }
}
