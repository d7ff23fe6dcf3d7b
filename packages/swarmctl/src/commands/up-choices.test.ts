// Tests what `up` decides and announces about defaults, access and firewalls, on in-memory hosts.
import { expect, test } from "vitest";
import { aNode } from "../testing/builders.ts";
import { FakeSwarmHosts } from "../testing/fake-swarm-hosts.ts";
import { runSwarmctl } from "../testing/run-swarmctl.ts";

/** The first `memberCount` hosts are in the swarm already. */
function someHosts(swarm: FakeSwarmHosts, memberCount: number, facts: object = {}): FakeSwarmHosts {
  const fresh = { certificate: "", identity: "no", unit: "ActiveState=inactive" };
  for (const [index, member] of swarm.members.entries())
    member.facts = { ...facts, ...(index >= memberCount && fresh) };
  return swarm;
}

async function up(swarm: FakeSwarmHosts, flags = "", answer?: boolean): Promise<string> {
  const line = ["up", ...swarm.members.map(({ name }) => name), flags].join(" ").trim();
  const { exitCode, stderr } = await runSwarmctl(line, {
    hosts: swarm.access,
    ...(answer !== undefined && { answer }),
  });
  expect(exitCode, stderr).toBe(0);
  return stderr;
}

const written = ({ scripts }: FakeSwarmHosts): string =>
  scripts.flatMap((it) => /cluster update default (\S+)/.exec(it)?.[1] ?? []).join(" ");
const [safe, docker] = ["--defaults=safe", "--defaults=docker"];
const [sticky, loose] = ["--sticky-volumes=true", "--sticky-volumes=false"];
const warning = "Warning: if a node fails";

// An answer of undefined means that there is no terminal.
test.each([
  [0, 1, "", "", false, safe, "the new swarm gets safe defaults"],
  [0, 1, "", "", undefined, "", ""],
  [0, 2, "", "", undefined, "", warning],
  [0, 2, "", safe, undefined, safe, ""],
  [0, 2, "", docker, true, docker, ""],
  [0, 2, "", sticky, undefined, sticky, ""],
  [0, 2, "", sticky, true, `${safe} ${sticky}`, "the new swarm gets safe defaults"],
  [0, 2, "", loose, true, loose, ""],
  [0, 2, "", "--dry-run", true, "", "the new swarm gets safe defaults"],
  [1, 1, "", "", true, "", ""],
  [1, 1, "", safe, undefined, safe, "With safe defaults instead of docker"],
  [1, 1, "", `${safe} --dry-run`, undefined, "", "With safe defaults instead of docker"],
  [1, 1, "defaults=safe", safe, true, "", ""],
  [1, 1, "defaults=safe", loose, true, loose, "--sticky-volumes=false has no effect"],
  [1, 1, "sticky-volumes=true", sticky, true, "", ""],
  [1, 2, "", "", true, safe, "With safe defaults instead of docker"],
  [1, 2, "", "", false, docker, "With safe defaults instead of docker"],
  [1, 2, "", "", undefined, "", warning],
  [1, 2, "defaults=docker", "", true, "", ""],
  [1, 2, "sticky-volumes=true", "", true, "", ""],
  [2, 3, "", "", true, "", ""],
])(
  "from %i to %i nodes, with the label %j, the flags %j and the answer %s, up sets %j",
  async (before, after, label, flags, answer, expected, text) => {
    const swarm = someHosts(new FakeSwarmHosts(1, after - 1), before);
    swarm.features = "safe-defaults";
    const [name, value = ""] = label.split("=");
    if (label !== "") swarm.clusterLabels = { [`swarmkit.ts.${name}`]: value };
    const stderr = await up(swarm, `--managers 1 ${flags}`, answer);
    expect(written(swarm)).toBe(expected);
    if (text === "") expect(stderr).not.toMatch(/defaults|sticky/);
    else expect(stderr).toContain(text);
  },
);

test.each([
  [0, "", true, ["m1"]],
  [0, "", undefined, []],
  [0, docker, true, []],
  [1, "--setting log-level=debug", false, []],
])(
  "with %i nodes, the flags %j and the answer %s, safe defaults survive an interruption on %j",
  async (before, flags, answer, expected) => {
    const swarm = someHosts(new FakeSwarmHosts(1, 1), before);
    swarm.features = "safe-defaults";
    await up(swarm, `--managers 1 ${flags}`, answer);
    const starts = swarm.scripts.filter(([, script]) => script.includes("restart_swarmd"));
    expect(starts.flatMap(([host, it]) => (it.includes(safe) ? host : []))).toEqual(expected);
  },
);

test.each([
  [0, sticky, "the installed release has no safe defaults"],
  [1, "", "run 'swarmctl cluster update --sticky-volumes'"],
])(
  "an earlier release with %i nodes is not given safe defaults",
  async (before, expected, text) => {
    const swarm = someHosts(new FakeSwarmHosts(1, 1), before);
    expect(await up(swarm, "--managers 1", true)).toContain(text);
    expect(written(swarm)).toBe(expected);
  },
);

test.each([
  ["al:1:\ndocker:9:al,bo", "al:1\nbo:2", "al (al)"],
  ["al:1:bo\ndocker:9:al,cy", "al:1\nbo:2", "docker (al, cy)"],
  ["al:1:\ndocker:9:bo", "al:1\nbo:1", undefined],
  ["users:1:", "al:1", undefined],
])(
  "with the groups %j and accounts %j, a new swarm admits %s",
  async (groups, accounts, admitted) => {
    for (const flags of ["", "--setting-rm control-socket-group"]) {
      const swarm = someHosts(new FakeSwarmHosts(1, 0), 0, {
        "sudo-user": "al",
        "up-group": groups,
        "up-account": accounts,
      });
      const announced = /the group (.*) gets .* root access/.exec(await up(swarm, flags))?.[1];
      expect(announced).toBe(flags ? undefined : admitted);
      expect(/socket-group = (.*)/.exec(swarm.member("m1").settings)?.[1]).toBe(
        announced?.split(" ")[0],
      );
    }
  },
);

test("new managers get the access settings that they can use, and the others are reported", async () => {
  const swarm = someHosts(new FakeSwarmHosts(3, 0), 1, { "up-group": "ops:5:al" });
  const third = swarm.member("m3");
  swarm.member("m1").settings +=
    "control-socket-group = ops\nlisten-users = 10.0.0.1:4243\ndocker-api-group = ops\n";
  third.facts = { ...third.facts, "up-group": undefined };
  expect((await up(swarm)).match(/\S+ differs.*\)/g)).toEqual([
    "control-socket-group differs between the managers (ops on m1, m2; unset on m3)",
    "docker-api-group differs between the managers (ops on m1; unset on m2, m3)",
  ]);
  expect(swarm.member("m2").settings).toContain(
    "control-socket-group = ops\nlisten-users = 10.0.0.2:4243",
  );
  expect(swarm.restarts).toEqual(["m2", "m3"]);
});

const ufw = { ufw: "Status: active", "sudo-user": "al", address: "2: eth0 inet 10.0.0.1/24" };
const firewalld = { firewalld: "public (active)\ntarget: default", "firewalld-default": "public" };

test.each([
  [ufw, 1, "", []],
  [ufw, 1, "--setting listen-dns=127.0.0.1:53", []],
  [
    ufw,
    1,
    "--setting listen-dns=0.0.0.0:53",
    ["sudo ufw allow from 10.0.0.1/24 to any port 53 proto udp && sudo"],
  ],
  [
    ufw,
    2,
    "",
    [
      "sudo ufw allow from 10.0.0.2 to any port 4242 proto tcp && sudo",
      "sudo ufw allow from 10.0.0.1 to any port 4789",
    ],
  ],
  [
    firewalld,
    2,
    "",
    ["address=10.0.0.2 port port=4242", 'port=4789 protocol=udp accept" && firewall-cmd --reload'],
  ],
])(
  "a firewall is opened only to those who need a port: %#",
  async (facts, count, flags, expected) => {
    const stderr = await up(someHosts(new FakeSwarmHosts(1, count - 1), count, facts), flags);
    expect(stderr.match(/(?<=Run this on \w+:\n).*/g) ?? []).toEqual(
      expected.map((it) => expect.stringContaining(it)),
    );
  },
);

test("the firewall advice covers the nodes that only the context knows", async () => {
  const managerStatus = { addr: "10.0.0.1:4242", leader: true, reachability: "REACHABLE" } as const;
  const nodes = [aNode("m1", { role: "MANAGER", spec: { desiredRole: "MANAGER" }, managerStatus })];
  const { stderr } = await runSwarmctl("--host ssh://m1 up w1 w2 --dry-run", {
    hosts: someHosts(new FakeSwarmHosts(1, 2), 1, ufw).access,
    handlers: {
      ListNodes: () => ({ nodes }),
      ListClusters: () => ({ clusters: [{ id: "swarm" }] }),
    },
  });
  expect(stderr).toMatch(/run this on \S*m1:\n +for ip in 10.0.0.2 10.0.0.3; do .* 4242 .* 4789 /);
});
