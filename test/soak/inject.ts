// Injects a fault into a host, and excuses the requests that bounds.ts lets it fail.
import { setTimeout } from "node:timers/promises";
import type { Lift } from "../../scripts/lib/hosts/faults/fault.ts";
import { cutDataPath, disconnect } from "../../scripts/lib/hosts/faults/network-faults.ts";
import { stopEngine, suspend } from "../../scripts/lib/hosts/faults/process-faults.ts";
import { type FaultKind, findLastDeadline, listOutages, type Victim } from "./bounds.ts";
import type { Host } from "./host.ts";
import type { World } from "./operation.ts";
import { roundMs } from "./traffic.ts";

/** Long enough for the managers to mark a node as down, and for a lease to expire. */
export const lastingMsMin = 35_000;

/** Runs while the fault lasts. `outlast` waits until the client has tried every route after the fault's last deadline. */
export type Hold = (outlast: () => Promise<void>) => Promise<unknown>;

export type HostFault = Exclude<
  FaultKind,
  "task-killed" | "new-address" | "rejoin" | "disk-unwritable"
>;

const injectors: Readonly<Record<HostFault, (host: Host) => Promise<Lift>>> = {
  "swarmd-down": (host) => host.killSwarmd(),
  "no-quorum": (host) => host.killSwarmd(),
  "power-off": (host) => host.powerOff(),
  partition: ({ engine }) => disconnect(engine),
  "data-path": ({ engine }) => cutDataPath(engine),
  "engine-stopped": ({ engine }) => stopEngine(engine),
  "engine-hung": ({ engine }) => suspend(engine, "dockerd"),
  "disk-hung": (host) => host.disk.freeze(),
};

export interface Target extends Victim {
  readonly host: Host;
}

/** Call it before the fault, while the managers answer. */
export async function aimAt({ lab, floating }: World, host: Host): Promise<Target> {
  return {
    host,
    address: host.engine.address,
    services: await lab.listServicesOn(host),
    isLeader: (await lab.findLeader()) === host,
    // The worker is in another subnet.
    isCandidate: host.isManager,
    get isHolder() {
      return floating.holders.includes(host.name);
    },
  };
}

export function inject(world: World, kind: HostFault, target: Target, hold: Hold): Promise<void> {
  return during(world, [kind], target, { start: () => injectors[kind](target.host), hold });
}

interface Steps {
  /** Resolves once the fault is in effect, with the function that repairs it, if it needs one. */
  readonly start: () => Promise<Lift | undefined>;
  readonly hold?: Hold;
}

/** A fault has several kinds if one causes the others. */
export async function during(
  { traffic, floating }: World,
  kinds: readonly FaultKind[],
  target: Victim,
  { start, hold }: Steps,
): Promise<void> {
  const [victim, startMs] = [{ ...target }, Date.now()];
  if (victim.isCandidate) floating.allowMoves();
  const lift = await start();
  const injectedMs = Date.now();
  const faults = kinds.map((kind) => ({ kind, victim, startMs, injectedMs, repairedMs: Infinity }));
  const endMs = Math.max(
    injectedMs + lastingMsMin,
    ...faults.map((it) => findLastDeadline(it) + roundMs),
  );
  try {
    await hold?.(() => setTimeout(Math.max(0, endMs - Date.now())));
  } finally {
    await lift?.();
    traffic.allow(...faults.flatMap((it) => listOutages({ ...it, repairedMs: Date.now() })));
  }
}
