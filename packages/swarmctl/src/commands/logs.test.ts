import type { DeepPartial, LogMessage, SubscribeLogsRequest } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { RpcError } from "../client/rpc-error.ts";
import { aNode, aService, aTask, secondsAgo } from "../testing/builders.ts";
import { fakeCluster } from "../testing/fake-cluster.ts";
import { runSwarmctl, transcribe } from "../testing/run-swarmctl.ts";

const golden = "../../testdata/logs.txt";

const cluster = fakeCluster({
  nodes: [aNode("a"), aNode("long-name")],
  services: [aService("web")],
  tasks: [aTask("web", 1), aTask("web", 2, { nodeId: "nodelong-nameid" })],
});

function line(
  text: string,
  secondsBefore: number,
  parts: DeepPartial<LogMessage> = {},
): DeepPartial<LogMessage> {
  return {
    context: { serviceId: "servicewebid", nodeId: "nodeaid", taskId: "taskweb1" },
    timestamp: { ...secondsAgo(secondsBefore), nanos: 7 },
    stream: "LOG_STREAM_STDOUT",
    data: Buffer.from(`${text}\n`),
    attrs: [
      { key: "tier", value: "front" },
      { key: "env", value: "test" },
    ],
    ...parts,
  };
}

const onOther = { serviceId: "servicewebid", nodeId: "nodelong-nameid", taskId: "taskweb2" };
const gone = { serviceId: "servicewebid", nodeId: "nodegoneid", taskId: "removed-task-id" };

test("logs are prefixed with their tasks, aligned, and formatted as requested", async () => {
  async function* subscribeLogs() {
    yield { messages: [line("hello", 60), line("hello", 59, { context: onOther })] };
    yield { messages: [line("oops", 58, { stream: "LOG_STREAM_STDERR" })] };
    yield { messages: [line("last words", 57, { context: gone })] };
  }
  const lines = [
    "service logs web",
    "svc log web --timestamps --details",
    "service logs web --no-task-ids --no-resolve",
    "service logs web --no-trunc",
    "service logs web --raw -t",
    "task logs taskweb1",
    "service logs wep",
    "service logs web --tail few",
    "service logs web --since yesterday",
    "service logs --help",
  ];
  const handlers = { ...cluster, subscribeLogs };
  await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden);
});

test("-n with a number means --tail, as in Docker, unless a service has that name", async () => {
  const [requests, services] = [[] as SubscribeLogsRequest[], [aService("web"), aService("7")]];
  async function* subscribeLogs(request: SubscribeLogsRequest) {
    requests.push(request);
    yield { messages: [line("hello", 60)] };
  }
  const handlers = {
    ...fakeCluster({ nodes: [aNode("a")], services, tasks: [aTask("web", 1)] }),
    subscribeLogs,
  };
  const run = await runSwarmctl("service logs -n 2 web", { handlers });
  expect(run).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/^web\.1.*@a /) });
  await runSwarmctl("service logs web -n all", { handlers });
  await runSwarmctl("service logs -n 7 web", { handlers });
  expect(requests).toMatchObject([
    { selector: { serviceIds: ["servicewebid"] }, options: { tail: -3 } },
    { selector: { serviceIds: ["servicewebid"] }, options: { tail: 0 } },
    { selector: { serviceIds: ["service7id", "servicewebid"] }, options: { tail: 0 } },
  ]);
});

test("the flags are passed to the manager in the request", async () => {
  const requests: SubscribeLogsRequest[] = [];
  async function* subscribeLogs(request: SubscribeLogsRequest) {
    requests.push(request);
    yield { messages: [] };
  }
  const handlers = { ...cluster, subscribeLogs };
  await runSwarmctl("service logs web -f --tail 10 --since 1m", { handlers });
  await runSwarmctl("task logs taskweb2", { handlers });
  expect(requests).toMatchObject([
    {
      selector: { serviceIds: ["servicewebid"], taskIds: [] },
      options: { follow: true, tail: -11, since: secondsAgo(60) },
    },
    { selector: { serviceIds: [], taskIds: ["taskweb2"] }, options: { follow: false, tail: 0 } },
  ]);
});

test("missing logs are reported by name at the end, and fail the command", async () => {
  async function* subscribeLogs() {
    yield { messages: [line("hello", 60)] };
    throw new RpcError(
      "UNKNOWN",
      "warning: incomplete log stream. some logs could not be retrieved for the following reasons: " +
        "node nodelong-nameid is not available (missing: web.2.taskweb2)",
    );
  }
  const run = await runSwarmctl("service logs web", { handlers: { ...cluster, subscribeLogs } });
  expect(run).toMatchObject({
    stdout: "web.1.taskweb1@a         | hello\n",
    stderr:
      "Error: the logs of web are incomplete: node long-name is not available " +
      "(missing: web.2.taskweb2)\n  Fix: all available logs are shown above\n",
    exitCode: 1,
  });
});

test("logs lost with removed nodes are reported, and fail the command on request", async () => {
  const warning =
    "warning: incomplete log stream. some logs could not be retrieved for the following reasons: ";
  const lost =
    "node nodegoneid was removed (missing: web.1.old, web.2.old), " +
    "node nodeothergone is not available (missing: web.3.old)";
  const fails = (reasons: string) => ({
    ...cluster,
    async *subscribeLogs() {
      yield { messages: [line("hello", 60)] };
      throw new RpcError("UNKNOWN", warning + reasons);
    },
  });
  expect(await runSwarmctl("service logs web --raw", { handlers: fails(lost) })).toMatchObject({
    stdout: "hello\n",
    stderr: `Note: logs from removed nodes are no longer available: ${lost}\n`,
    exitCode: 0,
  });
  expect(await runSwarmctl("task logs taskweb1", { handlers: fails(lost) })).toMatchObject({
    exitCode: 1,
  });
  const down = "node nodeaid is not available (missing: web.1.taskweb1)";
  const both = { handlers: fails(`${lost}, ${down}`) };
  expect(await runSwarmctl("service logs web", both)).toMatchObject({ exitCode: 1 });
});

test("following resumes on the new leader without gaps or duplicates", async () => {
  const requests: SubscribeLogsRequest[] = [];
  async function* subscribeLogs(request: SubscribeLogsRequest) {
    requests.push(request);
    if (requests.length === 1) {
      yield { messages: [line("one", 60), line("two", 50, { context: onOther })] };
      throw new RpcError("UNAVAILABLE", "the leader's answer was lost");
    }
    yield { messages: [line("two", 50, { context: onOther }), line("three", 40)] };
  }
  const handlers = { ...cluster, subscribeLogs };
  const { stdout, exitCode } = await runSwarmctl("service logs web -f --raw", { handlers });
  expect([stdout, exitCode]).toEqual(["one\ntwo\nthree\n", 0]);
  expect(requests[1]?.options).toMatchObject({ tail: 0, since: { ...secondsAgo(60), nanos: 7 } });
});

test("retries without a leader are limited, and happen only when following", async () => {
  const asked: string[] = [];
  const subscribeLogs = (): never => {
    asked.push("");
    throw new RpcError("UNAVAILABLE", "The swarm does not have a leader.");
  };
  const handlers = { ...cluster, subscribeLogs };
  expect((await runSwarmctl("service logs web", { handlers })).exitCode).toBe(6);
  expect(asked).toHaveLength(1);
  expect(await runSwarmctl("service logs web -f --timeout 2s", { handlers })).toMatchObject({
    exitCode: 6,
    stderr:
      "Connection interrupted: The swarm does not have a leader; retrying for 2 s\n" +
      "Error: service logs failed: The swarm does not have a leader\n  Fix: " +
      "start enough managers to restore a majority, then try again;\n       if most are lost for good, see 'Recover a swarm' in the manual\n",
  });
});
