import { expect, test } from "vitest";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { crashingCommand, DeployWorld } from "./deploy-world.ts";

/** Every container has an anonymous volume at /state. Its archive cannot be read, so it counts as having files. */
class World extends DeployWorld {
  protected override extendHandlers(handlers: Handlers): Handlers {
    const Mounts = [{ Name: "ab".repeat(32), Destination: "/state" }];
    return {
      ...handlers,
      ListTasks: (request) => ({
        tasks: handlers.ListTasks(request).tasks.map((task) => ({
          ...task,
          status: { ...task.status, container: { containerId: "c" } },
        })),
      }),
      callEngine: ({ path }) => ({
        body: path === "/containers/json" ? [{ Id: "c", Names: [], Mounts }] : [],
        status: path.includes("archive") ? 500 : 200,
      }),
    };
  }

  deploy(flags: string, services: object, answer?: boolean) {
    const files = { "compose.yaml": JSON.stringify({ services }) };
    return this.run({ line: `stack deploy ${flags} shop`, files, answer });
  }
}

const fromImage = { image: "box" };
const declared = { image: "box", volumes: ["/state"] };

test.each([
  ["", { web: declared }],
  ["--detach", { web: declared }],
  ["", { web: { ...declared, scale: 0 } }],
  ["", { web: fromImage }],
  ["", { web: fromImage, broken: { image: "box", command: crashingCommand } }],
])("the first deployment warns once: %s %j", async (flags, services) => {
  const world = new World();
  const warning = /shop_web at \/state loses its data/g;
  expect((await world.deploy(flags, services)).stderr.match(warning)).toHaveLength(1);
  expect((await world.deploy(flags, services)).stderr).not.toMatch(warning);
});

test.each([
  ["", undefined],
  ["", false],
  ["--yes", false],
  ["--dry-run", undefined],
])("saving the files is advised only if they survive: %s, answer %s", async (flags, answer) => {
  for (const web of [declared, fromImage]) {
    const world = new World();
    await world.deploy("", { web });
    const { stderr, writes } = await world.deploy(flags, { web: { ...web, user: "al" } }, answer);
    const isLost = writes.includes("UpdateService");
    expect(/first (run|copy)/.test(stderr), stderr).toBe(!isLost);
    expect(stderr.includes("too late"), stderr).toBe(isLost);
  }
});
