import { once } from "node:events";
import { Agent, request } from "node:http";
import { text } from "node:stream/consumers";
import { stackLabel } from "@swarmkit/spec/stack";
import { expect, onTestFinished, test } from "vitest";
import { aService } from "../../../testing/builders.ts";
import { DockerApiWorld } from "../testing/docker-api-world.ts";

test.each([true, false])(
  "a refusal names what its own connection has pruned: %s",
  async (keepAlive) => {
    const world = new DockerApiWorld();
    const annotations = { name: "shop_web", labels: { [stackLabel]: "shop" } };
    world.control.add("service", aService({ spec: { annotations } }));
    await world.open();
    onTestFinished(() => world.close());
    const agent = new Agent({ keepAlive, maxSockets: 1 });
    onTestFinished(() => agent.destroy());
    const headers = {
      "user-agent": "Docker-Client/29.0.0",
      "content-type": "application/json",
      connection: keepAlive ? "keep-alive" : "close",
    };
    const send = async (method: string, path: string, body?: object) => {
      const outgoing = request({ socketPath: world.socketPath, agent, headers, method, path });
      const [response] = await once(outgoing.end(JSON.stringify(body)), "response");
      return await text(response);
    };
    await send("DELETE", "/services/shop_web");
    await send(
      "GET",
      `/networks?filters=${encodeURIComponent(`{"label":["${stackLabel}=shop"]}`)}`,
    );
    const TaskTemplate = { ContainerSpec: { Image: "web" } };
    for (const spec of [
      { Name: "not valid", TaskTemplate },
      { Name: "app", TaskTemplate: { ...TaskTemplate, Networks: [{ Target: "missing" }] } },
    ]) {
      const message = await send("POST", "/services/create", spec);
      const notice = /removed shop_web,.*anonymous.*stack deploy -c FILE shop/;
      expect(notice.test(message), message).toBe(keepAlive);
    }
  },
);
