// The policies that control how a new version is released, and how a crashing task is restarted.
import { accept, refuse } from "../parse/parsed.ts";
import { parseShellWords } from "../parse/shell-words.ts";
import { definePolicy, type Policy, type PolicyType } from "./policy.ts";
import { type Share, shareOrZeroType } from "./share-type.ts";
import { booleanType, durationOrNever, durationType, listType } from "./types.ts";

const weightType: PolicyType<number | "auto"> = {
  placeholder: "percent",
  choices: ["auto"],
  parse: (text) => {
    if (text.toLowerCase() === "auto") return accept("auto");
    const percent = /^\d{1,3}%?$/.test(text) ? Number.parseInt(text, 10) : Number.NaN;
    if (percent <= 100) return accept(percent);
    return refuse("it is not a percentage", "use a whole number from 0% to 100%, or auto");
  },
  format: (weight) => (weight === "auto" ? weight : `${weight}%`),
};

/** The label keeps the user's quoting. */
export const commandType: PolicyType<string> = {
  placeholder: "command",
  parse: (text) => {
    const words = parseShellWords(text, { hasComments: false });
    if (!words.ok) return words;
    const unquoted = text.replace(/"(?:[^"\\]|\\.)*"|'[^']*'|\\./gs, "x");
    const operator = /&&|\|\||[;|<>]/.exec(unquoted)?.[0];
    if (operator === undefined) return accept(text.trim());
    return refuse(`no shell interprets the ${operator}`, "use sh -c '...' for shell syntax");
  },
  format: String,
};

export const safeUpdatesPolicy: Policy<boolean> = definePolicy({
  name: "safe-updates",
  title: "Safe Updates",
  summary: "verify a new version before it spreads, and choose the order and failure action",
  type: booleanType,
  default: false,
  overridesSwarm: true,
  modes: ["replicated", "global"],
  leaderFeature: "safe-defaults",
});

export const canaryPolicy: Policy<Share> = definePolicy({
  name: "update-canary",
  title: "Canaries",
  summary: "update this many tasks, then hold the update until it is promoted (default 0)",
  type: shareOrZeroType,
  default: { amount: 0, isPercent: false },
  modes: ["replicated", "global"],
  leaderFeature: "releases",
});

export const promoteAfterPolicy: Policy<number> = definePolicy({
  name: "update-promote-after",
  title: "Promote After",
  summary: "promote an update once its canaries have run for this long (default never)",
  type: durationOrNever(),
  default: Number.POSITIVE_INFINITY,
  modes: ["replicated", "global"],
});

export const canaryWeightPolicy: Policy<number | "auto"> = definePolicy<number | "auto">({
  name: "update-canary-weight",
  title: "Canary Weight",
  summary: "share of the gateway's requests for the canaries (default auto: equal for all tasks)",
  type: weightType,
  default: "auto",
  modes: ["replicated", "global"],
});

export const preDeployPolicy: Policy<string> = definePolicy({
  name: "pre-deploy",
  title: "Pre-deploy",
  summary: "command that must succeed with each new version before any of its tasks start",
  type: commandType,
  default: "",
  modes: ["replicated", "global"],
  leaderFeature: "releases",
});

export const preDeployTimeoutPolicy: Policy<number> = definePolicy({
  name: "pre-deploy-timeout",
  title: "Pre-deploy Timeout",
  summary: "fail the pre-deploy command after this long (default 10m)",
  type: durationOrNever(1000),
  default: 10 * 60_000,
  modes: ["replicated", "global"],
});

const delayOrDefaultType: PolicyType<number | "default"> = {
  placeholder: "duration",
  choices: ["default"],
  parse: (text) =>
    text.toLowerCase() === "default" ? accept("default") : durationType.parse(text),
  format: (delayMs) => (delayMs === "default" ? delayMs : durationType.format(delayMs)),
};

export const defaultRestartMaxDelayPolicy: Policy<number> = definePolicy({
  name: "restart-max-delay",
  title: "Restart Max Delay",
  summary: "restart back-off limit of the services that set none (default 0s: off)",
  type: durationType,
  default: 0,
});

export const restartMaxDelayPolicy: Policy<number | "default"> = definePolicy<number | "default">({
  name: "restart-max-delay",
  title: "Restart Max Delay",
  summary:
    "double the restart delay after each crash, up to this limit; 0s is off (default: the swarm's limit)",
  type: delayOrDefaultType,
  default: "default",
});

export const pinPolicy: Policy<readonly string[]> = definePolicy<readonly string[]>({
  name: "pin",
  title: "Pinned",
  summary: "configs and secrets that 'config update' and 'secret update' leave at their version",
  type: listType("name", accept, String),
  default: [],
});

export const keepDigestPolicy: Policy<boolean> = definePolicy({
  name: "keep-digest",
  title: "Keep Digest",
  summary: "make 'stack deploy' keep the image's digest when its tag moves",
  type: booleanType,
  default: false,
  overridesSwarm: true,
});

export const keepProjectPolicy: Policy<boolean> = definePolicy({
  name: "keep-project",
  title: "Keep Project",
  summary: "store the stack's files and variables, and refuse a return to replaced values",
  type: booleanType,
  default: false,
  overridesSwarm: true,
});

export const healthGracePolicy: Policy<number> = definePolicy({
  name: "health-grace",
  title: "Health Grace",
  summary: "start period for health checks that have none, in the service or in its image",
  type: durationType,
  default: 0,
  overridesSwarm: true,
});

export const releasePolicies: readonly Policy[] = [
  healthGracePolicy,
  keepDigestPolicy,
  keepProjectPolicy,
  pinPolicy,
  preDeployPolicy,
  preDeployTimeoutPolicy,
  restartMaxDelayPolicy,
  safeUpdatesPolicy,
  canaryPolicy,
  canaryWeightPolicy,
  promoteAfterPolicy,
];
