// Generates container specs for fuzzing, with random fields set to valid, invalid or extreme values. The same seed
// produces the same specs.
import * as fc from "fast-check";
import type { ContainerSpec, DeepPartial } from "../../../packages/proto/gen/types.ts";

/** Runs until it receives any of the usual stop signals or is killed. */
const lasting = "trap 'exit 0' TERM INT HUP QUIT USR1 USR2; while :; do sleep 1000 & wait; done";

const number = fc.constantFrom(0, 1, 2, 50, 1000, -1, -2, 2 ** 31, 2 ** 32 + 1, 9e15);
const text = fc.constantFrom(
  "a",
  "",
  " ",
  "ä/ö",
  "x".repeat(300),
  "a=b",
  "a\u0000b",
  "{{.}}",
  "--",
);
const texts = fc.array(text, { maxLength: 3 });
const duration = fc.record({
  seconds: fc.constantFrom(0, 1, -1, 3e9),
  nanos: fc.constantFrom(1e8, 0),
});
const path = fc.constantFrom("/data", "/data", "relative", "", "/", "/a:b", "/proc", "/etc/hosts");

const mount = fc.record(
  {
    type: fc.constantFrom("BIND", "VOLUME", "TMPFS", "NPIPE", "CLUSTER"),
    source: fc.constantFrom("", "/etc", "/no/such/path", "fuzzed", "no good name", "../up"),
    target: path,
    readonly: fc.boolean(),
    consistency: fc.constantFrom("DEFAULT", "CACHED"),
    bindOptions: fc.record({ propagation: fc.constantFrom("RPRIVATE", "RSHARED", "SLAVE") }),
    volumeOptions: fc.record({
      nocopy: fc.boolean(),
      labels: fc.dictionary(text, text, { maxKeys: 2 }),
      driverConfig: fc.record({ name: fc.constantFrom("", "local", "no-such-driver") }),
    }),
    tmpfsOptions: fc.record({
      sizeBytes: number,
      mode: fc.constantFrom(0, 0o700, 2 ** 32 - 1),
      options: fc.constantFrom("", "exec", "no-such-option", "size=1,,"),
    }),
  },
  { requiredKeys: ["type", "target"] },
);

const healthcheck = fc.record(
  {
    test: fc.constantFrom(
      ["CMD", "true"],
      ["CMD-SHELL", "exit 1"],
      ["NONE"],
      ["NO", "SUCH"],
      ["CMD"],
    ),
    interval: fc.constantFrom({ seconds: 0, nanos: 1e8 }, { seconds: 0, nanos: 1 }),
    // A hanging check keeps the container in the starting state for as long as the spec allows.
    timeout: fc.constantFrom({ seconds: 0, nanos: 1e8 }, { seconds: -1, nanos: 0 }),
    retries: fc.constantFrom(1, 0, -1),
  },
  { requiredKeys: ["test", "interval"] },
);

const privileges = fc.record(
  {
    noNewPrivileges: fc.boolean(),
    seccomp: fc.record({
      mode: fc.constantFrom("DEFAULT", "UNCONFINED", "CUSTOM"),
      profile: fc.constantFrom("", "{}", "no JSON").map((profile) => Buffer.from(profile)),
    }),
    selinuxContext: fc.record({ disable: fc.boolean(), level: text }),
    credentialSpec: fc.record({ file: text }),
  },
  { requiredKeys: [] },
);

const fields = {
  image: fc.constantFrom("UPPER", "a b", "127.0.0.1:1/away", "swarmkit-test@sha256:12", "-"),
  labels: fc.dictionary(text, text, { maxKeys: 3 }),
  command: texts,
  args: texts,
  env: fc.array(fc.constantFrom("A=1", "A", "=", "", "A=\n", "ä=ö", "A=\u0000"), { maxLength: 3 }),
  dir: path,
  user: fc.constantFrom("1000", "guest", "nobody-here", "-1", "0:0:0", "root:guest"),
  mounts: fc.array(mount, { minLength: 1, maxLength: 3 }),
  stopGracePeriod: duration,
  pullOptions: fc.record({ registryAuth: text }),
  groups: fc.constantFrom(["1001"], ["no-such-group"], [""]),
  tty: fc.boolean(),
  hostname: text,
  dnsConfig: fc.record({ nameservers: texts, search: texts, options: texts }),
  healthcheck,
  hosts: fc.constantFrom(["192.0.2.1 db"], ["no-address db"], ["", " ", "192.0.2.1"]),
  openStdin: fc.boolean(),
  readOnly: fc.boolean(),
  stopSignal: fc.constantFrom("SIGINT", "2", "TERM", "NONE", "-1", "SIGRTMIN+3"),
  privileges,
  init: fc.record({ value: fc.boolean() }),
  isolation: fc.constantFrom("ISOLATION_DEFAULT", "ISOLATION_PROCESS"),
  pidsLimit: number,
  sysctls: fc.constantFrom({ "net.ipv4.ip_forward": "0" }, { "kernel.panic": "1" }, { "": "" }),
  capabilityAdd: fc.constantFrom(["CAP_NET_ADMIN"], ["ALL"], ["NO_SUCH"], [""]),
  capabilityDrop: fc.constantFrom(["ALL"], ["CAP_KILL"], ["NO_SUCH"]),
  ulimits: fc.constantFrom(
    [{ name: "nofile", soft: 100, hard: 200 }],
    [{ name: "nofile", soft: 3, hard: 2 }],
    [{ name: "no-such", soft: -1, hard: -1 }],
  ),
  oomScoreAdj: fc.constantFrom(500, 1001, -1001),
};

/** Randomizes at most three fields, so that over a tenth of the containers run and errors do not mask each other. */
const container = fc
  .subarray(Object.keys(fields) as (keyof typeof fields)[], { minLength: 1, maxLength: 3 })
  .chain((names) => fc.record(Object.fromEntries(names.map((name) => [name, fields[name]]))))
  .map((odd) => ({
    image: "swarmkit-test:latest",
    command: ["sh", "-c", lasting],
    stopGracePeriod: { seconds: 1, nanos: 0 },
    ...odd,
  }));

/** Returns `count` specs determined by the seed. */
export async function randomContainers(
  seed: number,
  count: number,
): Promise<readonly DeepPartial<ContainerSpec>[]> {
  return (await fc.sample(container, { seed, numRuns: count })) as DeepPartial<ContainerSpec>[];
}
