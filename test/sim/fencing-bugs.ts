// Deliberate bugs in the leases of fenced tasks.
import { Leases } from "../../packages/swarmd/src/core/agent/leases.ts";
import {
  LeaseKeeper,
  type LeaseStore,
} from "../../packages/swarmd/src/core/dispatcher/lease-keeper.ts";
import { succeed } from "../../packages/swarmd/src/core/lib/outcome.ts";
import { SimManager } from "./machine/manager.ts";
import { noFaults, type PlantedBug, replace } from "./planted-bug.ts";
import type { FencingFault, RunConfig } from "./run-config.ts";

function only(fault: FencingFault): Partial<RunConfig> {
  return {
    ...noFaults,
    faultsMs: 0,
    managersCount: 3,
    hasServices: false,
    hasNodeGroups: false,
    fencing: [fault],
  };
}

class UnconfirmedManager extends SimManager {
  protected override createLeases(store: LeaseStore): LeaseKeeper {
    return super.createLeases({ ...store, readFresh: (done) => done(succeed(store.view())) });
  }
}

/** Takes the inherited leases for an hour old. */
class ImpatientManager extends SimManager {
  protected override createLeases(store: LeaseStore): LeaseKeeper {
    let ageMs = 0;
    const keeper = new LeaseKeeper(store, () => this.now() - ageMs);
    keeper.start = (): void => {
      ageMs = 3_600_000;
      LeaseKeeper.prototype.start.call(keeper);
      ageMs = 0;
    };
    return keeper;
  }
}

function countFromResponse(): () => void {
  const { step } = Leases.prototype;
  const value: typeof step = function count(this: Leases, input, now) {
    return step.call(this, input.type === "answered" ? { ...input, sentAt: now } : input, now);
  };
  return replace(Leases.prototype, "step", { value });
}

export const fencingBugs: readonly PlantedBug[] = [
  {
    title: "a leader renews leases without a quorum",
    breaks: ["fencing"],
    seedsMax: 10,
    config: only("deposed leader"),
    makeManager: (options) => new UnconfirmedManager(options),
  },
  {
    title: "a new leader does not wait for the leases of its predecessor",
    breaks: ["fencing"],
    seedsMax: 10,
    config: only("new leader"),
    makeManager: (options) => new ImpatientManager(options),
  },
  {
    title: "a node counts its lease from the response",
    breaks: ["fencing"],
    seedsMax: 10,
    config: only("late response"),
    spoil: countFromResponse,
  },
  {
    title: "a lease never expires on the leader",
    breaks: ["failover"],
    seedsMax: 5,
    config: only("cut"),
    spoil: () => replace(LeaseKeeper.prototype, "nextDeadline", { value: () => undefined }),
  },
];
