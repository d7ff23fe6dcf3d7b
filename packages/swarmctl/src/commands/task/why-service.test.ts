// What `task why` makes of a place's past, and of a service as a whole.
import type { DeepPartial, Service, Task } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { aNode, aService, aTask, secondsAgo } from "../../testing/builders.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { runSwarmctl, transcribe } from "../../testing/run-swarmctl.ts";

type Parts = DeepPartial<Task>;

/** Tasks of one place that failed one after the other, and the one that is there now. */
function loop(name: string, errors: readonly string[], now: Parts = {}): readonly Parts[] {
  const failed = errors.map((err, index) => {
    const ago = 20 * (errors.length - index);
    return aTask(name, 1, {
      id: `${name}${index}`,
      meta: { version: { index: 13 }, createdAt: secondsAgo(ago + 5) },
      desiredState: "SHUTDOWN",
      status: { state: "FAILED", timestamp: secondsAgo(ago), err },
    });
  });
  const meta = { version: { index: 20 }, createdAt: secondsAgo(10) };
  const status = { state: "READY", timestamp: secondsAgo(9) } as const;
  return [
    ...failed,
    aTask(name, 1, { id: `${name}now`, meta, status, desiredState: "READY", ...now }),
  ];
}

const exits = (code: number, times: number): readonly string[] =>
  Array.from({ length: times }, () => `task: non-zero exit (${code})`);
const runs = (startedAgo: number): Parts => ({
  desiredState: "RUNNING",
  status: { state: "RUNNING", timestamp: secondsAgo(startedAgo) },
});
const port = {
  ports: [{ protocol: "TCP", publishMode: "HOST", targetPort: 80, publishedPort: 8080 }],
} as const;
const resources = (kind: string) => ({
  resources: { reservations: { generic: [{ discreteResourceSpec: { kind, value: 1 } }] } },
});

/** A task that waits, and the one that it replaces. */
function replaced(name: string, err: string, parts: Parts, old: Parts = {}): readonly Parts[] {
  const meta = { version: { index: 20 }, createdAt: secondsAgo(10) };
  const status = {
    state: "PENDING",
    timestamp: secondsAgo(9),
    err: `no suitable node (${err})`,
  } as const;
  return [
    aTask(name, 1, { id: `${name}old`, ...parts, ...old }),
    aTask(name, 1, { id: `${name}new`, meta, nodeId: "", status, ...parts }),
  ];
}

const taken = "host-mode port already in use on 1 node";
const tasks: readonly Parts[] = [
  ...loop("exits", exits(3, 6)),
  ...loop("memory", ["task: non-zero exit (137): out of memory"], runs(8)),
  ...loop("port", [
    "Bind for 0.0.0.0:80 failed: port is already allocated",
    "port is already allocated",
  ]),
  ...loop("command", ['exec: "nope": executable file not found in $PATH']),
  ...loop("process", ["command not found on this node: nope"]),
  ...loop("shell", exits(127, 2)),
  ...loop("mended", exits(3, 4), { spec: { container: { image: "busybox:2" } } }),
  aTask("well", 1),
  aTask("well", 2, { status: { state: "PREPARING", timestamp: secondsAgo(1) } }),
  ...replaced("first", taken, { endpoint: port }),
  ...replaced("stops", taken, { endpoint: port }, { desiredState: "SHUTDOWN" }),
  ...replaced("others", taken, { endpoint: port }, { endpoint: { ports: [] } }),
  ...replaced("gpu", "insufficient resources on 1 node: 1 without gpu=1", {
    spec: resources("gpu"),
  }),
  aTask("fpga", 1, {
    nodeId: "",
    status: {
      state: "PENDING",
      err: "no suitable node (insufficient resources on 3 nodes: 3 without fpga=1)",
    },
    spec: resources("fpga"),
  }),
  aTask("overlay", 1, {
    nodeId: "",
    status: { state: "PENDING", err: "no suitable node (missing plugin on 3 nodes)" },
    networks: [{ network: { driverState: { name: "overlay" } } }],
  }),
  aTask("bind", 1, {
    desiredState: "SHUTDOWN",
    status: {
      state: "REJECTED",
      err: 'invalid mount config for type "bind": bind source path does not exist: /srv/none',
    },
  }),
  aTask("refused", 1, {
    desiredState: "SHUTDOWN",
    status: { state: "REJECTED", err: "ulimits are not kept on this node" },
  }),
  aTask("unstarted", 1, {
    desiredState: "SHUTDOWN",
    status: { state: "FAILED", message: "starting", err: "error mounting /srv/a: not a directory" },
  }),
];

const names = [...new Set(tasks.map(({ serviceAnnotations }) => serviceAnnotations?.name ?? ""))];
const services: readonly DeepPartial<Service>[] = [
  ...names.map((name) => aService(name)),
  aService("none", { spec: { annotations: { name: "none" }, replicated: { replicas: 0 } } }),
  aService("nowhere", {
    spec: {
      annotations: { name: "nowhere" },
      task: { placement: { constraints: ["node.labels.dsk==ssd"] } },
      global: {},
    },
  }),
];

test("why uses a task's history, and resolves a service to its failing task", async () => {
  const asked = [...names, "none", "nowhere"];
  const handlers = fakeCluster({ nodes: [aNode("a")], services, tasks });
  const transcript = await transcribe(
    asked.map((name) => `task why ${name}`),
    { handlers },
  );
  await expect(transcript).toMatchFileSnapshot("../../../testdata/task-why-service.txt");
});

test("service ps notes which services are in a crash loop", async () => {
  const handlers = fakeCluster({ nodes: [aNode("a")], services, tasks });
  const { stderr } = await runSwarmctl("service ps exits memory port well mended", { handlers });
  expect(stderr).toBe(
    "exits.1 has failed at least 6 times in 2 minutes, most recently with exit code 3: run 'swarmctl task why exits' for details\n" +
      "port.1 has failed at least 2 times in 40 seconds, most recently: port is already allocated: run 'swarmctl task why port' for details\n",
  );
  for (const flag of ["-q", "--format json"]) {
    expect((await runSwarmctl(`service ps exits ${flag}`, { handlers })).stderr).toBe("");
  }
});
