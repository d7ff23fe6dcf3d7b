import { describe, expect, test } from "vitest";
import { CliError } from "../base/errors.ts";
import { factMark } from "../hosts/facts/facts-script.ts";
import { surveyScript } from "../hosts/up/survey.ts";
import type { HostAccess } from "../operations/command/host-access.ts";
import { noHosts, tellFacts } from "../testing/fake-hosts.ts";
import { FakeSwarmHosts } from "../testing/fake-swarm-hosts.ts";
import { type RunOptions, runSwarmctl } from "../testing/run-swarmctl.ts";

const debug = "--setting log-level=debug";
const cannotStart = { exitCode: 1, output: "", errors: "port in use" };

function up(swarm: FakeSwarmHosts, flags = "") {
  const names = swarm.members.map(({ name }) => name).join(" ");
  return runSwarmctl(`up ${names} ${flags}`, { hosts: swarm.access });
}

const settingsOf = ({ members }: FakeSwarmHosts) => members.map(({ settings }) => settings);

describe("invalid settings", () => {
  const untouchable: HostAccess = {
    ...noHosts,
    run: () => Promise.reject(new Error("a host was contacted")),
  };

  test.each([
    ["log-levle=debug", 'no setting "log-levle" (did you mean log-level?)'],
    ["autolock=yes", "autolock is a boolean setting"],
    ["log-level=loud", "log-level must be one of: debug, info"],
    ["listen-metrics=9323", "listen-metrics must be host:port"],
    ["hostname", "hostname is not a boolean setting"],
    ["hostname=", "hostname has no value"],
    ["'hostname=a\nrestore = /x'", "more than one line"],
    ["unlock-key=SWMKEY-1-secret", "unlock-key must be a complete key"],
    ["join-token=SWMTKN-1-secret", "'swarmctl up' sets join-token itself"],
    ["log-level=info --setting-rm log-level", "log-level is also specified with --setting"],
  ])("--setting %j is refused before any host is contacted", async (item, text) => {
    const { exitCode, stderr } = await runSwarmctl(`up h --setting ${item}`, {
      hosts: untouchable,
    });
    expect(stderr).toContain(text);
    expect(stderr).not.toContain("secret");
    expect(exitCode).toBe(2);
  });

  test("in an inventory are rejected too, with their location", async () => {
    const text = "hosts:\n  h:\n    settings: {autolock: yes, log-levle: debug}\n";
    const files = new Map([["swarm.yaml", Buffer.from(text)]]);
    const { stderr } = await runSwarmctl("up -i swarm.yaml", { hosts: untouchable, files });
    expect(stderr).toMatch(/swarm.yaml:3.*autolock is a boolean setting/);
    expect(stderr).toMatch(/swarm.yaml:3.*did you mean log-level/);
  });

  test.each<readonly [string, Readonly<Record<string, string>>, string]>([
    ["--setting frobnicate=1", {}, 'no setting "frobnicate"'],
    ["--setting-rm log-levle", {}, "did you mean log-level?"],
    [
      "--setting data-path-addr=eth0",
      { "up-flag": "log-level" },
      "does not support data-path-addr",
    ],
    [`${debug} --setting log-level=info`, {}, "log-level can have only one value"],
    ["--setting heartbeat-tick=10", {}, "election-tick must be greater than heartbeat-tick"],
    ["--setting listen-docker-api=tcp://a:2376", {}, "requires docker-api-tls-cert"],
    ["--setting state-dir=/data", {}, "would lose the node's identity"],
    ["--setting force-new-cluster", {}, "removes the other managers"],
    [debug, { "up-locked": "yes" }, "this manager is locked"],
  ])("%s with %j on the last host changes no host", async (flags, facts, text) => {
    const swarm = new FakeSwarmHosts(3, 0);
    swarm.member("m3").facts = facts;
    const { exitCode, stderr } = await up(swarm, flags);
    expect(stderr).toContain(text);
    expect([exitCode, swarm.restarts]).toEqual([1, []]);
  });

  test.each([
    ["log-levle = info", "did you mean log-level?"],
    ["autolock = yes", "autolock is a boolean setting"],
    ["a pasted word", "swarmd has no setting"],
  ])("the line %j, added by hand since swarmd started, changes no host", async (line, text) => {
    const swarm = new FakeSwarmHosts(3, 0);
    swarm.member("m1").settings += `${line}\n`;
    const { exitCode, stderr } = await up(swarm, debug);
    expect(stderr).toContain("m1: /etc/swarmkit/swarmd.conf has an invalid line");
    expect(stderr).toContain(text);
    expect([exitCode, swarm.restarts]).toEqual([1, []]);
  });

  test("a setting that only the host's newer swarmd has is accepted", async () => {
    const swarm = new FakeSwarmHosts(1, 0);
    swarm.member("m1").facts = { "up-flag": "listen-remote-api\nfrobnicate" };
    expect(await up(swarm, "--setting frobnicate=1")).toMatchObject({ exitCode: 0 });
  });
});

test("the plan shows the lines that change, without secrets", async () => {
  const swarm = new FakeSwarmHosts(1, 1);
  swarm.member("m1").settings += "log-level = info\nunlock-key = anything\nlog-levle = x\n";
  const flags = `${debug} --setting-rm unlock-key --setting-rm log-levle --dry-run`;
  const { stdout } = await up(swarm, flags);
  expect(stdout.slice(stdout.indexOf("Settings for")).split("\n")).toEqual([
    "Settings for m1:",
    "  - log-level = info",
    "  - unlock-key = (hidden)",
    "  - log-levle = x",
    "  + log-level = debug",
    "Settings for w1:",
    "  + log-level = debug",
    "",
  ]);
  expect(swarm.restarts).toEqual([]);
});

describe("a change of settings", () => {
  test("goes to the workers first, and to the leader last", async () => {
    const swarm = new FakeSwarmHosts(3, 2);
    expect(await up(swarm, debug)).toMatchObject({ exitCode: 0 });
    expect(swarm.restarts).toEqual(["w1", "w2", "m2", "m3", "m1"]);
  });

  test("is tried on one worker before the others", async () => {
    const swarm = new FakeSwarmHosts(1, 4);
    swarm.onRestart = () => cannotStart;
    expect(await up(swarm, debug)).toMatchObject({ exitCode: 1 });
    expect(swarm.restarts).toEqual(["w1"]);
  });

  test.each(["w1", "w2", "m2", "m3", "m1"])(
    "is reverted everywhere when %s fails",
    async (name) => {
      const swarm = new FakeSwarmHosts(3, 2);
      const before = settingsOf(swarm);
      swarm.onRestart = (member) => (member.name === name ? cannotStart : undefined);
      const { exitCode, stderr, stdout } = await up(swarm, debug);
      expect(stderr).toContain(`${name}: cannot start: port in use`);
      expect(stdout.match(/ READY /g)).toHaveLength(5);
      expect([exitCode, settingsOf(swarm)]).toEqual([1, before]);
    },
  );

  test("is reverted on a host whose response was lost", async () => {
    const swarm = new FakeSwarmHosts(3, 0);
    const before = settingsOf(swarm);
    swarm.onRestart = (member, settings) => {
      member.settings = settings;
      return swarm.restarts.length === 2
        ? { exitCode: 255, output: "", errors: "Broken pipe" }
        : undefined;
    };
    expect(await up(swarm, debug)).toMatchObject({ exitCode: 1 });
    expect(settingsOf(swarm)).toEqual(before);
  });

  test("is not reverted where another run has changed the file", async () => {
    const swarm = new FakeSwarmHosts(1, 2);
    swarm.onRestart = ({ name }) => {
      if (name === "w1") return undefined;
      for (const other of ["w1", "w2"]) swarm.member(other).settings = "log-level = warn\n";
      return { ...cannotStart, errors: "the file was changed while this command ran" };
    };
    expect(await up(swarm, debug)).toMatchObject({ exitCode: 1 });
    expect(settingsOf(swarm).slice(1)).toEqual(Array(2).fill("log-level = warn\n"));
  });

  test("is reverted first on a manager that crashed after applying it", async () => {
    const swarm = new FakeSwarmHosts(3, 0);
    const before = settingsOf(swarm);
    swarm.onRestart = () => {
      if (swarm.restarts.length === 2) swarm.member("m2").pid = 0;
      return undefined;
    };
    expect((await up(swarm, debug)).stderr).toContain("m2: swarmd did not stay running");
    expect(swarm.restarts).toEqual(["m2", "m3", "m2", "m3"]);
    expect(settingsOf(swarm)).toEqual(before);
  });

  test("restarts no manager while another is dead but still listed as REACHABLE", async () => {
    const swarm = new FakeSwarmHosts(3, 0);
    swarm.member("m3").pid = 0;
    const { exitCode, stderr } = await runSwarmctl(`up m1 m2 ${debug}`, { hosts: swarm.access });
    expect(stderr).toContain("manager m3 is unreachable");
    expect([exitCode, swarm.restarts]).toEqual([1, []]);
  });

  test("starts stopped managers before it restarts a running one", async () => {
    const swarm = new FakeSwarmHosts(3, 0);
    for (const name of ["m1", "m3"]) swarm.member(name).pid = 0;
    swarm.canListNodes = () => swarm.restarts.length > 0;
    expect(await up(swarm, debug)).toMatchObject({ exitCode: 0 });
    expect(swarm.restarts).toEqual(["m1", "m3", "m2"]);
  });
});

describe("up fails", () => {
  test("when a node is not READY", async () => {
    const swarm = new FakeSwarmHosts(1, 1);
    swarm.member("w1").state = "DOWN";
    const { exitCode, stdout } = await up(swarm);
    expect(stdout).toMatch(/^w1 .* DOWN /m);
    expect(exitCode).toBe(1);
  });

  test.each([0, 1, 2])("when the nodes can be read only %d times", async (times) => {
    const swarm = new FakeSwarmHosts(1, 0);
    let count = 0;
    swarm.canListNodes = () => ++count <= times;
    const { exitCode, stderr, stdout } = await up(swarm);
    expect(stderr).toContain("m1: cannot list nodes: no leader");
    expect(stdout).not.toMatch(/READY|no node/);
    expect(exitCode).toBe(1);
  });

  test("and shows no READY for a host whose swarmd has just died", async () => {
    const swarm = new FakeSwarmHosts(1, 1);
    swarm.onRestart = (member) => {
      member.pid = 0;
      return cannotStart;
    };
    expect((await up(swarm, debug)).stdout).toMatch(/^w1 .* not running /m);
  });
});

function freshHosts(facts: Readonly<Record<string, string>> = {}): HostAccess {
  return {
    ...noHosts,
    run: async ({ host }, { script }) => {
      const own = { hostname: host, "up-connection": `10.0.0.99 1 10.0.1.${host.at(-1)} 22` };
      const output = script === surveyScript ? tellFacts({ ...own, ...facts }) : "";
      return { exitCode: 0, output, errors: "" };
    },
  };
}

test.each<readonly [string, Readonly<Record<string, string>>, string]>([
  ["deb", { dpkg: "no" }, "the host has no dpkg"],
  ["tar.gz", { "up-missing": "tar" }, "the host does not have tar"],
  [
    "tar.gz",
    { "up-libc": "glibc 2.27" },
    "requires glibc 2.28 or later, and the host has glibc 2.27",
  ],
  ["tar.gz", { "up-libc": "/lib/ld-musl-x86_64.so.1" }, "the host has musl"],
  ["tar.gz", { machine: "aarch64", "word-bits": "32" }, "swarmd does not support armhf"],
])("a %s for a host with %j is refused in the plan", async (format, facts, text) => {
  const readPackage: HostAccess["readPackage"] = async (name) => ({
    ...(await noHosts.readPackage(name)),
    format: format === "deb" ? "deb" : "tar.gz",
  });
  const hosts = { ...freshHosts(facts), readPackage };
  const { exitCode, stderr } = await runSwarmctl("up h1 --package p --dry-run", { hosts });
  expect(stderr).toContain(text);
  expect(exitCode).toBe(1);
});

test("a host that cannot get libatomic is left without swarmd", async () => {
  const fresh = freshHosts({ "up-lacks-libatomic": "yes" });
  const scripts = [];
  const run: HostAccess["run"] = async (target, step) => {
    scripts.push(step.script);
    if (!step.script.includes("package=libatomic")) return await fresh.run(target, step);
    return { exitCode: 1, output: "", errors: "E: Unable to locate package libatomic1\n" };
  };
  const hosts = { ...fresh, run };
  const plan = await runSwarmctl("up h1 --package p --dry-run", { hosts });
  expect(plan.stdout).toContain("install libatomic");
  const { exitCode, stderr } = await runSwarmctl("up h1 --package p", { hosts });
  expect(stderr).toContain("h1: cannot install libatomic, which Node.js needs: E: Unable");
  expect([exitCode, scripts.filter((script) => script.includes("tar -x"))]).toEqual([1, []]);
});

describe("a demotion", () => {
  test("requires a remaining manager", async () => {
    const hosts = new FakeSwarmHosts(3, 0).access;
    const { exitCode, stderr } = await runSwarmctl("up m3 --role worker", { hosts });
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining("m3: it cannot be demoted")]);
  });

  test("uses the context, and is refused while the host has the manager setting", async () => {
    const swarm = new FakeSwarmHosts(3, 0);
    const nodes = ["m1", "m3"].map((id) => ({ id, spec: { desiredRole: "MANAGER" as const } }));
    const options: RunOptions = {
      hosts: swarm.access,
      environment: { SWARM_HOST: "ssh://m1" },
      handlers: {
        ListClusters: () => ({ clusters: [{ id: "swarm" }] }),
        ListNodes: () => ({ nodes }),
      },
    };
    const line = "up m3 --role worker --dry-run";
    expect((await runSwarmctl(line, options)).stdout).toContain("Swarm swarm of m1");
    swarm.member("m3").settings += "manager = true\n";
    expect((await runSwarmctl(line, options)).stderr).toContain("add --setting-rm manager");
  });
});

describe("with a context in use", () => {
  const options: RunOptions = {
    hosts: freshHosts(),
    environment: { SWARM_HOST: "ssh://m1" },
    handlers: {
      ListClusters: () => ({ clusters: [{ id: "shop" }] }),
      ListNodes: () => ({ nodes: [{ id: "m1", spec: { desiredRole: "MANAGER" } }] }),
    },
  };

  test.each([
    ["h1 h2", "Swarm shop of m1", ["worker", "worker"]],
    ["h1 --role manager", "Swarm shop of m1", ["manager"]],
    ["h1 h2 h3 --managers 3", "Swarm shop of m1", ["manager", "manager", "worker"]],
    ["h1 --new-swarm", "A new swarm", ["manager"]],
    ["h1 --context default", "A new swarm", ["manager"]],
    ["m1", "A new swarm", ["manager"]],
  ])("up %s plans for %s", async (words, headline, roles) => {
    const { stdout } = await runSwarmctl(`up ${words} --package p --dry-run`, options);
    expect(stdout).toContain(headline);
    expect(stdout.match(/manager|worker/g)).toEqual(roles);
  });

  test("a manager among the hosts determines the swarm", async () => {
    const hosts = new FakeSwarmHosts(1, 1).access;
    const { calls, stdout } = await runSwarmctl("up m1 w1 --dry-run", {
      ...options,
      hosts,
      environment: { SWARM_HOST: "ssh://other" },
    });
    expect(stdout).toContain("Swarm swarm already exists");
    expect(calls).toEqual([]);
  });
});

test("hosts behind one address form one swarm", async () => {
  const hosts: HostAccess = {
    ...noHosts,
    run: async ({ port }) => {
      const facts = [
        `hostname vm${port}`,
        `addresses 10.0.0.${port}`,
        "systemd systemd 252",
        "swarmd 0.2.0",
      ];
      return { exitCode: 0, errors: "", output: facts.map((fact) => factMark + fact).join("\n") };
    },
  };
  const { stdout } = await runSwarmctl("up nat:21 nat:22 --dry-run", { hosts });
  expect(stdout.match(/initialize the swarm/g)).toHaveLength(1);
  expect(stdout).toMatch(/^nat:22 .* worker +join /m);
});

describe("the engine check", () => {
  test.each([
    ["--setting engine-addr=unix:///run/docker.sok", "engine_address=unix:///run/docker.sok"],
    ["--setting-rm engine-addr", "engine_address=''"],
  ])("uses the address of %s", async (flags, line) => {
    const swarm = new FakeSwarmHosts(1, 0);
    swarm.member("m1").facts = { engine: "missing", "engine-socket": "/run/docker.sok" };
    const { exitCode, stderr } = await up(swarm, flags);
    expect(swarm.scripts[0]?.[1].split("\n")[0]).toBe(line);
    expect(stderr).toContain("m1: Docker Engine is not responding at /run/docker.sok");
    expect([exitCode, swarm.restarts]).toEqual([1, []]);
  });

  test.each([
    ["--setting executor=docker", 1],
    ["--setting executor=auto", 0],
  ])("on a host that runs processes makes %s exit with %d", async (flags, exitCode) => {
    const swarm = new FakeSwarmHosts(1, 0);
    swarm.member("m1").facts = { engine: "missing", executor: "process asked" };
    expect(await up(swarm, flags)).toMatchObject({ exitCode });
  });
});

test("a context whose manager fails does not lead to the advice to create another swarm", async () => {
  const options = { hosts: freshHosts(), environment: { SWARM_HOST: "ssh://m1" } };
  const failure = new CliError("unavailable", {
    what: "cannot reach m1",
    why: "off",
    remedy: "wait",
  });
  const world = { connect: () => Promise.reject(failure) };
  const { stderr } = await runSwarmctl("up h1 --package p", { ...options, world });
  expect(stderr).toBe(
    "Error: cannot add hosts to the swarm of m1: cannot reach m1: off\n  Fix: wait\n",
  );
});
