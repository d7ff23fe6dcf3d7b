// Tests the quickstart, the first command that a new user runs.
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type RunResult, run } from "../../scripts/lib/base/run.ts";
import { callEngine } from "../../scripts/lib/engine/engine-api.ts";
import { makeTestDir, type TestDir } from "../../scripts/lib/swarm/swarmd-run.ts";
import { hasEngineFor, testEngine } from "../lib/base/test-engine.ts";

const quickstartTimeoutMs = 100_000;
// As `npm run quickstart` starts it. Without the condition it needs the type checker's output.
const script = ["--conditions=@swarmkit/source", "scripts/quickstart.ts"];

let dir: TestDir;
beforeAll(() => {
  dir = makeTestDir();
});
afterAll(() => dir.remove());

test("without an engine, the quickstart runs five processes and cleans up", async () => {
  const socketPath = join(dir.path, "no-docker.sock");
  const result = await quickstart(`unix://${socketPath}`);
  expectSuccess(result);
  expect(result.stderr).toContain(
    `No Docker engine (no engine at ${socketPath}: connect ENOENT ${socketPath}): ` +
      "tasks run as plain processes on this machine.\n",
  );
});

describe.runIf(hasEngineFor("the quickstart on a Docker engine"))("with an engine", () => {
  test("the quickstart runs five containers and cleans up", async () => {
    const before = await containers();
    const result = await quickstart(`unix://${testEngine}`);
    expectSuccess(result);
    expect(result.stderr).toMatch(/^Docker \S+ on \S+: tasks run as containers of \S+\.$/m);
    expect(await containers()).toEqual(before);
  });
});

test("--help prints the usage", async () => {
  const result = await run(process.execPath, [...script, "--help"]);
  expect(result).toMatchObject({ status: 0, stderr: "" });
  expect(result.stdout).toMatch(/^Usage: npm run quickstart /);
});

function quickstart(dockerHost: string): Promise<RunResult> {
  // Its own directories go where the test's are, so that nothing can be left behind unseen.
  const environment = { ...process.env, DOCKER_HOST: dockerHost, TMPDIR: dir.path };
  const words = [...script, "--once"];
  return run(process.execPath, words, { environment, timeoutMs: quickstartTimeoutMs });
}

/** The three tables are printed as they should be. */
function expectSuccess({ status, stdout, stderr }: RunResult): void {
  expect(status, stderr).toBe(0);
  const [, created = "", nodes = "", services = "", tasks = ""] = stdout.split(/^\$ swarmctl /m);
  expect(created).toMatch(/^service create --name web --replicas 5 /);
  expect(
    nodes.match(/^\S+ +(?:manager-1|worker-1|worker-2) +ACCEPTED +READY +ACTIVE/gm),
  ).toHaveLength(3);
  expect(services).toMatch(/^\S+ +web +\S+ +5\/5$/m);
  expect(tasks.match(/^\S+ +web\.[1-5] +RUNNING +RUNNING .+$/gm)).toHaveLength(5);
}

/** Of other tests too, which may come and go; those of the quickstart belong to "web". */
async function containers(): Promise<readonly string[]> {
  const filters = JSON.stringify({ label: ["com.docker.swarm.service.name=web"] });
  const path = `/containers/json?all=1&filters=${encodeURIComponent(filters)}`;
  const list = JSON.parse(await callEngine(testEngine, { method: "GET", path }));
  return list.map(({ Id }: { readonly Id: string }) => Id);
}
