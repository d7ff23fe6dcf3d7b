// Compares a Compose file with a container, given what the engine records for each key.
import { expect, test } from "vitest";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { DeployWorld } from "./deploy-world.ts";

const Healthcheck = { Test: ["CMD-SHELL", "curl :3000"] };
const image = { Image: "box", Entrypoint: ["init"], User: "app", WorkingDir: "/app/", Healthcheck };

/** Plans the adoption of a running service `web` and a finished service `seed`. */
function plan(keys: object, recorded: object, seed: object = {}, volumes: string[] = []) {
  const listed = Object.entries({ web: "running", seed: "exited" }).map(([Id, State]) => ({
    Id,
    State,
    Names: [`/shop-${Id}-1`],
    Labels: {
      "com.docker.compose.oneoff": "False",
      "com.docker.compose.project": "shop",
      "com.docker.compose.service": Id,
    },
  }));
  const replicas = volumes.map((Name, at) => ({
    ...listed[0],
    Names: [`/shop-web-${at + 1}`],
    Mounts: [{ Name, Destination: "/data", RW: true }],
  }));
  const answer = (path: string) => {
    if (path.startsWith("/containers/json"))
      return replicas.length > 0 ? [...replicas, listed[1]] : listed;
    if (!path.endsWith("/json")) return [];
    const all = { ...image, ReadonlyRootfs: false, ...(path.includes("web") && recorded) };
    const { ReadonlyRootfs, Health, ...Config } = all;
    const ids = path.startsWith("/images/") ? { Id: "id" } : { Image: "id" };
    return { ...ids, Config, HostConfig: { ReadonlyRootfs }, State: { ExitCode: 0, Health } };
  };
  class World extends DeployWorld {
    protected override extendHandlers(handlers: Handlers): Handlers {
      return {
        ...handlers,
        ListNodes: (request) => ({
          nodes: handlers.ListNodes(request).nodes.map((node) => ({
            ...node,
            description: {
              ...node.description,
              engine: { ...node.description.engine, engineVersion: "28.5.0" },
            },
          })),
        }),
        callEngine: ({ path }) => ({ body: answer(path) }),
      };
    }
  }
  const services = {
    web: { image: "box", ...keys },
    seed: { image: "box", restart: "no", ...seed },
  };
  return new World(1, [{ id: "one" }]).run({
    line: "stack deploy --adopt --dry-run shop",
    files: { "compose.yaml": JSON.stringify({ services }) },
  });
}

test.each([
  ["the entrypoint", { entrypoint: "sh -c" }, { Entrypoint: ["sh", "-c"] }],
  ["the entrypoint", { entrypoint: [] }, { Entrypoint: [] }],
  ["the entrypoint", { entrypoint: [""] }, { Entrypoint: null }],
  ["the user", { user: "0:0" }, { User: "0:0" }],
  ["the working directory", { working_dir: "/srv/" }, { WorkingDir: "/srv" }],
  ["read_only", { read_only: true }, { ReadonlyRootfs: true }],
  [undefined, { entrypoint: "init", user: "app", working_dir: "/app" }, { WorkingDir: "/app" }],
])("the difference is %s if only one side has %j", async (name, keys, recorded) => {
  for (const isInFile of [false, true])
    for (const isInContainer of [false, true]) {
      const { exitCode, stderr } = await plan(isInFile ? keys : {}, isInContainer ? recorded : {});
      const expected = isInFile === isInContainer ? undefined : name;
      expect(/it would change (.*?)[;\n]/.exec(stderr)?.[1], stderr).toBe(expected);
      expect(exitCode === 0, stderr).toBe(expected === undefined);
    }
});

test.each([
  [1, ["seed"]],
  [0, null],
])("with %i replicas of a finished service, the plan reruns %j", async (scale, names) => {
  const { exitCode, stderr, stdout } = await plan({}, {}, { scale });
  expect(exitCode, stderr).toBe(0);
  expect(stdout.match(/\w+(?=\W+has exited under Compose)/g)).toEqual(names);
});

test.each([
  ["unhealthy", undefined, true],
  ["unhealthy", { test: "curl :3000", start_period: "10m" }, true],
  ["starting", undefined, true],
  ["healthy", undefined, false],
  ["unhealthy", { disable: true }, false],
  ["unhealthy", { test: "curl :8000" }, false],
  ["unhealthy", { timeout: "1m" }, false],
])("a failing %s container with the check %j is refused: %s", async (Status, healthcheck, is) => {
  const Health = { Status, Log: [{ ExitCode: 7 }] };
  const { exitCode, stderr } = await plan({ healthcheck }, { Health });
  expect(exitCode, stderr).toBe(Number(is));
  expect(/shop-web-1: its health check is failing.*disable: true/s.test(stderr)).toBe(is);
});

test("the advice for replicas with anonymous volumes leads to an adoption", async () => {
  const volumes = ["ab".repeat(32), "cd".repeat(32)];
  for (const scale of [2, 1]) {
    const { exitCode, stderr } = await plan({ scale }, {}, {}, volumes);
    expect(exitCode).toBe(1);
    expect(stderr.match(/cannot adopt several containers/g), stderr).toHaveLength(1);
    expect(stderr).toContain("'docker cp -a shop-web-2:/data shop-web-2'");
    expect(stderr).toContain("set deploy.replicas: 1, run 'docker compose up -d'");
  }
  const { exitCode, stderr } = await plan({ scale: 1 }, {}, {}, volumes.slice(0, 1));
  expect(exitCode, stderr).toBe(0);
});
