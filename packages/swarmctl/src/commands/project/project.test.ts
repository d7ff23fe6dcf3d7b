// What a user of Docker Compose types in a project's directory.
import { describe, expect, test } from "vitest";
import { aNode, aService, aTask, secondsAgo } from "../../testing/builders.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { noHosts } from "../../testing/fake-hosts.ts";
import { listCommands } from "../../testing/list-commands.ts";
import { type RunOptions, runSwarmctl, transcribe } from "../../testing/run-swarmctl.ts";
import { shortNameCommands } from "./short-names.ts";

const toFiles = (texts: Record<string, string>) =>
  new Map(Object.entries(texts).map(([path, text]) => [path, Buffer.from(text)]));

const compose = "services: {web: {image: 'web:1'}, db: {image: db, profiles: [data]}}";
const files = toFiles({
  "/shop/compose.yaml": compose,
  "/shop/live.yaml": `name: live\n${compose}`,
  "/shop/live.env": "COMPOSE_PROJECT_NAME=named",
});

function member(key: string, spec: object = {}, labels: object = {}, more: object = {}) {
  const name = `shop_${key}`;
  const annotations = { name, labels: { "com.docker.stack.namespace": "shop", ...labels } };
  const task = { container: { image: `${key}:1` } };
  return aService(name, {
    spec: { annotations, task, replicated: { replicas: 1 }, ...spec },
    ...more,
  });
}

const checked = { container: { image: "web:1", healthcheck: { test: ["CMD", "true"] } } };
const at = (state, parts: object = {}) => ({
  state,
  timestamp: secondsAgo(60),
  container: { containerId: "c" },
  ...parts,
});
const ended = (state, parts: object = {}) =>
  ({
    desiredState: "SHUTDOWN",
    meta: { createdAt: secondsAgo(900) },
    status: at(state, parts),
  }) as const;
const local = { publishedPort: 5432, targetPort: 5432, publishMode: "HOST" } as const;
const none = { replicated: { replicas: 0 } };

const handlers = fakeCluster({
  nodes: [aNode("a"), aNode("b", { status: { state: "DOWN" } })],
  services: [
    member(
      "web",
      { replicated: { replicas: 4 } },
      { "swarmkit.ts.routes": "shop.example.com:80" },
      { endpoint: { ports: [{ publishedPort: 8080, targetPort: 80 }] } },
    ),
    member("db"),
    member("worker"),
    member("seed"),
    member("mail", none, { "swarmkit.ts.stopped": "2" }),
    member("report", none, { "swarmkit.ts.cron": "@daily" }),
    aService("db"),
  ],
  tasks: [
    aTask("shop_web", 1, { spec: checked, status: at("STARTING") }),
    aTask("shop_web", 2, { id: "second", spec: checked, status: at("RUNNING") }),
    aTask("shop_web", 2, { id: "replaced", ...ended("SHUTDOWN") }),
    aTask("shop_web", 3, { spec: checked, status: at("RUNNING", { message: "unhealthy" }) }),
    aTask("shop_web", 4, { spec: checked, nodeId: "nodebid" }),
    aTask("shop_db", 1, {
      serviceAnnotations: { labels: { "swarmkit.ts.loopback-ports": "5432:5432/tcp" } },
      status: at("RUNNING", { portStatus: { ports: [local] } }),
    }),
    aTask("shop_worker", 1, { desiredState: "READY", status: at("READY") }),
    aTask("shop_worker", 1, {
      id: "crashed",
      ...ended("FAILED", { err: "task: non-zero exit (3)", container: { exitCode: 3 } }),
    }),
    aTask("shop_seed", 1, ended("COMPLETE")),
  ],
});

test("ps shows what runs now", async () => {
  const lines = ["ps", "ps -a worker web", "ps -q web", "ps --services", "ps wbe", "-p blog ps"];
  const transcript = await transcribe(lines, { files, handlers });
  await expect(transcript).toMatchFileSnapshot("../../../testdata/project-ps.txt");
});

test.each([
  ["logs mail", true],
  ["logs", true],
  ["logs --tail 5 mail", true],
  ["logs -n 5 --since 1h", true],
  ["logs web", false],
  ["logs --tail 5 web", false],
])("%s searches the logs that nodes have kept: %s", async (line, searches) => {
  let hasSearched = false;
  async function* searchLogs() {
    hasSearched = true;
    yield {};
  }
  await runSwarmctl(line, { files, handlers: { ...handlers, searchLogs } });
  expect(hasSearched).toBe(searches);
});

describe("the stack's name", () => {
  test.each<[string, string, RunOptions?]>([
    ["ps", "shop"],
    ["ps", "shop", { world: { dir: "/shop/src/lib" } }],
    ["ps", "other", { environment: { COMPOSE_PROJECT_NAME: "other" } }],
    [
      "ps",
      "shop",
      { files: toFiles({ "/shop/compose.yaml": `services: {a: {image: '\${A:?}'}}` }) },
    ],
    ["-f live.yaml ps", "live"],
    ["-D -flive.yaml --timeout 5s logs -f", "live"],
    ["ps --file=live.yaml", "live"],
    ["--env-file live.env stop", "named"],
    ["--project-name=blog -f live.yaml run --rm web id -p x", "blog"],
    ["-p blog exec web ls -f", "blog", { files: new Map() }],
    ...["ps", "logs", "services", "promote"].map((verb): [string, string] => [
      `stack ${verb}`,
      "shop",
    ]),
    ["stack ps blog", "blog"],
  ])("for %s is %s", async (line, stack, options) => {
    const { calls } = await runSwarmctl(line, { files, handlers: fakeCluster({}), ...options });
    expect(calls.find(({ method }) => method === "ListServices")?.request).toMatchObject({
      filters: { labels: { "com.docker.stack.namespace": stack } },
    });
  });

  test.each<[string, RunOptions]>([
    ["stack rm", { files }],
    ["stack down", { files }],
    ["stack release", { files }],
    ["stack ps", {}],
    ["stack rollback", {}],
    ["stop", {}],
  ])("is not guessed for %s", async (line, options) => {
    expect(await runSwarmctl(line, { handlers, ...options })).toMatchObject({
      exitCode: 2,
      calls: [],
    });
  });
});

describe("a short name", () => {
  const run = (line: string, options: RunOptions = {}) =>
    runSwarmctl(line, { files, handlers, ...options });

  test("means the project's service, unless a service has that very name", async () => {
    expect((await run("service ps -q worker")).stdout).toContain("crashed");
    expect((await run("task why web.2")).stdout).toContain("shop_web.2");
    expect((await run("service ps -q db")).stdout).toBe("");
    expect((await run("service ps worker", { files: new Map() })).exitCode).toBe(3);
  });

  test.each(["service rm web", "service inspect web", "service update web --force"])(
    "is only suggested by %s",
    async (line) => {
      const { exitCode, stderr } = await run(line);
      expect([exitCode, stderr]).toEqual([3, expect.stringContaining("did you mean shop_web?")]);
    },
  );

  test("is completed from the files", async () => {
    expect(await run("__complete logs w")).toMatchObject({ stdout: "web\n", calls: [] });
  });

  test("is for commands that exist", async () => {
    const names = (await listCommands()).map(({ words }) => words);
    expect(names).toEqual(expect.arrayContaining(Object.values(shortNameCommands).flat()));
  });
});

test.each<[string, RunOptions, object]>([
  ["exec web id", {}, { AttachStdin: true, Tty: false }],
  ["exec web id", { isTerminal: true, answer: true }, { AttachStdin: true, Tty: true }],
  ["exec -T web id", { isTerminal: true, answer: true }, { AttachStdin: true, Tty: false }],
  ["exec --no-tty web id", { isTerminal: true, answer: true }, { Tty: false }],
  ["exec web id", { isTerminal: true }, { Tty: false }],
  [
    "exec -d --index 3 web id",
    { isTerminal: true, answer: true },
    { AttachStdin: false, Tty: false },
  ],
])("%s attaches as Compose does, with %j", async (line, options, expected) => {
  const bodies: unknown[] = [];
  const callEngine = ({ content }) => {
    bodies.push(content);
    return { status: 500, body: { message: "enough" } };
  };
  const keyboard = { isTerminal: true };
  await runSwarmctl(line, { files, handlers: { ...handlers, callEngine }, keyboard, ...options });
  expect(bodies[0]).toMatchObject({ Cmd: ["id"], ...expected });
});

const writer = { args: ["serve"], mounts: [{ type: "VOLUME", source: "data", target: "/data" }] };
const job = { replicated: undefined, replicatedJob: {} };

test.each([
  [{ args: ["serve"] }, {}, ["serve"]],
  [writer, job, ["serve"]],
  [writer, {}, "a second copy"],
  [{}, job, "swarmctl job run shop_web"],
])("run without a command, for %j of %j, gives %j", async (container, mode, expected) => {
  const services = [member("web", { task: { container }, ...mode })];
  const { calls, stderr } = await runSwarmctl("run --rm web", {
    files,
    handlers: fakeCluster({ services }),
  });
  const request = calls.find(({ method }) => method === "RunOneOff")?.request;
  if (typeof expected === "string")
    expect([request, stderr]).toEqual([undefined, expect.stringContaining(expected)]);
  else expect(request).toMatchObject({ process: { args: expected } });
});

describe("a command of Compose that swarmctl lacks", () => {
  const habits = [
    ...["up", "up -d", "up --build", "up web", "up db", "up web host-1", "up --dry-run"],
    "up -d --pull always --remove-orphans --context live",
    "up -d --force-recreate --scale web=3 web",
    "-f live.yaml --env-file live.env up -d --build",
    "-p blog up host-1",
    ...["down", "down -v", "down web", "-f live.yaml down", "down -t 5 -p blog"],
    ...["build", "build --no-cache web", "-p blog pull", "watch"],
  ];

  async function reachesHost(line: string, options: RunOptions = { files }): Promise<boolean> {
    let isReached = false;
    const findLocal = () => {
      isReached = true;
      return noHosts.findLocal();
    };
    await runSwarmctl(line, { hosts: { ...noHosts, findLocal }, answer: false, ...options });
    return isReached;
  }

  test("names the command to use", async () => {
    const others = ["config --services", "-f live.yaml -p blog config", "config -q", "stop -t 1"];
    others.push("up -d --no-build", "port web 80", "pause", "ps --status running");
    const transcript = await transcribe([...habits, ...others], { files, answer: false });
    await expect(transcript).toMatchFileSnapshot("../../../testdata/compose-habits.txt");
  });

  test.each(habits)("%s reaches no host", async (line) => {
    expect(await reachesHost(line)).toBe(false);
  });

  test("does not let a broken file turn a service into a host", async () => {
    const broken = toFiles({ "/shop/compose.yaml": "services: {web: [" });
    expect(await reachesHost("down web", { files: broken })).toBe(false);
  });

  test.each([
    ...["up host-1 host-2", "up ssh://web", "up root@web db", "up --local", "up --upgrade web"],
    ...["down --yes host-1", "down --purge web", "up --dry-run host-1"],
  ])("is not %s", async (line) => {
    expect(await reachesHost(line)).toBe(true);
  });

  test("is not a service's name in a script, or if the user says that it is a host", async () => {
    expect(await reachesHost("up web", { files, answer: undefined })).toBe(true);
    expect(await reachesHost("up web", { files, answer: true })).toBe(true);
    expect(await reachesHost("down --yes web")).toBe(true);
  });

  test("is not a host's name outside a project", async () => {
    expect(await reachesHost("up web", {})).toBe(true);
  });
});
