// Tests requests that swarmctl or the manager rejects. Each prints one line to stderr, sets an exit code and changes
// nothing.
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { run } from "../../scripts/lib/base/run.ts";
import { LocalSwarm } from "../../scripts/lib/swarm/local-swarm.ts";
import { makeTestFolder, type TestFolder } from "../../scripts/lib/swarm/swarmd-run.ts";

const swarmctlPath = resolve("packages/swarmctl/dist/swarmctl.cjs");

let folder: TestFolder;
let swarm: LocalSwarm;
/** All services before the refusals. */
let services: readonly unknown[];

beforeAll(async () => {
  folder = makeTestFolder();
  swarm = new LocalSwarm({ directory: folder.path, flags: ["--executor", "fake"] });
  await swarm.startManager();
  const flags = ["--name", "web", "--image", "web:1", "--replicas", "0"];
  await swarm.mustCtl("service", "create", "--detach", ...flags);
  services = await swarm.list("service", "ls");
});

afterAll(async () => {
  await swarm?.stopAll();
  folder.remove();
});

const create = ["service", "create", "--name", "new", "--image", "new:1"] as const;
const update = ["service", "update", "web"] as const;
const wholeNumber = "use a non-negative integer, for example 3";
const tooMany =
  "Number of replicas must be at most 100000, not 1000000000: reduce the number, or split the service; " +
  "fix the problem and try again";
const taken =
  "service create failed: name conflicts with an existing object: service web already exists; " +
  "choose another name, or update the existing object";
const badConstraint = (expression: string): string =>
  `constraint expected one operator from ==, !=: "${expression}"; fix the problem and try again`;

/** What is wrong, the words, the exit code, and the line after "Error: ". */
const refusals: readonly (readonly [string, readonly string[], number, string])[] = [
  [
    "an unknown flag",
    [...create, "--zzz", "x"],
    2,
    "unknown option '--zzz': 'swarmctl service create' has no such flag; " +
      "run 'swarmctl service create --help' for usage",
  ],
  [
    "a misspelt flag",
    [...create, "--replica", "3"],
    2,
    "unknown option '--replica': 'swarmctl service create' has no such flag; did you mean --replicas?",
  ],
  [
    "a misspelt command",
    ["service", "lst"],
    2,
    "unknown command 'lst': 'swarmctl service' has no such command; did you mean ls?",
  ],
  [
    "a flag that is missing",
    ["service", "create", "--name", "new"],
    2,
    "the image is missing: every service requires one; specify it after all flags, or with --image <image>",
  ],
  [
    "replicas below 0",
    [...create, "--replicas", "-1"],
    2,
    `invalid value "-1" for --replicas: it is negative; ${wholeNumber}`,
  ],
  [
    "replicas as a power",
    [...create, "--replicas", "1e9"],
    2,
    `invalid value "1e9" for --replicas: it is not an integer; ${wholeNumber}`,
  ],
  [
    "too many replicas",
    [...create, "--replicas", "1000000000"],
    1,
    `service create failed: ${tooMany}`,
  ],
  [
    "more replicas than a number holds",
    [...create, "--replicas", "99999999999999999999"],
    2,
    `invalid value "99999999999999999999" for --replicas: it is too large; ${wholeNumber}`,
  ],
  [
    "an update to replicas below 0",
    [...update, "--replicas=-1"],
    2,
    `invalid value "-1" for --replicas: it is negative; ${wholeNumber}`,
  ],
  [
    "an update to too many replicas",
    [...update, "--replicas", "1000000000"],
    1,
    `service update failed: ${tooMany}`,
  ],
  ["a name that is taken", ["service", "create", "--name", "web", "--image", "x"], 5, taken],
  [
    "a name that is taken, in capitals",
    ["service", "create", "--name", "WEB", "--image", "x"],
    5,
    taken.replace("web", "WEB"),
  ],
  [
    "a name that is none",
    ["service", "create", "--name", "two words", "--image", "x"],
    1,
    "service create failed: name must be valid as a DNS name component; fix the problem and try again",
  ],
  [
    "an image that is none",
    ["service", "create", "--name", "new", "--image", "Not An Image"],
    1,
    'service create failed: ContainerSpec: "Not An Image" is not a valid repository/tag: ' +
      "it contains a space, a line break or an invisible character; fix the problem and try again",
  ],
  [
    "a constraint that does not parse",
    [...create, "--constraint", "node.role=worker"],
    1,
    `service create failed: ${badConstraint("node.role=worker")}`,
  ],
  [
    "an update to a constraint that does not parse",
    [...update, "--constraint", "node.role worker"],
    1,
    `service update failed: ${badConstraint("node.role worker")}`,
  ],
  [
    "an update that changes nothing",
    [...update, "--replicas", "0"],
    1,
    "no changes detected: service web already has these settings; " +
      "change a setting, or use --force to replace its tasks",
  ],
  [
    "a service that is not there",
    ["service", "update", "webb", "--replicas", "2"],
    3,
    "service webb not found: no name, ID or ID prefix matches; did you mean web?",
  ],
  [
    "a task that is not there",
    ["task", "inspect", "nothing"],
    3,
    "task nothing not found: no name, ID or ID prefix matches; " +
      "run 'swarmctl task ls' to list tasks",
  ],
  [
    "a format that is none",
    ["node", "ls", "--format", "yaml"],
    2,
    'invalid value "yaml" for --format: it is not a valid format; ' +
      "use table, json, or a template such as '{{.ID}} {{.Name}}'",
  ],
];

for (const [what, words, status, line] of refusals) {
  test(`${what} is refused`, async () => {
    const refused = { status, signal: undefined, stdout: "", stderr: `Error: ${line}\n` };
    expect(await swarm.ctl(...words)).toEqual(refused);
  });
}

test("nothing of what was refused has changed anything", async () => {
  expect(await swarm.list("service", "ls")).toEqual(services);
});

test("a manager cannot be removed while it is one", async () => {
  const [node] = await swarm.list<{ readonly id: string }>("node", "ls");
  expect(await swarm.ctl("node", "remove", "manager-1")).toEqual({
    status: 1,
    signal: undefined,
    stdout: "",
    stderr:
      `Error: node remove failed: node ${node?.id} is a cluster manager and is a member of the ` +
      "raft cluster. It must be demoted to worker before removal; resolve this first, then try again\n",
  });
});

test("a file of variables is the service's, and Node reads none of it", async () => {
  const path = join(folder.path, "web.env");
  // Node would end at once by such an option.
  writeFileSync(path, "NODE_OPTIONS=--no-such-option\nURL=a,b\n");
  const socket = ["--socket", swarm.manager.controlSocket];
  const words = ["service", "create", "--name", "filed", "--image", "x", "--replicas", "0", "-d"];
  const created = await run(swarmctlPath, [...socket, ...words, "--env-file", path]);
  expect(created).toMatchObject({ status: 0, stderr: "" });
  expect(JSON.stringify(await swarm.list("service", "ls"))).toContain(
    '"env":["NODE_OPTIONS=--no-such-option","URL=a,b"]',
  );
  const missing = await run(swarmctlPath, [...socket, ...words, "--env-file", "/no/such/file"]);
  expect(missing).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("cannot read /no/such"),
  });
});

test("without a socket swarmctl says so", async () => {
  const socket = join(folder.path, "nobody.sock");
  expect(await run(process.execPath, [swarmctlPath, "--socket", socket, "node", "ls"])).toEqual({
    status: 6,
    signal: undefined,
    stdout: "",
    stderr:
      `Error: cannot reach swarmd at ${socket}: the socket does not exist; ` +
      "start swarmd, specify its socket with --socket or $SWARM_SOCKET, or use --host ssh://MANAGER for a remote swarm\n",
  });
});

test("without anybody behind the socket swarmctl says so", async () => {
  const other = new LocalSwarm({ directory: folder.path, flags: ["--executor", "fake"] });
  const node = other.addNode("killed", ["--listen-remote-api", "127.0.0.1:0"]);
  node.start();
  await node.waitUntilReady();
  await node.stop("SIGKILL");
  expect(await other.ctl("node", "ls")).toEqual({
    status: 6,
    signal: undefined,
    stdout: "",
    stderr:
      `Error: cannot reach swarmd at ${node.controlSocket}: nothing is listening on the socket; ` +
      "start swarmd, then try again\n",
  });
});

test("where no manager takes commands swarmctl says how the node is", async () => {
  const worker = await swarm.startWorker("worker-1");
  await worker.waitUntilReady();
  expect(await swarm.ctlOn(worker, "node", "ls")).toMatchObject({
    status: 6,
    stdout: "",
    stderr:
      `Error: cannot reach swarmd at ${worker.controlSocket}: this node is a worker, and only ` +
      "managers accept commands; run this command on a manager (127.0.0.1), or promote this node from " +
      "there with 'swarmctl node promote'\n",
  });
  const [, address = ""] = await swarm.joinFlags("worker");
  const listen = ["--listen-remote-api", "127.0.0.1:0"];
  const waiting = swarm.addNode("waiting", [...listen, "--join-addr", address]);
  waiting.start();
  await waiting.waitFor("ask to join", () =>
    waiting.logOfThisRun().includes("is waiting to be accepted") ? true : undefined,
  );
  const listed = await swarm.mustCtl("node", "ls");
  // Where it asks from is all that is known of it.
  expect(listed).toMatch(/ \(127\.0\.0\.1\) +PENDING /);
  expect((await swarm.ctlOn(waiting, "node", "ls")).stderr).toContain(
    "swarmd is running, but this node is still waiting to join a swarm; on a manager (127.0.0.1), ",
  );
});
