// The faults of the floating IP's holder. docs/benchmarks-faults.md describes each row.
import { setTimeout as pause } from "node:timers/promises";
import type { Lift } from "../../../lib/hosts/faults/fault.ts";
import {
  cutBetween,
  cutOneWay,
  dropLargePackets,
  fillConntrack,
  losePackets,
} from "../../../lib/hosts/faults/network-faults.ts";
import { suspend } from "../../../lib/hosts/faults/process-faults.ts";
import type { GoEngine } from "../../../lib/hosts/go-engine.ts";
import { overloadMachine } from "../false-alarms.ts";

/** The client's machine, which is the fourth of the lab. */
export const routerAddress = "192.0.2.4";

export interface AddressRow {
  readonly name: string;
  readonly holdSeconds: number;
  /** Whether the hosts have a default router that answers their probes. */
  readonly hasRouter?: boolean;
  afflict(holder: GoEngine, others: readonly [GoEngine, GoEngine]): Promise<Lift>;
}

export const addressRows: readonly AddressRow[] = [
  { name: "ip-deaf", holdSeconds: 25, afflict: (holder) => cutOneWay(holder, "deaf") },
  {
    name: "ip-deaf-link",
    holdSeconds: 25,
    afflict: (holder) => cutOneWay(holder, "deaf", { cutsArp: true }),
  },
  { name: "ip-mute", holdSeconds: 25, afflict: (holder) => cutOneWay(holder, "mute") },
  { name: "ip-cut", holdSeconds: 25, afflict: (holder, [other]) => cutBetween(holder, other) },
  {
    name: "ip-cut-frozen",
    holdSeconds: 15,
    afflict: async (holder, [other, third]) => {
      const join = await cutBetween(holder, other);
      await pause(5000);
      const resume = await suspend(third, "agent");
      return () => resume().then(join);
    },
  },
  {
    name: "ip-deaf-standby",
    holdSeconds: 15,
    afflict: (_, [, standby]) => cutOneWay(standby, "deaf", { cutsArp: true }),
  },
  {
    name: "ip-router",
    holdSeconds: 15,
    hasRouter: true,
    afflict: (holder) => cutBetween(holder, { address: routerAddress }),
  },
  { name: "ip-loss", holdSeconds: 40, afflict: (holder) => losePackets(holder, 20) },
  { name: "ip-conntrack", holdSeconds: 20, afflict: fillConntrack },
  { name: "ip-mtu", holdSeconds: 50, afflict: dropLargePackets },
  {
    name: "ip-false-alarms",
    holdSeconds: 3600,
    hasRouter: true,
    afflict: async (holder, others) => {
      const losses = [holder, ...others].map((it) => losePackets(it, 2, { isInbound: true }));
      const lifts = [...(await Promise.all(losses)), overloadMachine()];
      return async () => void (await Promise.all(lifts.map((lift) => lift())));
    },
  },
];
