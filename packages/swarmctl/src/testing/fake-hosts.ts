// In-memory hosts that respond to the scripts of `up` like real ones.

import { factMark } from "../hosts/facts/facts-script.ts";
import type { DesiredHost } from "../hosts/up/desired-host.ts";
import { readSurvey, type SurveyedHost } from "../hosts/up/survey.ts";
import type { HostAccess, HostPackage, ReleaseFiles } from "../operations/command/host-access.ts";
import { testNowMs } from "./builders.ts";

/** The files of a build, each with the build's name as its fingerprint. */
export function filesOf(build: string): ReleaseFiles {
  const paths = ["bin/swarmd", "lib/swarmkit/node", "lib/swarmkit/swarmd.cjs"];
  return new Map(paths.map((path) => [path, build]));
}

export function aPackage(more: Partial<HostPackage> = {}): HostPackage {
  return {
    format: "tar.gz",
    architecture: "amd64",
    version: "0.3.0",
    files: filesOf("0.3.0"),
    load: async () => new Uint8Array(),
    ...more,
  };
}

/** Every host is unreachable. */
export const noHosts: HostAccess = {
  run: async ({ host }) => ({
    exitCode: 255,
    output: "",
    errors: `ssh: Could not resolve hostname ${host}: Name or service not known`,
  }),
  findLocal: async () => ({
    name: "m1",
    isSetUp: false,
    findAddress: async () => undefined,
    authenticate: () => undefined,
  }),
  tryManager: async () => undefined,
  readPackage: async () => aPackage(),
  openRelease: async ({ url = "" }) => ({ url, version: "0.3.0", packages: [] }),
  findOwnPackages: async () => [],
};

/** The facts script's output, by key, for a fresh Debian installation. */
const freshFacts: Readonly<Record<string, string>> = {
  machine: "x86_64",
  user: "0",
  systemd: "systemd 252 (252.39-1)",
  "os-release": 'PRETTY_NAME="Debian GNU/Linux 12 (bookworm)"',
  engine: "asked",
  "engine-answer": "26.1.0",
  identity: "no",
  "ports-seen": "yes",
  "missing-programs": "",
  "missing-modules": "",
  clock: String(Math.floor(testNowMs / 1000)),
};

/** Returns the output of the survey script, omitting undefined facts. */
export function tellFacts(facts: Readonly<Record<string, string | undefined>>): string {
  return Object.entries({ ...freshFacts, ...facts })
    .flatMap(([key, text]) => (text ?? "").split("\n").map((line) => [key, line] as const))
    .filter(([key]) => !(key in facts && facts[key] === undefined))
    .map(([key, line]) => `${factMark}${key} ${line}\n`)
    .join("");
}

export function wantHost(name: string, more: Partial<DesiredHost> = {}): DesiredHost {
  return { name, target: { host: name }, labels: new Map(), settings: new Map(), ...more };
}

/** Returns a host at 10.0.0.NUMBER whose hostname matches its SSH name. */
export function surveyHost(
  number: number,
  more: Partial<DesiredHost> = {},
  facts: Readonly<Record<string, string | undefined>> = {},
): SurveyedHost {
  const name = `host-${number}`;
  const connection = `10.0.0.99 4000 10.0.0.${number} 22`;
  const output = tellFacts({ hostname: name, "up-connection": connection, ...facts });
  return readSurvey(wantHost(name, more), output, testNowMs);
}
