// Placement settings, which select the nodes for a service's tasks.
import type { PlacementPreference } from "@swarmkit/proto/types";
import { isGlobal } from "@swarmkit/spec";
import { beforeConstraints } from "../args/commas.ts";
import { parsePlacementPreference } from "../args/placement-preference.ts";
import { parseTexts } from "../args/text.ts";
import { parseWholeNumber } from "../args/whole-number.ts";
import { detail } from "../format/details.ts";
import { each, value } from "./flags.ts";
import { listSetting } from "./list-setting.ts";
import { asGiven, byText, changing, giving, type ListWords, replacing } from "./list-words.ts";
import { placementPart } from "./parts.ts";
import { onlyReplicated } from "./service.ts";
import { type Setting, spell, type Topic } from "./setting.ts";
import { valueSetting } from "./value-setting.ts";

const constraintWords: ListWords<string, string> = {
  name: "constraint",
  noun: "placement constraints",
  placeholder: "constraint",
  removalPlaceholder: "constraint",
  parse: parseTexts,
  find: asGiven,
  parseRemoval: byText((constraint) => constraint, tidyConstraint),
};
const commas = beforeConstraints;

const constraints: Setting = listSetting<string>({
  field: "task.placement.constraints",
  spellings: [
    giving(constraintWords, {
      summary: "placement constraint, for example node.role==worker",
      commas,
    }),
    replacing(constraintWords, { summary: "replace all placement constraints", commas }),
    ...changing(constraintWords),
  ],
  shown: {
    place: "placement",
    toDetails: ({ spec }, depth) =>
      detail(depth, "Constraints", (placementPart.read(spec)?.constraints ?? []).join(", ")),
  },
  replaces: (added, old) => tidyConstraint(added) === tidyConstraint(old),
  read: (spec) => placementPart.read(spec)?.constraints ?? [],
  write: (spec, all) => placementPart.change(spec, { constraints: all }),
});

function tidyConstraint(text: string): string {
  return text.trim().replace(/\s*([=!]=)\s*/, "$1");
}

const maxPerNode: Setting = valueSetting({
  field: "task.placement.maxReplicas",
  spellings: spell(
    "replicasMaxPerNode",
    value("count", "maximum number of tasks per node (0 = unlimited)", parseWholeNumber),
  ),
  shown: {
    place: "placement",
    toDetails: ({ spec }, depth) => {
      const { maxReplicas = 0 } = placementPart.read(spec) ?? {};
      return detail(depth, "Replicas per Node", maxReplicas === 0 ? "" : `at most ${maxReplicas}`);
    },
  },
  write: (spec, maxReplicas) => {
    if (isGlobal(spec)) throw onlyReplicated("--replicas-max-per-node");
    return placementPart.change(spec, { maxReplicas });
  },
});

const preferenceWords: ListWords<PlacementPreference, PlacementPreference> = {
  name: "placementPref",
  noun: "placement preferences",
  placeholder: "spread=label",
  removalPlaceholder: "spread=label",
  parse: each(parsePlacementPreference),
  find: asGiven,
  parseRemoval: (items) => {
    const parsed = each(parsePlacementPreference)(items);
    return parsed.ok ? byText(describe)(parsed.value.map(describe)) : parsed;
  },
};

const preferences: Setting = listSetting<PlacementPreference>({
  field: "task.placement.preferences",
  spellings: [
    giving(preferenceWords, {
      summary: "spread tasks evenly over a label: spread=node.labels.zone",
    }),
    ...changing(preferenceWords),
  ],
  shown: {
    place: "placement",
    toDetails: ({ spec }, depth) =>
      detail(
        depth,
        "Preferences",
        (placementPart.read(spec)?.preferences ?? []).map(describe).join(", "),
      ),
  },
  replaces: (added, old) => describe(added) === describe(old),
  read: (spec) => placementPart.read(spec)?.preferences ?? [],
  write: (spec, all) => placementPart.change(spec, { preferences: all }),
});

function describe({ spread }: PlacementPreference): string {
  return `spread=${spread?.spreadDescriptor ?? ""}`;
}

export const placementTopic: Topic = {
  heading: "Placement:",
  settings: [constraints, maxPerNode, preferences],
};
