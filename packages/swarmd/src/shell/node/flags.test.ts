import { describe, expect, test } from "vitest";
import type { SwarmdError } from "../base/errors.ts";
import type { SwarmdFlags } from "../base/swarmd-flags.ts";
import { parseFlags } from "./flags.ts";

function run(...argv: readonly string[]): SwarmdFlags {
  const command = parseFlags(argv);
  if (command.kind !== "run") throw new Error("the flags only print");
  return command.flags;
}

function refusalOf(...argv: readonly string[]): string {
  try {
    parseFlags(argv);
  } catch (error) {
    const { code, message } = error as SwarmdError;
    return `${code}: ${message}`;
  }
  throw new Error(`accepted: ${argv.join(" ")}`);
}

describe("defaults", () => {
  test("the defaults match SwarmKit's", () => {
    expect(run()).toEqual({
      addressPools: { defaultAddressPool: [], subnetSize: 0 },
      allowed: [],
      signatureKeys: [],
      logLevel: "info",
      stateDir: "/var/lib/swarmd",
      join: undefined,
      engineAddress: "unix:///var/run/docker.sock",
      executor: "auto",
      hostname: undefined,
      listenRemoteApi: { host: "0.0.0.0", port: 4242 },
      advertiseRemoteApi: undefined,
      listenControlApi: "/var/run/swarmd.sock",
      listenDockerApi: [],
      dockerApiAuthorization: [],
      listenMetrics: undefined,
      listenDebug: undefined,
      heartbeatTicks: 1,
      electionTicks: 10,
      genericResources: [],
      mustBeManager: false,
      csiDir: "/var/run/swarmd/csi",
      providerDir: "/etc/swarmkit/providers",
      autolock: false,
      autoAcceptsWorkers: false,
      externalCas: [],
      unlockKey: undefined,
      forceNewCluster: false,
      restore: undefined,
    });
  });

  test("without a host, metrics listen on all interfaces, and profiles on loopback", () => {
    const flags = run("--listen-metrics", ":9323", "--listen-debug", ":6060");
    expect(flags.listenMetrics).toEqual({ host: "", port: 9323 });
    expect(flags.listenDebug).toEqual({ host: "127.0.0.1", port: 6060 });
    expect(run("--listen-debug", "10.0.0.1:1").listenDebug?.host).toBe("10.0.0.1");
  });

  test("an explicitly named engine is required", () => {
    expect(run("--engine-addr", "unix:///x.sock").executor).toBe("docker");
    expect(run("--engine-addr", "unix:///x.sock", "--executor", "fake").executor).toBe("fake");
  });

  test("quorum recovery and restore each have their own flag", () => {
    expect(run("--force-new-cluster")).toMatchObject({ forceNewCluster: true });
    expect(run("--restore", "/backup")).toMatchObject({ restore: "/backup" });
  });

  test("an unlock key is parsed, and autolock is a boolean flag", () => {
    const unlockKey = Uint8Array.from({ length: 32 }, (_, index) => index * 8);
    const text = "SWMKEY-1-AAgQGCAoMDhASFBYYGhweICIkJigqLC4wMjQ2ODo8Pg";
    expect(run("--autolock", "--unlock-key", text)).toMatchObject({ autolock: true, unlockKey });
  });

  test("IPv6 addresses are written in brackets", () => {
    const flags = run("--listen-remote-api", "[::1]:4242");
    expect(flags.listenRemoteApi).toEqual({ host: "::1", port: 4242 });
  });

  test("the version is printed as SwarmKit prints it: program, package, version", () => {
    expect(parseFlags(["--version"])).toEqual({ kind: "print", text: "swarmd swarmkit 0.6.0\n" });
  });
});

describe("joining", () => {
  test("without a token an address is enough", () => {
    const join = { addresses: ["10.0.0.1:4242"], token: "", rootDigest: undefined };
    expect(run("--join-addr", "10.0.0.1:4242").join).toEqual(join);
    const hash = `sha256:${"0".repeat(64)}`;
    const known = run("--join-addr", "10.0.0.1:4242", "--ca-hash", hash).join;
    expect(known).toEqual({ ...join, rootDigest: "0".repeat(50) });
    const several = run("--join-addr", "10.0.0.1:4242, 10.0.0.2:4242").join;
    expect(several?.addresses).toEqual(["10.0.0.1:4242", "10.0.0.2:4242"]);
  });

  test.each([
    [
      ["--join-token", "x"],
      "flag-invalid: --join-token requires --join-addr with a manager's host:port",
    ],
    [["--ca-hash", "x"], "flag-invalid: --ca-hash requires --join-addr with a manager's host:port"],
    [
      ["--join-addr", "host:1", "--ca-hash", "x"],
      'flag-invalid: --ca-hash "x" is not a valid certificate hash; use the sha256:... value that `swarmctl cluster inspect default` shows on a manager',
    ],
    [
      ["--join-addr", "host:1", "--join-token", "x", "--ca-hash", "x"],
      "flag-invalid: --ca-hash cannot be used with --join-token, which already contains the hash; remove --ca-hash",
    ],
    [
      ["--auto-accept", "manager"],
      "flag-invalid: option '--auto-accept <role>' argument 'manager' is invalid. Allowed choices are worker; see swarmd --help",
    ],
  ])("%j is refused", (argv, refusal) => {
    expect(refusalOf(...argv)).toBe(refusal);
  });
});

describe("invalid flags", () => {
  const cases: readonly (readonly [readonly string[], string])[] = [
    [["--no-such-flag"], "flag-invalid: unknown option '--no-such-flag'; see swarmd --help"],
    [
      ["extra"],
      "flag-invalid: too many arguments. Expected 0 arguments but got 1: extra; see swarmd --help",
    ],
    [
      ["--listen-remote-api", "4242"],
      'flag-invalid: --listen-remote-api "4242" is invalid; use host:port, such as 0.0.0.0:4242',
    ],
    [
      ["--join-addr", "010.0.0.1:4242"],
      'flag-invalid: --join-addr "010.0.0.1:4242" is not a valid address: an octet has a leading zero, which some programs read as octal',
    ],
    [
      ["--listen-remote-api", "0.0.0.0:70000"],
      'flag-invalid: --listen-remote-api "0.0.0.0:70000" is invalid; use host:port, such as 0.0.0.0:4242',
    ],
    [
      ["--advertise-remote-api", "0.0.0.0:4242"],
      'flag-invalid: --advertise-remote-api "0.0.0.0:4242" is not reachable by other nodes; use a specific host and a nonzero port',
    ],
    [
      ["--engine-addr", "tcp://10.0.0.1:2375"],
      'flag-invalid: --engine-addr "tcp://10.0.0.1:2375" is not a local socket; use unix:///PATH',
    ],
    [
      ["--election-tick", "1"],
      "flag-invalid: --election-tick 1 must be greater than --heartbeat-tick: a follower must wait for several heartbeats before it starts an election",
    ],
    [
      ["--heartbeat-tick", "zero"],
      'flag-invalid: --heartbeat-tick "zero" must be an integer from 1 to 10000',
    ],
    [
      ["--generic-node-resources", "gpu"],
      'flag-invalid: --generic-node-resources: "gpu" is not in the form kind=value',
    ],
    [
      ["--restore", "/backup", "--join-addr", "host:1"],
      "flag-invalid: --restore initializes a swarm from a backup and cannot be used with --join-addr; remove one of them",
    ],
    [
      ["--restore", "/backup", "--force-new-cluster"],
      "flag-invalid: --restore initializes a swarm from a backup and cannot be used with --force-new-cluster; remove one of them",
    ],
    [
      ["--unlock-key", "SWMKEY-1-x"],
      "flag-invalid: --unlock-key is not a valid unlock key: provide the complete SWMKEY-1-... value and nothing else",
    ],
    ...(
      [
        ["cfssl", "invalid field 'cfssl' must be a key=value pair"],
        ["url=https://a", "the external-ca option needs a protocol= parameter"],
        ["protocol=cfssl", "the external-ca option needs a url= parameter"],
        [
          "protocol=x,url=https://a",
          "unrecognized external CA protocol x: only cfssl is supported",
        ],
        ["protocol=cfssl,url=http://a", "--external-ca: http://a is not an https URL"],
      ] as const
    ).map(([text, refusal]) => [["--external-ca", text], `flag-invalid: ${refusal}`] as const),
    [
      ["--listen-control-api", "/".repeat(108)],
      "flag-invalid: --listen-control-api must be a path of 1 to 107 bytes",
    ],
  ];

  test.each(cases)("%j", (argv, refusal) => {
    expect(refusalOf(...argv)).toBe(refusal);
  });
});

test.each([
  [
    ["--default-addr-pool", "10.200.0.0/25"],
    "flag-invalid: the address pool 10.200.0.0/25 has no room for a /24 subnet; use a larger --default-addr-pool, or a higher --default-addr-pool-mask-length",
  ],
  [
    ["--state-dri", "/x"],
    "flag-invalid: unknown option '--state-dri' (Did you mean --state-dir?); see swarmd --help",
  ],
  [
    ["--state-dir"],
    "flag-invalid: option '-d, --state-dir <path>' argument missing; see swarmd --help",
  ],
  [
    ["--executor", "podman"],
    "flag-invalid: option '--executor <kind>' argument 'podman' is invalid. Allowed choices are auto, docker, process, fake; see swarmd --help",
  ],
])("the usage error for %j says what is wrong", (argv, refusal) => {
  expect(refusalOf(...argv)).toBe(refusal);
});

test("the error for an unknown permission states its cause before the remedy", () => {
  expect(() => parseFlags(["--allow", "typo"])).toThrow("--allow typo is invalid; choose from ");
});
