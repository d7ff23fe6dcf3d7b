// Tests the swarm as a single engine: the Docker CLI connects to a manager and works with containers on other hosts.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { ask } from "../../packages/swarmd/src/shell/docker-api/testing/docker-api-world.ts";
import { run } from "../../scripts/lib/base/run.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";

const title = "containers managed with the Docker CLI";
const isPossible = hasGoEngine("docker-api-containers.test.ts") && hasNetworkLabFor(title);
const image = "swarmkit-test:latest";
const untilStopped = "trap 'exit 3' TERM; while :; do sleep 0.2; done";

let hosts: ContainerHosts;
let socket: string;

beforeAll(async () => {
  if (!isPossible) return;
  const flags = [
    ...["--listen-docker-api", "unix:///run/docker/swarm.sock"],
    ...["--listen-docker-api-readonly", "unix:///run/docker/readonly.sock"],
  ];
  hosts = await ContainerHosts.start("da", ["one", "two"], { flags });
  socket = join(hosts.engine("one").path, "run", "swarm.sock");
  await hosts.local.api.until(
    "both nodes to be READY",
    ({ nodes }) => nodes.filter(({ status }) => status.state === "READY")[1],
  );
  return () => hosts.destroy();
});

describe.runIf(isPossible)(title, () => {
  test("run on the node that a constraint selects, and are listed with that node", async () => {
    const place = ["--env", "constraint:node==two", "--env", "A=1"];
    await docker(
      "run",
      "--detach",
      "--name",
      "db",
      ...place,
      image,
      "sh",
      "-c",
      `echo $A; ${untilStopped}`,
    );
    expect(await docker("ps", "--no-trunc", "--format", "{{.Names}}")).toBe("db,two/db\n");
    expect(await hosts.engine("two").docker("ps", "--quiet")).not.toBe("");
    expect(await docker("logs", "db")).toBe("1\n");
    expect(await docker("inspect", "--format", "{{.Config.Env}}", "two/db")).not.toContain(
      "constraint",
    );
  });

  test("support exec with stdin, an exit code and a TTY", async () => {
    expect(await docker("exec", "db", "sh", "-c", "echo $A")).toBe("1\n");
    await expect(docker("exec", "db", "sh", "-c", "exit 5")).rejects.toThrow(/status 5|code 5/);
    const typed = `head -c 5000000 /dev/urandom > "$0"; docker exec --interactive db cat < "$0" | cmp - "$0"`;
    await type("sh", "-c", typed, join(hosts.engine("one").path, "typed"));
    // The size follows the start.
    const show = '"until stty size 2> /dev/null | grep 101; do :; done"';
    const size = `stty rows 33 cols 101; docker exec --interactive --tty db sh -c ${show}`;
    const screen = await type("script", "--quiet", "--command", size, "/dev/null");
    expect(screen).toContain("33 101");
  });

  test("have their events and volumes reported from every host", async () => {
    const since = String(Date.now() / 1000);
    const format = '{{.Action}} {{index .Actor.Attributes "node.name"}}';
    const listen = [
      ...["events", "--filter", "container=db", "--filter", "event=exec_create"],
      ...["--format", format],
    ];
    const heard = type("sh", "-c", 'docker "$@" | head -n 1', "sh", ...listen);
    // The listener may not be there yet when the first one runs.
    const ended = heard.then(() => true);
    while (!(await Promise.race([ended, docker("exec", "db", "true").then(() => false)])));
    expect(await heard).toBe("exec_create: true  two\n");
    const until = String(Date.now() / 1000);
    const remembered = await docker(...listen, "--since", since, "--until", until);
    expect(remembered).toMatch(/^(exec_create: true {2}two\n)+$/);
    await docker("volume", "create", "kept");
    await docker("volume", "create");
    expect((await docker("volume", "ls", "--quiet")).trim().split("\n")).toHaveLength(2);
    // Only those without a name go, whatever the engines are used to.
    await ask(socket, { method: "POST", path: "/v1.51/volumes/prune" });
    expect(await docker("volume", "ls", "--quiet")).toBe("kept\n");
    await docker("volume", "rm", "kept");
    expect(await hosts.engine("two").docker("volume", "ls", "--quiet")).toBe("");
  });
});

describe.runIf(isPossible)("a container in a swarm", () => {
  test("stops, restarts on the same node, and is removed", async () => {
    await docker("stop", "db");
    expect(await docker("ps", "--all", "--format", "{{.Status}}")).toMatch(/^Exited \(3\)/);
    await docker("start", "db");
    expect(await docker("ps", "--format", "{{.Names}}", "--filter", "node=two")).toBe("db\n");
    await expect(docker("rm", "db")).rejects.toThrow(/container is running|running container/);
    await docker("rm", "--force", "db");
    expect(await docker("ps", "--all", "--quiet")).toBe("");
  });

  test("that runs as a service is reachable by its name and all of its IDs", async () => {
    // Engines reject names of one character, so this takes the path of containers from earlier releases.
    const serviceId = (
      await docker("create", "--name", "a", image, "sh", "-c", untilStopped)
    ).trim();
    expect(await docker("service", "ls", "--format", "{{.Name}}")).toBe("a\n");
    expect(await docker("inspect", "--format", "{{.State.Status}}", "a")).toBe("created\n");
    await docker("rename", "a", "app");
    await expect(docker("create", "--name", "app", image)).rejects.toThrow("already in use");
    await docker("start", serviceId);
    const [before] = (await docker("ps", "--quiet")).split("\n");
    await docker("restart", "--time", "1", before ?? "");
    const shown = await docker("ps", "--all", "--no-trunc", "--format", "{{.ID}} {{.Names}}");
    expect(shown).toMatch(/^[0-9a-f]{64} app,(one|two)\/app\n$/);
    expect(await docker("exec", shown.trim().split(",")[1] ?? "", "echo", "here")).toBe("here\n");
    await docker("kill", "app");
    expect(await docker("container", "prune", "--force")).toContain(shown.slice(0, 12));
    expect(await docker("ps", "--all", "--quiet")).toBe("");
    expect(await docker("service", "ls", "--quiet")).toBe("");
  });

  test("is listed and accepts exec before it is healthy", async () => {
    await docker("run", "--detach", "--name", "ill", "--health-cmd", "false", image, "sleep", "99");
    expect(await docker("ps", "--format", "{{.Status}}")).toContain("health: starting");
    expect(await docker("exec", "ill", "echo", "here")).toBe("here\n");
    await docker("rm", "--force", "ill");
    expect(await docker("ps", "--all", "--quiet")).toBe("");
  });

  test("prints its output to an attached client, and is removed by --rm", async () => {
    await docker("network", "create", "--driver", "overlay", "--attachable", "shared");
    for (const words of [[], ["--interactive"]]) {
      const place = ["--rm", "--name", "once", "--network", "shared", ...words];
      const hello = await docker("run", ...place, image, "echo", "hello");
      expect(hello).toBe("hello\n");
      expect(await docker("ps", "--all", "--quiet")).toBe("");
    }
    await docker("network", "rm", "shared");
    expect(await docker("service", "ls", "--quiet")).toBe("");
  });
});

describe.runIf(isPossible)("credentials", () => {
  const password = "opensesame";
  const create = (name: string, ...words: readonly string[]) =>
    docker("service", "create", "--detach", "--name", name, ...words, image, "sh", "-c", script);
  const script = `echo hello; ${untilStopped}`;
  const look = async (path: string): Promise<string> =>
    (await ask(join(hosts.engine("one").path, "run", "readonly.sock"), { path })).text;

  test.each([
    ["options", "//127.0.0.1/share", `addr=127.0.0.1,user=anna,pass=${password}`],
    ["device", `//anna:${password}@127.0.0.1/share`, "ro"],
    ["invalid", `//anna:${password}/x@127.0.0.1/share`, "ro"],
  ])(
    "of a volume that fails to mount do not appear in errors or logs: %s",
    async (name, device, o) => {
      const options = `volume-opt=type=cifs,volume-opt=device=${device},"volume-opt=o=${o}"`;
      const mount = `source=${name},target=/data,volume-driver=local,${options}`;
      await create(name, "--restart-condition", "none", "--mount", mount);
      await hosts.local.api.until("the mount to fail", ({ tasks }) =>
        tasks.find(
          (task) =>
            task.spec.container?.mounts[0]?.source === name && /mount/.test(task.status.err),
        ),
      );
      const error = await docker("service", "ps", "--no-trunc", "--format", "{{.Error}}", name);
      expect(error).toMatch(/mount/);
      const logs = hosts.local.nodes.map(({ logFile }) => readFileSync(logFile, "utf8"));
      const events = await look(`/events?since=1&until=${Date.now() / 1000}`);
      const seen = [error, await look("/tasks"), await look("/services"), events, ...logs];
      for (const text of seen) expect(text).not.toContain(password);
      await docker("service", "rm", name);
    },
  );

  test("are not in a container's mounts or log details on the read-only socket", async () => {
    const digest = "7ea5e80d745e";
    const secret = `shop_pw-${digest}`;
    await type("sh", "-c", `echo ${password} | docker secret create ${secret} -`);
    const logging = ["--log-driver", "json-file", "--log-opt", "env=PASSWORD"];
    await create("shop", "--secret", secret, "--env", `PASSWORD=${password}`, ...logging);
    const readId = () => docker("ps", "--quiet", "--filter", "name=shop");
    const id = (await hosts.until("the container", readId, /\w/)).trim();
    const logs = `/containers/${id}/logs?stdout=1&details=1`;
    await hosts.until("its output", () => look(logs), /hello/);
    const filters = encodeURIComponent(JSON.stringify({ volume: [`/run/secrets/${secret}`] }));
    const revealing: readonly (readonly [path: string, text: string])[] = [
      [logs, password],
      ["/services/shop/logs?stdout=1&details=1", password],
      ["/containers/json", digest],
      [`/containers/json?filters=${filters}`, id],
      [`/containers/${id}/changes`, digest],
      ["/system/df", digest],
    ];
    for (const [path, text] of revealing) {
      expect((await ask(socket, { path })).text, path).toContain(text);
      expect(await look(path), path).not.toContain(text);
    }
  });
});

async function docker(...words: readonly string[]): Promise<string> {
  return await type("docker", ...words);
}

async function type(program: string, ...words: readonly string[]): Promise<string> {
  const environment = { ...process.env, DOCKER_HOST: `unix://${socket}` };
  const result = await run(program, words, { environment, timeoutMs: 40_000 });
  if (result.status === 0) return result.stdout;
  throw new Error(`${words.join(" ")} ended with code ${result.status}: ${result.stderr}`);
}
