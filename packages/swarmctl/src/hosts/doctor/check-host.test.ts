import { expect, test } from "vitest";
import { printFacts } from "../../testing/fake-host.ts";
import { factMark } from "../facts/facts-script.ts";
import { type HostFacts, readHostFacts } from "../facts/host-facts.ts";
import { checkHost } from "./check-host.ts";
import { subjects } from "./finding.ts";

const well = readHostFacts(printFacts());
const dayMs = 24 * 3_600_000;
const clockMs = Date.UTC(2026, 2, 1);

function certificate(startsInDays: number, endsInDays: number): Partial<HostFacts> {
  const [startsMs, endsMs] = [clockMs + startsInDays * dayMs, clockMs + endsInDays * dayMs];
  return { clockMs, certificate: { nodeId: "n1", role: "worker", startsMs, endsMs } };
}

function installed(facts) {
  const all = { program: "/usr/bin/swarmd", package: "installed 0.3.0", ...facts };
  return { installation: readHostFacts(printFacts(all)).installation };
}

test("a healthy host has no findings, and one without facts only lacks swarmd", () => {
  expect(checkHost(well)).toEqual([]);
  expect(checkHost({}).map(({ what }) => what)).toEqual(["swarmd is not installed"]);
});

test("the snap is recognized, and is started instead of a second engine being installed", () => {
  const listed = "Name Version Rev\ndocker 28.1.1+1 3265".split("\n");
  const lines = ["engine missing", ...listed.map((line) => `engine-snap ${line}`)];
  const { engineAnswers, engineVersion, isEngineSnap } = readHostFacts(
    lines.map((line) => `${factMark}${line}\n`).join(""),
  );
  const snap = { ...well, engineAnswers, engineVersion, isEngineSnap };
  expect(checkHost(snap)).toMatchObject([
    { what: "Docker Engine is not responding", remedy: "snap start --enable docker" },
    { weight: "limits", what: expect.stringContaining("is a snap") },
  ]);
  expect(checkHost({ ...snap, engineAnswers: true, engineSocket: "/run/other.sock" })).toEqual([]);
});

/** What differs from a host that is well, what is wrong with it, and what to do. */
const cases: readonly (readonly [Partial<HostFacts>, string, string])[] = [
  [
    { architecture: "armv7l" },
    "installation blocks: swarmd does not support armv7l",
    "use another",
  ],
  [{ userId: 1000, canBeRoot: false }, "installation blocks: this user cannot install", "log in"],
  [
    { systemdVersion: undefined },
    "installation limits: swarmd will not start at boot",
    "configure the init system",
  ],
  [
    readHostFacts(printFacts({ "engine-lacks": "MemoryLimit" })),
    "kernel limits: memory limits have no effect",
    "add cgroup_enable=memory",
  ],
  [
    { memoryBytes: 2 ** 28 },
    "installation limits: this host has only 256 MiB of memory",
    "add memory",
  ],
  [
    { engineAnswers: false, engineVersion: undefined },
    "engine blocks: Docker Engine is not installed",
    "apt-get install --yes docker.io",
  ],
  [
    { engineAnswers: false, engineVersion: undefined, installer: "dnf" },
    "engine blocks: Docker Engine is not installed",
    "install Docker Engine: see https://docs.docker.com",
  ],
  [
    { engineAnswers: false, userId: 1000 },
    "engine blocks: Docker Engine is not responding",
    "sudo systemctl enable --now docker",
  ],
  [
    { engineAnswers: false, systemdVersion: 252 },
    "engine blocks: Docker Engine is not responding",
    "systemctl enable --now docker",
  ],
  [
    { engineAnswers: false, engineSocket: "/run/docker.sok" },
    "engine blocks: Docker Engine is not responding at /run/docker.sok",
    "correct engine-addr",
  ],
  [{ hasRsync: false }, "volumes limits: rsync is not installed", "apt-get install --yes rsync"],
  [
    installed({ program: "/usr/local/bin/swarmd", hidden: "/usr/bin/swarmd" }),
    "swarmd limits: /usr/local/bin/swarmd hides the Debian package 0.3.0",
    "run 'swarmctl up HOST --upgrade --package FILE.deb'",
  ],
  [
    installed({ program: "/opt/bin/swarmd", hidden: "/usr/local/bin/swarmd" }),
    "swarmd limits: /opt/bin/swarmd hides /usr/local/bin/swarmd",
    "uninstall either",
  ],
  [
    installed({ "package-modified": "yes" }),
    "swarmd limits: the installed files are not those of the Debian package 0.3.0",
    "run 'swarmctl up",
  ],
  [
    installed({ stale: "yes" }),
    "swarmd limits: the running swarmd is not the installed one",
    "systemctl daemon-reload",
  ],
  [{ engineVersion: "19.03.15" }, "engine blocks: Docker Engine is too old: 19.03.15", "apt"],
  [{ engineVersion: "1.13.1" }, "engine blocks: Docker Engine is too old: 1.13.1", "apt"],
  [
    { swarmdVersion: undefined, swarmdState: "missing" },
    "swarmd blocks: swarmd is not installed",
    "install the same swarmkit package",
  ],
  [
    { swarmdState: "inactive" },
    "swarmd blocks: swarmd is not running",
    "systemctl enable --now swarmd",
  ],
  [
    {
      swarmdState: "failed",
      swarmdFailure: { text: "the keys are locked [node-locked]", timeMs: 0 },
    },
    "swarmd blocks: swarmd is not running",
    "systemctl restart swarmd",
  ],
  [
    { swarmdStartsAtBoot: false },
    "swarmd limits: swarmd will not start at boot",
    "systemctl enable",
  ],
  [{ freeBytes: 0 }, "disk blocks: the disk that holds /var/lib/swarmd is full: 0 MiB free", "du"],
  [
    { freeBytes: 2 ** 30 },
    "disk limits: the disk that holds /var/lib/swarmd is nearly full: 1024",
    "du",
  ],
  [certificate(1, 91), "clock blocks: this host's clock is behind", "timedatectl set-ntp true"],
  [
    certificate(-90, -1),
    "certificate blocks: the node's certificate expired on 2026-02-28",
    "syst",
  ],
  [
    certificate(-89, 1),
    "certificate limits: the node's certificate expires on 2026-03-02",
    "systemctl",
  ],
  [
    { takenPorts: [{ port: 4242, protocol: "tcp", program: "nginx" }] },
    "ports blocks: port 4242/tcp is in use by nginx",
    "ss -Hlnpt sport = :4242",
  ],
  [
    { takenPorts: [{ port: 4789, protocol: "udp" }], hasIdentity: false, swarmdState: "inactive" },
    "ports limits: port 4789/udp is in use by the kernel or another",
    "ss -Hlnpu sport = :4789",
  ],
  [
    { missingPrograms: ["ip", "bridge", "nft"] },
    "kernel limits: required programs are missing: ip, bridge, nft",
    "apt-get install --yes iproute2 nftables",
  ],
  [
    { missingPrograms: ["ip", "nsenter"], installer: "dnf", userId: 1000 },
    "kernel limits: required programs are missing: ip, nsenter",
    "sudo dnf install --assumeyes iproute util-linux",
  ],
  [
    { missingPrograms: ["nft"], installer: undefined },
    "kernel limits: required programs are missing: nft",
    "install nftables",
  ],
  [
    { blockedModules: ["br_netfilter"] },
    "kernel limits: kernel modules are blocked from loading: br_netfilter",
    "remove their",
  ],
  [{ missingModules: ["vxlan"] }, "kernel limits: kernel modules are missing: vxlan", "boot this"],
  [
    { missingModules: ["vxlan"], systemName: "Ubuntu 24.04.1 LTS" },
    "kernel limits: kernel modules are missing: vxlan",
    "apt-get install --yes linux-modules-extra-$(uname -r)",
  ],
];

test.each(cases)("%j", (facts, wrong, remedy) => {
  const findings = checkHost({ ...well, ...facts });
  const texts = findings.map(({ subject, weight, what }) => `${subject} ${weight}: ${what}`);
  expect(texts).toContainEqual(expect.stringContaining(wrong));
  const found = findings[texts.findIndex((text) => text.includes(wrong))];
  expect(found?.remedy.startsWith(remedy)).toBe(true);
});

test("multiple findings are listed in the order in which to fix them", () => {
  const facts = Object.assign({}, well, ...cases.map(([parts]) => parts)) as HostFacts;
  const order = checkHost(facts).map(({ subject }) => subjects.indexOf(subject));
  expect(order.length).toBeGreaterThan(5);
  expect(order).toEqual(order.toSorted((left, right) => left - right));
});

test("swarmd's own ports are not reported as in use", () => {
  const ports = [4242, 4789].map((port) => ({ port, protocol: "tcp" as const }));
  expect(checkHost({ ...well, takenPorts: ports })).toEqual([]);
  const owned = ports.map((port) => ({ ...port, program: "swarmd" }));
  expect(checkHost({ ...well, hasIdentity: false, takenPorts: owned })).toEqual([]);
});

test("an engine that does not respond is reported with the socket that was checked", () => {
  expect(checkHost({ ...well, engineAnswers: false })[0]?.why).toMatch(/engine-addr.*docker\.sock/);
});

test("a node whose tasks are processes needs no engine", () => {
  expect(checkHost({ ...well, engineAnswers: false, needsNoEngine: true })).toEqual([]);
});

test("the VXLAN port of swarmd's orphaned networks is not a conflict, even without state", () => {
  const takenPorts = [{ port: 4789, protocol: "udp" as const }];
  const wiped = { ...well, hasIdentity: false, swarmdState: "inactive", takenPorts };
  const isTaken = (facts: HostFacts) => checkHost(facts).some(({ subject }) => subject === "ports");
  expect([isTaken(wiped), isTaken({ ...wiped, hasOwnNetworks: true })]).toEqual([true, false]);
});
