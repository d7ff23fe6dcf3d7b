// Deliberate bugs in placement rules and rebalancing.
import { rebalanceRecords } from "../../packages/spec/src/placement/index.ts";
import { findRecord } from "../../packages/swarmd/src/core/records/records.ts";
import { Round } from "../../packages/swarmd/src/core/scheduler/rebalance/round.ts";
import { PlacementRules } from "../../packages/swarmd/src/core/scheduler/rules/placement-rules.ts";
import type { RuleFilter } from "../../packages/swarmd/src/core/scheduler/rules/rule-filter.ts";
import { noFaults, type PlantedBug, replace } from "./planted-bug.ts";
import type { RunConfig } from "./run-config.ts";

const placements: Partial<RunConfig> = {
  ...noFaults,
  managersCount: 1,
  agentsCount: 3,
  hasServices: true,
  hasStateful: false,
  hasReleases: false,
  hasPlacements: true,
};

function spoilFilters(spoil: (filter: RuleFilter) => RuleFilter): () => void {
  const { build } = PlacementRules.prototype;
  function spoiled(
    this: PlacementRules,
    ...given: Parameters<typeof build>
  ): ReturnType<typeof build> {
    const rules = build.apply(this, given);
    return { ...rules, filters: rules.filters.map(spoil) };
  }
  return replace(PlacementRules.prototype, "build", { value: spoiled });
}

export const placementBugs: readonly PlantedBug[] = [
  {
    title: "anti-affinity does not count the tasks that are assigned in the same pass",
    breaks: ["anti-affinity"],
    seedsMax: 30,
    config: { ...placements, faults: { "agent crash": 4000 } },
    spoil: () =>
      spoilFilters((filter) =>
        filter.reason === "affinity" ? { ...filter, add: () => undefined } : filter,
      ),
  },
  {
    title: "the zone limit is treated as a preference",
    breaks: ["zone limit"],
    seedsMax: 30,
    config: { ...placements, faults: { "agent crash": 4000 } },
    spoil: () =>
      spoilFilters((filter) => ({
        ...filter,
        isSoft: filter.isSoft || filter.reason === "zone-max",
      })),
  },
  {
    title: "rules count the task that is being replaced",
    breaks: ["progress"],
    seedsMax: 10,
    config: placements,
    spoil: () => spoilFilters((filter) => ({ ...filter, passes: (node) => filter.passes(node) })),
  },
  {
    title: "a rebalance stops after its first round",
    breaks: ["second rebalance"],
    seedsMax: 30,
    config: { ...placements, faults: { "agent crash": 4000 } },
    spoil: () => {
      const { extend } = Round.prototype;
      function hasty(this: Round, ...[search, isAutomatic]: Parameters<typeof extend>): void {
        const movesCount = findRecord(search.view, rebalanceRecords, search.service.id)?.movesCount;
        if (movesCount === 0) extend.call(this, search, isAutomatic);
      }
      return replace(Round.prototype, "extend", { value: hasty });
    },
  },
];
