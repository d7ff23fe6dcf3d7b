import { wireTexts } from "@swarmkit/spec/text";
import { describe, expect, test } from "vitest";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import type { Handlers } from "../../testing/fake-client.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { type Run, runSwarmctl } from "../../testing/run-swarmctl.ts";

const container = (containerId: string) => ({
  status: { state: "RUNNING", container: { containerId } } as const,
});
const cluster = fakeCluster({
  nodes: [aNode("a")],
  services: [aService("web"), aService("api"), aService("idle"), aService("keys")],
  tasks: [
    aTask("web", 1, container("c1")),
    aTask("web", 2, container("c2")),
    // Its node was lost, so it still counts as running.
    aTask("api", 1, { id: "lost", desiredState: "SHUTDOWN", ...container("c0") }),
    aTask("api", 1, container("c3")),
    aTask("idle", 1, { status: { state: "PREPARING" } }),
    aTask("keys", 1, {
      id: "held",
      desiredState: "SHUTDOWN",
      status: { ...container("c4").status, err: wireTexts.keysUnsaved.format("no space") },
    }),
    aTask("keys", 1, { desiredState: "READY", status: { state: "READY" } }),
  ],
});

/** Frames as engines send them, in pieces that part headers and texts. */
const frames = Buffer.concat(
  [
    [1, "out\n"],
    [2, "bad\n"],
    [1, "more\n"],
  ].map(([stream, text]) =>
    Buffer.concat([
      Buffer.from([Number(stream), 0, 0, 0, 0, 0, 0, String(text).length]),
      Buffer.from(String(text)),
    ]),
  ),
);

interface Asked {
  readonly line: string;
  readonly content?: object | undefined;
  readonly input?: string;
}

async function run(
  line: string,
  {
    exitCode = 0,
    input = "",
    isTyped = false,
  }: { exitCode?: number; input?: string; isTyped?: boolean } = {},
): Promise<Run & { readonly asked: readonly Asked[] }> {
  const asked: Asked[] = [];
  const callEngine: Handlers["callEngine"] = ({ nodeId, method, path, content }, given) => {
    asked.push({ line: `${nodeId} ${method} ${path}`, content, ...(given && { input: given }) });
    if (path.endsWith("/exec")) return { status: 201, body: { Id: "e1" } };
    if (path.endsWith("/start")) return { status: 101, body: frames };
    return { body: path.endsWith("/json") ? { ExitCode: exitCode } : {} };
  };
  const result = await runSwarmctl(line, {
    handlers: { ...cluster, callEngine },
    files: new Map([["-", Buffer.from(input)]]),
    environment: { HOME: "/srv/me" },
    keyboard: { isTerminal: isTyped, size: { columns: 120, rows: 40 } },
  });
  return { ...result, asked };
}

describe("task exec", () => {
  test("runs a command in a service's only task, and returns its exit code", async () => {
    const { asked, ...result } = await run("task exec api ls -l", { exitCode: 42 });
    expect(result).toMatchObject({ stdout: "out\nmore\n", stderr: "bad\n", exitCode: 42 });
    expect(asked.map(({ line }) => line)).toEqual([
      "nodeaid POST /containers/c3/exec",
      "nodeaid POST /exec/e1/start",
      "nodeaid GET /exec/e1/json",
    ]);
    expect(asked[0]?.content).toMatchObject({ Cmd: ["ls", "-l"], AttachStdin: false, Tty: false });
  });

  test.each(["keys", "keys.1", "held"])("%s reaches a task that refuses to stop", async (name) => {
    const { asked } = await run(`task exec ${name} ls`);
    expect(asked[0]?.line).toBe("nodeaid POST /containers/c4/exec");
  });

  test("accepts Docker's flags, and forwards standard input", async () => {
    const line = "task exec -i -e A=1,B -e HOME -e NONE -u 1:2 -w /srv --privileged web.2 cat";
    const { asked } = await run(line, { input: "hello" });
    expect(asked[0]).toMatchObject({
      line: "nodeaid POST /containers/c2/exec",
      content: {
        AttachStdin: true,
        Env: ["A=1,B", "HOME=/srv/me"],
        User: "1:2",
        WorkingDir: "/srv",
        Privileged: true,
      },
    });
    expect(asked[1]?.input).toBe("hello");
  });

  test("allocates a TTY of the user's terminal size", async () => {
    const { asked, stdout } = await run("task exec -it web.1 sh", { isTyped: true });
    expect(asked[0]?.content).toMatchObject({ AttachStdin: true, Tty: true });
    expect(asked.map(({ line }) => line)).toContain("nodeaid POST /exec/e1/resize?h=40&w=120");
    // What a terminal shows comes without frames.
    expect(stdout).toBe(frames.toString());
  });

  test("does not wait with --detach", async () => {
    const { asked, stdout } = await run("task exec -d web.1 sleep 60");
    expect([stdout, asked.length]).toEqual(["", 2]);
    expect(asked[1]?.content).toEqual({ Detach: true });
  });

  test.each([
    [
      "task exec web ls",
      1,
      "service web has more than one task: 2 tasks are running\n  Fix: specify one of them: web.1, web.2",
    ],
    [
      "task exec idle ls",
      1,
      "service idle has no running task: none of its 1 tasks is RUNNING\n  Fix: run 'swarmctl task why idle' for details",
    ],
    [
      "task exec idle.1 ls",
      1,
      "task idle.1 has no running container: its state is PREPARING\n  Fix: run 'swarmctl task why idle.1' for details",
    ],
    [
      "task exec web.1",
      2,
      "the command is missing: there is nothing to run in web.1\n  Fix: add it after the task",
    ],
    [
      "task exec -it web.1 sh",
      2,
      "cannot use --tty: standard input is not a terminal\n  Fix: omit --tty, or run the command from a terminal",
    ],
  ])("%s is refused", async (line, exitCode, message) => {
    expect(await run(line)).toMatchObject({ exitCode, stderr: `Error: ${message}\n`, asked: [] });
  });

  test("reports the engine's error", async () => {
    const callEngine = () => ({ status: 409, body: { message: "container c1 is paused" } });
    const result = await runSwarmctl("task exec web.1 ls", {
      handlers: { ...cluster, callEngine },
    });
    expect(result).toMatchObject({
      exitCode: 5,
      stderr:
        "Error: the node's Docker Engine rejected the request: container c1 is paused\n  Fix: a backup can pause a task for up to 30 seconds, so try again after that\n",
    });
  });
});
