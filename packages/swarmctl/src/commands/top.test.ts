import { expect, test } from "vitest";
import { RpcError } from "../client/rpc-error.ts";
import { runSwarmctl } from "../testing/run-swarmctl.ts";
import { smallSwarm } from "../testing/small-swarm.ts";

test("top gives the UI a loaded session, the manager's name and the mode", async () => {
  const seen: unknown[] = [];
  const { exitCode } = await runSwarmctl("--host ssh://me@far top --read-only", {
    handlers: smallSwarm,
    showTop: async ({ session, target, isReadOnly }) => {
      session.subscribe(({ services }) => seen.push(services?.set.map(({ name }) => name)))();
      seen.push(target, isReadOnly);
    },
  });
  expect(seen).toEqual([expect.arrayContaining(["web"]), "me@far", true]);
  expect(exitCode).toBe(0);
});

test.each(["top", "web"])("%s fails if the swarm cannot be loaded", async (command) => {
  async function* watch(): AsyncGenerator<never> {
    yield* [];
    throw new RpcError("UNAVAILABLE", "no leader");
  }
  const run = await runSwarmctl(command, {
    handlers: { ...smallSwarm, watch },
    showTop: async () => undefined,
  });
  expect(run).toMatchObject({
    stdout: "",
    stderr: `Error: ${command} failed: no leader\n  Fix: try again in a few seconds\n`,
    exitCode: 6,
  });
});

test("top reports a session that fails later", async () => {
  const run = await runSwarmctl("top", {
    handlers: smallSwarm,
    showTop: async () => "not allowed",
  });
  expect(run).toMatchObject({ stderr: expect.stringContaining("not allowed"), exitCode: 1 });
});

test("without a terminal top names the commands that need none", async () => {
  const { stderr, exitCode } = await runSwarmctl("top");
  expect(stderr).toBe(
    "Error: top requires a terminal: standard input or output is not a terminal\n  Fix: " +
      "use 'swarmctl service ls' for a list, or 'swarmctl events' for changes\n",
  );
  expect(exitCode).toBe(2);
});
