import { wireTexts } from "@swarmkit/spec/text";
import { describe, expect, test } from "vitest";
import { RpcError } from "../../client/rpc-error.ts";
import { aNode, aTask } from "../../testing/builders.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { runSwarmctl, transcribe } from "../../testing/run-swarmctl.ts";
import { shop } from "../../testing/shop.ts";

const golden = (name: string): string => `../../../testdata/node-${name}.txt`;

const manager = aNode("a", {
  spec: {
    annotations: { labels: { zone: "west", disk: "ssd" } },
    membership: "ACCEPTED",
    availability: "ACTIVE",
    desiredRole: "MANAGER",
  },
  managerStatus: {
    raftId: "1234567890123456789",
    addr: "10.0.0.1:4242",
    leader: true,
    reachability: "REACHABLE",
  },
  description: {
    hostname: "a",
    platform: { architecture: "x86_64", os: "linux" },
    resources: {
      nanoCpus: 4_000_000_000,
      memoryBytes: 8_589_934_592,
      generic: [{ discreteResourceSpec: { kind: "gpu", value: 2 } }],
    },
    engine: {
      engineVersion: "20.10.24",
      labels: { rack: "r1" },
      plugins: [
        { type: "Volume", name: "local" },
        { type: "Network", name: "overlay" },
        { type: "Network", name: "bridge" },
      ],
    },
  },
});
const joining = aNode("c", {
  spec: { membership: "ACCEPTED", desiredRole: "MANAGER", availability: "PAUSE" },
  status: { state: "UNKNOWN" },
});
const second = aNode("e", {
  spec: { membership: "ACCEPTED", desiredRole: "MANAGER", availability: "ACTIVE" },
  managerStatus: { raftId: "2", addr: "10.0.0.2:4242", reachability: "UNREACHABLE" },
});
const nodes = [
  joining,
  aNode("b", {
    spec: { membership: "ACCEPTED", availability: "DRAIN" },
    status: { state: "DOWN" },
  }),
  manager,
];
const tasks = [
  aTask("web", 2),
  aTask("web", 1),
  aTask("web", 1, { id: "taskweb1old", desiredState: "SHUTDOWN", status: { state: "FAILED" } }),
];
const handlers = fakeCluster({ nodes, tasks });

describe("node", () => {
  test("ls lists nodes by name", async () => {
    const lines = ["node ls", "node list", "node ls -q", "node ls --format json"];
    await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("ls"));
  });

  test("ls distinguishes the leader, reachable managers and unreachable managers", async () => {
    const third = { ...second.managerStatus, reachability: "REACHABLE" } as const;
    const all = [...nodes, second, { ...second, id: "nodefid", managerStatus: third }];
    const text = await transcribe(["node ls"], { handlers: fakeCluster({ nodes: all }) });
    await expect(text).toMatchFileSnapshot(golden("ls-managers"));
  });

  test("ls prints only the header when there are no nodes", async () => {
    const lines = ["node ls", "node ls -q", "node ls --format json"];
    const text = await transcribe(lines, { handlers: fakeCluster({}) });
    await expect(text).toMatchFileSnapshot(golden("ls-empty"));
  });

  test("inspect shows all details and the node's desired tasks", async () => {
    const lines = [
      "node inspect a",
      "node inspect nodeaid --all --no-resolve",
      "node inspect nodeb",
      "node inspect b --format json",
    ];
    await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("inspect"));
  });

  test("a node is found by ID, name or ID prefix", async () => {
    const lines = ["node inspect node", "node inspect aa", "node inspect nosuchnode"];
    await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("lookup"));
  });

  test("activate, drain and pause change the availability and nothing else", async () => {
    const lines = [
      "node drain a",
      "node pause a",
      "node activate b",
      "node activate a",
      "node drain b",
      "node pause c",
      "node activate a b c",
    ];
    await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("availability"));
  });

  test("promote and demote change only the desired role", async () => {
    const lines = [
      "node promote b",
      "node promote b a",
      "node demote a",
      "node demote b",
      "node demote c a",
      "node promote",
      "node promote nosuchnode",
    ];
    await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("roles"));
  });

  test("a forced demotion adds a label, and can follow a pending demotion", async () => {
    const waiting = aNode("d", {
      role: "MANAGER",
      spec: { membership: "ACCEPTED", availability: "ACTIVE", desiredRole: "WORKER" },
    });
    const cluster = { handlers: fakeCluster({ nodes: [...nodes, waiting] }) };
    const lines = ["node demote a --force", "node demote d", "node demote d --force"];
    const text = await transcribe([...lines, "node demote b --force"], cluster);
    await expect(text).toMatchFileSnapshot(golden("demote-force"));
  });

  test("remove prints the removed node", async () => {
    const lines = ["node remove b", "node rm -f b", "node rm", "node rm a b"];
    await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("remove"));
  });

  test("remove goes ahead if the old copies cannot be listed", async () => {
    const ListResources = () => {
      throw new RpcError("DEADLINE_EXCEEDED", "too slow");
    };
    const { calls } = await runSwarmctl("node rm -f b", {
      handlers: { ...handlers, ListResources },
    });
    expect(calls.map(({ method }) => method)).toContain("RemoveNode");
  });

  test("quiet lists request only the nodes", async () => {
    const { calls } = await runSwarmctl("node ls -q", { handlers });
    expect(calls.map(({ method }) => method)).toEqual(["ListNodes"]);
  });
});

test("remove gives the remedy for a node with too many unfinished tasks", async () => {
  const RemoveNode = () => {
    throw new RpcError("UNKNOWN", wireTexts.entryTooLarge.format());
  };
  const { exitCode, stderr } = await runSwarmctl("node rm -f b", {
    handlers: { ...handlers, RemoveNode },
  });
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining("'swarmctl node drain b'")]);
});

test("update changes availability, role and labels as the flags specify", async () => {
  const lines = [
    "node update a --label zone=east,disk=ssd --label 'note=\"a,b\"'",
    "node update a --label '\"note=a,b\"'",
    "node update a --label disk=ssd,zone=west",
    "node update a --label zone",
    "node update a --label-add rack=1,2 --label-rm disk",
    "node update a --availability drain --role worker",
    "node update b --availability active --label-add disk",
    "node update a --availability active --role manager",
    "node update a --availability down",
    "node update a",
  ];
  await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("update"));
});

test("node ls shows the problems of a node that is up", async () => {
  const message = "copy (10.0.0.3) is this node, too";
  const copied = aNode("d", { status: { state: "READY", message } });
  const output = await transcribe(["node ls"], {
    handlers: fakeCluster({ nodes: [...nodes, copied] }),
  });
  expect(output).toMatch(/Executor +Error\n/);
  expect(output).toMatch(/ d .*READY.* copy \(10\.0\.0\.3\) is this node, too\n/);
});

test("node ps lists the tasks of nodes, with their errors", async () => {
  const lines = ["node ps a", "node ps a --current -q", "node ps nosuch", "node ps"];
  await expect(await transcribe(lines, { handlers: shop })).toMatchFileSnapshot(golden("ps"));
});
