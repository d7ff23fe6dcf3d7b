// The child process of `FakeHost`. Import only its types.
import type { Clock } from "../../../base/clock.ts";
import { silentLogger as log } from "../../../base/log.ts";
import { HostEncryption } from "../encryption/host-encryption.ts";
import { KernelNetworks, type WantedNetworks } from "../kernel-networks.ts";
import { changeSettings } from "../kernel-settings.ts";
import { PublishedPorts } from "../mesh/published-ports.ts";
import { ProblemReports } from "../problem-reports.ts";
import { pollIntervalMs } from "../watch-rules.ts";
import * as fake from "./fake-settings.ts";

export interface Round {
  /** Whether the desired state was reported as applied, which lets draining tasks stop. */
  readonly isDone: boolean;
  /** The names of the networks that tasks can join. */
  readonly ready: readonly string[];
  readonly failures: Readonly<Record<string, string>>;
  readonly problems: readonly string[];
}

const isFaked =
  process.env["PATH"] === `${process.env["HOME"]}/bin` && changeSettings === fake.changeSettings;
if (!isFaked || process.send === undefined) {
  throw new Error("this program must be started by FakeHost, or it would run the real tools");
}

const ignore = (): void => undefined;
const succeed = async (): Promise<void> => undefined;
const retries = new Set<() => void>();
let periodicCount = 0;
const started = Promise.withResolvers<void>();

/** The rule poll and the drift check run only once, because their repairs would hide a missing retry. */
const clock: Clock = {
  now: () => 0,
  setTimer: (atMs, fire) => {
    if (atMs < pollIntervalMs) retries.add(fire);
    else periodicCount += 1;
    if (periodicCount === 2) started.resolve();
    return () => retries.delete(fire);
  },
};

let wanted: WantedNetworks = {
  plans: [],
  mesh: undefined,
  encryption: undefined,
  ipsec: undefined,
  drainingTaskIds: [],
};
let isDone = false;
const problems = new ProblemReports(ignore);
const encryption = new HostEncryption({ clock, log, changed: ignore });
const kernel = new KernelNetworks({
  clock,
  log,
  encryption,
  problems,
  names: { check: succeed, keepOnly: succeed, serve: succeed },
  ports: new PublishedPorts({ clock, log, problems, changed: ignore, descriptorsMax: () => 1024 }),
  isNeeded: () => false,
  wanted: () => wanted,
  checked: ignore,
  meshDone: ignore,
  done: () => {
    isDone = true;
  },
});

async function start(): Promise<void> {
  const key = { key: new Uint8Array(16), lamportTime: "1" };
  encryption.setKeys([{ ...key, subsystem: "networking:ipsec", algorithm: "AES_128_GCM" }]);
  await encryption.open();
  kernel.changed();
  await started.promise;
  await kernel.catchUp();
}

async function reconcile(next: WantedNetworks | undefined): Promise<Round> {
  // A peer would be sent challenges, through a real socket.
  if (next) wanted = { ...next, plans: next.plans.map((plan) => ({ ...plan, peers: [] })) };
  isDone = false;
  if (next === undefined && retries.size === 0) throw new Error("no retry is scheduled");
  const round = next === undefined ? kernel.nextRound() : kernel.catchUp();
  for (const fire of retries) fire();
  await round;
  return {
    isDone,
    ready: wanted.plans.filter(({ id }) => kernel.find(id)).map(({ name }) => name),
    failures: Object.fromEntries(kernel.failures),
    problems: [...problems.all.values()].map(({ why }) => why),
  };
}

const starting = start();
process.on("message", async (message: { readonly wanted?: WantedNetworks }) => {
  await starting;
  process.send?.(await reconcile(message.wanted));
});
