import { factMark } from "../hosts/facts/facts-script.ts";
import type { ManagerProbe, ThisHost } from "../operations/command/world.ts";
import { testNowMs } from "./builders.ts";

/** The facts script's output, by key, for a Debian host that is running Docker Engine and swarmd. */
const wellHost: Readonly<Record<string, string | readonly string[]>> = {
  hostname: "manager-1",
  machine: "x86_64",
  "os-release": ['PRETTY_NAME="Debian GNU/Linux 12 (bookworm)"', "ID=debian"],
  user: "0",
  systemd: "systemd 252 (252.39-1~deb12u1)",
  dpkg: "yes",
  installer: "apt-get",
  engine: "asked",
  "engine-answer": "20.10.24+dfsg1",
  swarmd: "swarmd swarmkit 0.1.0",
  unit: ["LoadState=loaded", "ActiveState=active", "UnitFileState=enabled"],
  "state-dir": "/var/lib/swarmd",
  identity: "yes",
  disk: "/dev/vda 264212084 31672896 74718016 30% /",
  "missing-programs": "",
  "missing-modules": "",
  "ports-seen": "yes",
  clock: String(testNowMs / 1000),
};

export interface FakeHostOptions {
  /** Overrides the default facts. An undefined value omits the fact. */
  readonly facts?: Readonly<Record<string, string | readonly string[] | undefined>>;
  /** Probe results by address. Unlisted managers are reachable and have no clock skew. */
  readonly managers?: Readonly<Record<string, ManagerProbe>>;
}

export function printFacts(facts: FakeHostOptions["facts"] = {}): string {
  return Object.entries({ ...wellHost, ...facts })
    .flatMap(([key, texts]) =>
      [texts ?? []].flat().map((text: string) => `${factMark}${key} ${text}\n`),
    )
    .join("");
}

export function fakeHost({ facts, managers = {} }: FakeHostOptions = {}): ThisHost {
  return {
    identify: () => ({ hostname: "workstation", addresses: [] }),
    readLink: async () => undefined,
    runScript: async () => printFacts(facts),
    probeManager: async (address) => managers[address] ?? { isReached: true, clockMs: testNowMs },
  };
}
