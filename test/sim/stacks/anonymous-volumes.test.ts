import { expect, test } from "vitest";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { crashingCommand, DeployWorld } from "./deploy-world.ts";

/** Every container has an anonymous volume at /state. Its archive cannot be read, so it counts as having files. */
class World extends DeployWorld {
  isSilent = false;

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
        status: this.isSilent || path.includes("archive") ? 500 : 200,
      }),
    };
  }

  deploy(flags: string, services: object, answer?: boolean) {
    const files = { "compose.yaml": JSON.stringify({ services, volumes: { data: {} } }) };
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
    expect(stderr).not.toMatch(/too late|task cp/);
  }
});

test.each([
  [declared, false],
  [fromImage, false],
  [fromImage, true],
])(
  "a named volume that cannot get the files of %j is refused (silent node: %s)",
  async (web, isSilent) => {
    const world = new World();
    await world.deploy("", { web });
    world.isSilent = isSilent;
    const named = { web: { image: "box", volumes: ["data:/state"] } };
    const added = { line: "service update shop_web --volume data:/state" };
    for (const { exitCode, stderr } of [
      await world.deploy("--yes", named),
      await world.run(added),
    ]) {
      expect(stderr).toContain("--accept-risk drop:shop_web:/state");
      expect(stderr).toContain(isSilent ? "did not answer" : "--protect-data");
      expect(exitCode).not.toBe(0);
    }
    expect(world.view.find("service", { by: "all" })[0]?.previousSpec).toBeUndefined();
    expect((await world.deploy("--accept-risk drop:shop_web:/state", named)).exitCode).toBe(0);
  },
);

test("a node that does not answer is not taken for one without volumes", async () => {
  const world = new World();
  world.isSilent = true;
  for (const user of ["al", "bo"]) {
    const { stderr } = await world.deploy("", { web: { ...fromImage, user } });
    expect(stderr).toContain("cannot tell whether service shop_web has anonymous volumes");
  }
});

test("a switch names the services whose image has a VOLUME, and says when it cannot", async () => {
  const world = new World();
  await world.deploy("", { web: fromImage });
  const line = "cluster update --defaults safe --dry-run";
  const { stdout } = await world.run({ line });
  expect(stdout).toContain("instead of failing over: shop_web\n");
  expect(stdout).toMatch(/be kept: shop_web\nMoves .* 'swarmctl service update SERVICE --force'/);
  world.isSilent = true;
  expect((await world.run({ line })).stdout).toMatch(/may lack services.*\nMoves /);
});

test("a restart needs consent if the node cannot keep a protected service's volume", async () => {
  const world = new World();
  await world.run({ line: "cluster update --defaults safe" });
  await world.deploy("", { web: fromImage });
  const { exitCode, stderr } = await world.run({ line: "service update shop_web --force" });
  expect(stderr).toContain("--accept-risk drop:shop_web:/state");
  expect(exitCode).toBe(1);
});
