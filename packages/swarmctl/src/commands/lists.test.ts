// What lists have in common: filters, templates, and how much they shorten.
import { describe, expect, test } from "vitest";
import { aNode, aService, aTask, secondsAgo } from "../testing/builders.ts";
import { fakeCluster } from "../testing/fake-cluster.ts";
import { type RunOptions, runSwarmctl, transcribe } from "../testing/run-swarmctl.ts";

const golden = (name: string): string => `../../testdata/lists-${name}.txt`;
const port = { protocol: "TCP", publishMode: "INGRESS" } as const;
const issuer = { certIssuerPublicKey: Buffer.from("an old key") };
const dated = { version: { index: 9 }, createdAt: secondsAgo(7200), updatedAt: secondsAgo(60) };
const named = (name: string, labels = {}) => ({
  id: `${name}id`,
  meta: dated,
  spec: { annotations: { name, labels } },
});
const image = `nginx:1.27@sha256:${"3f".repeat(32)}`;

const cluster = fakeCluster({
  nodes: [
    aNode("alpha", {
      spec: {
        annotations: { labels: { disk: "ssd" } },
        membership: "ACCEPTED",
        availability: "ACTIVE",
      },
      role: "MANAGER",
      managerStatus: { addr: "10.0.0.1:4242", leader: true, reachability: "REACHABLE" },
      description: {
        hostname: "alpha",
        tlsInfo: issuer,
        engine: { engineVersion: "27.5.1", labels: { rack: "r1", "swarmkit.ts.version": "0.2.0" } },
      },
    }),
    aNode("beta", { spec: { membership: "PENDING", availability: "DRAIN" }, role: "WORKER" }),
    aNode("gamma", {
      spec: { membership: "PENDING" },
      status: { state: "UNKNOWN" },
      certificate: { status: { state: "PENDING" } },
    }),
  ],
  services: [
    aService("web", {
      spec: {
        annotations: { name: "web", labels: { tier: "front", "com.example.app-name": "shop" } },
        task: { container: { image }, placement: { maxReplicas: 2 } },
        replicated: { replicas: 3 },
      },
      endpoint: {
        ports: [
          { ...port, publishedPort: 8081, targetPort: 81 },
          { ...port, publishedPort: 8080, targetPort: 80 },
          { ...port, publishedPort: 8082, targetPort: 80 },
          { ...port, protocol: "UDP", publishedPort: 53, targetPort: 53 },
        ],
      },
    }),
    aService("web2", { spec: { annotations: { name: "web2" }, global: {} } }),
    aService("job", {
      spec: {
        annotations: { name: "job", labels: { tier: "back" } },
        replicatedJob: { maxConcurrent: 2, totalCompletions: 5 },
      },
      jobStatus: { jobIteration: { index: 1 } },
    }),
    aService("sweep", {
      spec: { annotations: { name: "sweep" }, globalJob: {} },
      jobStatus: { jobIteration: { index: 1 } },
    }),
  ],
  tasks: [
    aTask("web", 1, { nodeId: "nodealphaid", spec: { container: { image } } }),
    aTask("web", 2, {
      nodeId: "nodebetaid",
      desiredState: "SHUTDOWN",
      status: { state: "FAILED", timestamp: secondsAgo(90), err: "exit\n(1)" },
    }),
    aTask("web2", 0, {
      nodeId: "nodealphaid",
      status: {
        state: "RUNNING",
        timestamp: secondsAgo(180),
        portStatus: { ports: [{ ...port, publishedPort: 30000, targetPort: 80 }] },
      },
    }),
    aTask("sweep", 0, {
      nodeId: "nodealphaid",
      jobIteration: { index: 1 },
      desiredState: "COMPLETE",
      status: { state: "COMPLETE", timestamp: secondsAgo(20) },
    }),
  ],
  clusters: [named("default")],
  configs: [named("site"), named("site-old", { tier: "front" })],
  secrets: [{ ...named("key", { tier: "front", "com.example.app": "shop" }) }],
  networks: [
    { ...named("front"), driverState: { name: "overlay" } },
    named("front-old", { "com.docker.swarm.predefined": "true" }),
  ],
  volumes: [
    { ...named("data"), volumeInfo: { volumeId: "v1", capacityBytes: 10 * 2 ** 30 } },
    { ...named("logs"), spec: { annotations: { name: "logs" }, group: "slow" } },
  ],
});
const handlers = { ...cluster, nodeId: "nodealphaid" };
const options: RunOptions = { handlers };

async function list(line: string, more: RunOptions = {}): Promise<readonly string[]> {
  const { stdout, stderr } = await runSwarmctl(line, { ...options, ...more });
  return stderr === "" ? stdout.trimEnd().split("\n") : [stderr];
}

describe("--filter", () => {
  test.each([
    // Docker finds names by how they begin.
    ["service ls -f name=web", ["serviceweb2id", "servicewebid"]],
    ["service ls -f name=job --filter=name=sweep", ["servicejobid", "servicesweepid"]],
    ["service ls -f name=web -f mode=global", ["serviceweb2id"]],
    ["service ls -f MODE=Replicated-Job", ["servicejobid"]],
    ["service ls -f label=tier", ["servicejobid", "servicewebid"]],
    ["service ls -f label=tier -f label=com.example.app-name=shop", ["servicewebid"]],
    ["service ls -f label=tier=none", [""]],
    ["service ls -f id=servicejob", ["servicejobid"]],
    ["service ls -f ''", ["servicejobid", "servicesweepid", "servicewebid", "serviceweb2id"]],
    ["node ls -f role=manager", ["nodealphaid"]],
    ["node ls -f membership=accepted", ["nodealphaid", "nodebetaid"]],
    ["node ls -f label=rack=r1 -f node.label=disk", ["nodealphaid"]],
    ["node ls -f name=b", ["nodebetaid"]],
    ["service ps web -f desired-state=shutdown", ["taskweb2"]],
    ["service ps web -f node=self", ["taskweb1"]],
    ["service ps web -f service=job", [""]],
    ["service ps web -f name=web.1", ["taskweb1"]],
    ["node ps beta -f service=web", ["taskweb2"]],
    ["task ls -f service=web", ["taskweb1"]],
    ["task ls -f desired-state=shutdown", ["taskweb2"]],
    ["secret ls -f label=tier=front -f name=k", ["keyid"]],
    ["config ls -f name=site-", ["site-oldid"]],
    ["network ls -f name=old", ["front-oldid"]],
    ["network ls -f name=^front$", ["frontid"]],
    ["network ls -f type=custom -f driver=overlay -f scope=swarm", ["frontid"]],
    ["network ls -f scope=local", [""]],
    ["volume ls -f group=slow", ["logsid"]],
    ["cluster ls -f name=other", [""]],
  ])("%s", async (line, ids) => {
    expect((await list(`${line} -q`)).toSorted()).toEqual([...ids].sort());
  });

  test("supported filters are sent to the manager", async () => {
    const line = "service ps web -f node=alpha -f desired-state=running -f label=a=b -f label=c";
    const { calls } = await runSwarmctl(line, options);
    expect(calls.find(({ method }) => method === "ListTasks")?.request).toMatchObject({
      filters: {
        serviceIds: ["servicewebid"],
        nodeIds: ["nodealphaid"],
        desiredStates: ["RUNNING"],
        labels: { a: "b", c: "" },
      },
    });
  });

  test("invalid filters are rejected", async () => {
    const lines = [
      "service ls -f web",
      "service ls -f state=running",
      "service ls -f mode=many",
      "node ls -f availability=active",
      "service ps web -f node=nobody",
    ];
    await expect(await transcribe(lines, options)).toMatchFileSnapshot(golden("refused"));
  });
});

describe("--format", () => {
  test("Docker's templates have Docker's fields", async () => {
    const nouns = ["service", "node", "task", "secret", "config", "network", "volume", "cluster"];
    const lines = [
      ...nouns.map((noun) => `${noun} ls --format '{{json .}}'`),
      "service ls --format 'table {{.ID}}\\t{{.Name}}\\t{{.Mode}}\\t{{.Replicas}}\\t{{.Ports}}'",
      "service ps web --no-trunc --format 'table {{.Name}}\\t{{upper .Node}}\\t{{.Error}}\\t{{.Image}}'",
      "node ls --format 'table {{.ID}} {{if .Self}}*{{else}} {{end}}\\t{{.Hostname}}\\t{{.Version}}'",
      "node ls --format '{{.Hostname}}\\n  {{.Status}}'",
      `secret ls --format 'table {{.Name}}\\t{{.Label "com.example.app"}}'`,
      "config ls -f name=none --format 'table {{.Name}}\\t{{.CreatedAt}}'",
      "service ls --format '{{.Nmae}}'",
      "config ls -f name=none --format '{{.Name'",
    ];
    await expect(await transcribe(lines, options)).toMatchFileSnapshot(golden("templates"));
  });

  test("control characters are escaped on a terminal, but not in a pipe", async () => {
    const line = "service ps web -f desired-state=shutdown --format '{{.Error}}'";
    expect(await list(line)).toEqual(["exit", "(1)"]);
    const escaping = fakeCluster({ nodes: [aNode("\u001b[2J")] });
    const template = "node ls --format '{{.Hostname}}'";
    expect(await list(template, { handlers: escaping })).toEqual(["\u001b[2J"]);
    expect(await list(template, { handlers: escaping, isTerminal: true })).toEqual(["?[2J"]);
  });
});

test("IDs are truncated on a narrow terminal, unless --no-trunc is set", async () => {
  const id = "n9w4ro86mok154pgz60n2acew";
  const narrow = {
    isTerminal: true,
    columns: 40,
    handlers: fakeCluster({ nodes: [aNode("a", { id })] }),
  };
  for (const format of ["table", "'table {{.ID}}\\t{{.Hostname}}\\t{{.Status}}'"]) {
    const line = `node ls --format ${format}`;
    expect((await list(line, narrow)).at(-1)).toMatch(/^n9w4ro86mok1 +a /);
    expect((await list(`${line} --no-trunc`, narrow)).at(-1)).toMatch(
      /^n9w4ro86mok154pgz60n2acew +a /,
    );
  }
});

test("the local node is marked, and is the default for node ps", async () => {
  const lines = ["node ls", "node ps", "node ps self", "node inspect self --format json"];
  await expect(await transcribe(lines, options)).toMatchFileSnapshot(golden("self"));
  const [first = ""] = await list("node ls --format json");
  expect(JSON.parse(first)).toMatchObject({ id: "nodealphaid", isSelf: true });
  const twin = fakeCluster({ nodes: [aNode("self"), aNode("alpha")], tasks: [aTask("web", 1)] });
  const { calls } = await runSwarmctl("node ps self", {
    ...options,
    handlers: { ...twin, nodeId: "nodealphaid" },
  });
  expect(calls.at(-3)?.request).toMatchObject({ filters: { nodeIds: ["nodeselfid"] } });
});
