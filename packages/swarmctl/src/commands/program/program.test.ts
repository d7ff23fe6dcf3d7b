import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { version } from "../../base/version.ts";
import { type GrpcStatus, RpcError } from "../../client/rpc-error.ts";
import { aNode } from "../../testing/builders.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { listCommands } from "../../testing/list-commands.ts";
import { type RunOptions, runSwarmctl, transcribe } from "../../testing/run-swarmctl.ts";

const golden = (name: string): string => `../../../testdata/${name}.txt`;
const handlers = fakeCluster({ nodes: [aNode("a")] });

function refusing(status: GrpcStatus, details: string): RunOptions {
  return {
    handlers: {
      ListNodes: () => {
        throw new RpcError(status, details);
      },
    },
  };
}

describe("help", () => {
  test("is available for the program, its command groups and its commands", async () => {
    const lines = [
      "",
      "--help",
      "help node",
      "node",
      "help node ls",
      "service create -h",
      "completion --help",
    ];
    await expect(await transcribe(lines)).toMatchFileSnapshot(golden("help"));
    const { stdout } = await runSwarmctl("help node ls");
    expect((await runSwarmctl("node ls --help")).stdout).toBe(stdout);
  });

  test("fits a terminal of 80 columns", async () => {
    for (const { words } of await listCommands()) {
      const { stdout } = await runSwarmctl(`${words} --help`, { columns: 80 });
      expect(stdout.split("\n").filter((line) => line.length > 80)).toEqual([]);
    }
    const { stdout } = await runSwarmctl("--help", { columns: 80 });
    expect(stdout.split("\n").filter((line) => line.length > 80)).toEqual([]);
  });

  test("no socket is opened for help, version and completion", async () => {
    for (const line of ["", "node", "node ls --help", "version", "completion bash", "nonsense"]) {
      expect((await runSwarmctl(line, { handlers })).socketPath).toBeUndefined();
    }
  });
});

describe("version", () => {
  test("matches the package version", async () => {
    const file = new URL("../../../package.json", import.meta.url);
    expect(JSON.parse(readFileSync(file, "utf8"))).toMatchObject({ version });
    expect((await runSwarmctl("version")).stdout).toBe(`swarmctl swarmkit ${version}\n`);
    for (const line of ["--version", "-v", "-D --version"]) {
      expect((await runSwarmctl(line)).stdout).toBe(`swarmctl swarmkit ${version}\n`);
    }
    const { stdout } = await runSwarmctl("version --format json");
    expect(JSON.parse(stdout)).toEqual({ version });
  });
});

describe("usage errors", () => {
  test("are explained, with a suggestion", async () => {
    const lines = [
      "nod ls",
      "node lss",
      "node elevate a",
      "nonsense",
      "help nonsense",
      "node ls --fromat json",
      "node ls --format yaml",
      "node ls -x",
      "node ls extra",
      "node inspect",
      "node inspect ''",
      "-s",
      "--socket tcp://10.0.0.1 node ls",
      "--timeout 0s node ls",
      "--timeout 1y node ls",
      "completion tcsh",
      "node ls --quiet=maybe",
      "node ls --format json --nope",
    ];
    await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("usage"));
  });
});

test("a Docker command with a different name here suggests its equivalent", async () => {
  const lines = [
    "stats",
    "compose ps",
    "node availability drain a",
    "service stop web",
    "network prune",
  ];
  await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("docker-words"));
});

describe("the socket", () => {
  test.each([
    ["node ls", {}, "/var/run/swarmd.sock"],
    ["node ls", { SWARM_SOCKET: "/run/a.sock" }, "/run/a.sock"],
    ["node ls", { SWARM_SOCKET: "unix:///run/a.sock" }, "/run/a.sock"],
    ["node ls", { SWARM_SOCKET: "" }, "/var/run/swarmd.sock"],
    ["node ls -s b.sock", { SWARM_SOCKET: "/run/a.sock" }, "b.sock"],
    ["-s b.sock node ls", {}, "b.sock"],
    ["node --socket=unix:///b.sock ls", {}, "/b.sock"],
    ["-s a.sock node ls -s b.sock", {}, "b.sock"],
  ])("%s with %j is %s", async (line, environment, socketPath) => {
    const run = await runSwarmctl(line, { handlers, environment });
    expect(run).toMatchObject({ exitCode: 0, socketPath });
  });

  test("an invalid one in the environment is reported", async () => {
    const environment = { SWARM_SOCKET: "tcp://host:1" };
    expect(await runSwarmctl("node ls", { handlers, environment })).toMatchObject({
      exitCode: 2,
      stderr:
        'Error: invalid value "tcp://host:1" in $SWARM_SOCKET: "tcp" sockets are not supported\n  Fix: ' +
        "specify the path of swarmd's socket, for example unix:///var/run/swarmd.sock\n",
    });
  });
});

describe("a manager's error", () => {
  test.each([
    ["CANCELLED", 6],
    ["UNKNOWN", 1],
    ["INVALID_ARGUMENT", 1],
    ["DEADLINE_EXCEEDED", 9],
    ["NOT_FOUND", 3],
    ["ALREADY_EXISTS", 5],
    ["PERMISSION_DENIED", 4],
    ["RESOURCE_EXHAUSTED", 1],
    ["FAILED_PRECONDITION", 1],
    ["ABORTED", 5],
    ["OUT_OF_RANGE", 1],
    ["UNIMPLEMENTED", 1],
    ["INTERNAL", 1],
    ["UNAVAILABLE", 6],
    ["DATA_LOSS", 1],
    ["UNAUTHENTICATED", 4],
  ] as const)("%s exits with %i", async (status, exitCode) => {
    const run = await runSwarmctl("node ls", refusing(status, "because"));
    expect(run.exitCode).toBe(exitCode);
    expect(run.stdout).toBe("");
    expect(run.stderr).toMatch(/^Error: node ls failed: because\n {2}Fix: .+(?:;\n {7}.+)?\n$/);
  });

  test("is recognized as a missing leader by its message, whatever the status", async () => {
    const details = "rpc error: The swarm does not have a leader. It's possible that …";
    expect(await runSwarmctl("node ls", refusing("UNKNOWN", details))).toMatchObject({
      exitCode: 6,
    });
  });

  test("cannot move the cursor, and stays on one line", async () => {
    const { stderr } = await runSwarmctl("node ls", refusing("INTERNAL", "a\n\u001b[2Jb\tc"));
    expect(stderr).toBe(
      "Error: node ls failed: a ?[2Jb c\n  Fix: check swarmd's log on the manager for details\n",
    );
  });

  test("shows its status with --debug only", async () => {
    const options = refusing("INTERNAL", "broken");
    expect((await runSwarmctl("node ls", options)).stderr).not.toContain("INTERNAL");
    expect((await runSwarmctl("-D node ls", options)).stderr).toContain("(gRPC 13 INTERNAL)");
  });

  test("is JSON when JSON was asked for", async () => {
    const options = refusing("NOT_FOUND", "gone");
    const { stderr, exitCode } = await runSwarmctl("node ls --format json -D", options);
    expect(JSON.parse(stderr)).toEqual({
      error: {
        kind: "not-found",
        what: "node ls failed",
        why: "gone",
        remedy: "use 'ls' to list the existing objects",
        exitCode: 3,
        background: "gRPC 5 NOT_FOUND",
      },
    });
    expect(exitCode).toBe(3);
  });
});

describe("an internal error", () => {
  test("is reported as a bug, with its location under --debug", async () => {
    const options: RunOptions = {
      handlers: {
        ListNodes: () => {
          throw new TypeError("x is not a function");
        },
      },
    };
    const { stderr, exitCode } = await runSwarmctl("node ls", options);
    expect(stderr).toBe(
      "Error: node ls failed: x is not a function\n  Fix: " +
        "this is a bug in swarmctl;\n       run the command again with --debug and report the output\n",
    );
    expect(exitCode).toBe(1);
    expect((await runSwarmctl("node ls --debug", options)).stderr).toContain("program.test.ts");
  });
});

test("repeating a flag that names one object prints a note", async () => {
  const { stderr } = await runSwarmctl("volume rm data --node a --node b", {
    handlers: fakeCluster({}),
  });
  expect(stderr).toContain("--node takes one node; only the last one is used");
});

test.each(["-s web node ls", "-ns top node ls", "--socket node version", "node -s rm ls"])(
  "a flag's value is not a command: %s",
  async (line) => {
    expect(await runSwarmctl(line, { handlers })).toMatchObject({ stderr: "", exitCode: 0 });
  },
);

test.each(["node", "app update"])("the container's flags stay as typed after %s", async (words) => {
  const { calls } = await runSwarmctl(`service create -d ${words} --debug=false`, { handlers });
  expect(JSON.stringify(calls)).toContain('"--debug=false"');
});

test.each(["a%zz", "a%ff"])("the ssh user %s is a usage error", async (user) => {
  const { exitCode, stderr } = await runSwarmctl(`-H ssh://${user}@manager node ls`);
  expect(stderr).toContain("is not a valid user name");
  expect(exitCode).toBe(2);
});

describe("a remedy in the manager's message", () => {
  const options = refusing("FAILED_PRECONDITION", "it is busy; wait for it");

  test("replaces the general one", async () => {
    const { stderr } = await runSwarmctl("node ls", options);
    expect(stderr).toBe("Error: node ls failed: it is busy\n  Fix: wait for it\n");
  });

  test("stays in the JSON field that scripts read", async () => {
    const { stderr } = await runSwarmctl("node ls --format json", options);
    expect(JSON.parse(stderr).error.why).toBe("it is busy; wait for it");
  });

  test("is not taken from the user's arguments", async () => {
    const { stderr } = await runSwarmctl("node ls --filter 'name=busy; wait for it'", options);
    expect(stderr).toContain("it is busy; wait for it\n  Fix: resolve this first");
  });
});
