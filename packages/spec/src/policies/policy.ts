// A policy is a setting that SwarmKit's protocol has no field for, stored as a label. Its record is the single source
// of its validation, flag, help, completion, `inspect` output and documentation.
import { type Labels, labelPrefix, readLabel } from "../labels.ts";
import type { Parsed } from "../parse/parsed.ts";
import type { ServiceMode } from "../service-mode.ts";
import type { NodeFeature } from "./node-features.ts";

/** The values that this release reports in the `features` engine label, a comma-separated list. Each has a row in `featureTable`. */
export const leaderFeatures = [
  "stateful",
  "images",
  "releases",
  "placement",
  "autoscale",
  "volume-index",
  "route-options",
  "backups",
  "users",
  "pods",
  "join-tokens",
  "notifications",
  "readiness",
  "fencing",
  "lan-networks",
  "encrypt-networks",
  "node-groups",
  "network-plugins",
  "gateway-isolation",
  "backup-history",
  "floating-ip",
  "backup-presets",
  "login-clients",
  "receiver-options",
  "directories",
  "safe-defaults",
  "clusters",
  "stopped-services",
  "loans",
  "invitations",
  "extended-routes",
  "dns-challenges",
] as const;

export type LeaderFeature = (typeof leaderFeatures)[number];

export interface PolicyType<T> {
  /** Stands for the value in help. Undefined for a boolean, whose flag takes no value. */
  readonly placeholder: string | undefined;
  /** Values that completion offers. */
  readonly choices?: readonly string[];
  /** Whether the value is a comma-separated list, whose flag can be repeated. */
  readonly isList?: boolean;
  /** Parses the value of a label. */
  parse(text: string): Parsed<T>;
  /** Parses a stored label, if an earlier release accepted values that `parse` rejects. They keep their meaning. */
  parseStored?(text: string): Parsed<T>;
  /** For a list whose flag names files: parses the items in one file. */
  parseFile?(text: string): Parsed<T>;
  /** Returns the canonical label value. */
  format(value: T): string;
  /** The form in flags and `inspect` output, if it differs from the form in the label. */
  readonly forPeople?: PolicyType<T>;
}

interface PolicyRecord<T> {
  /** The label without the prefix. */
  readonly name: string;
  /** The flag in camel case, if it differs from the name. */
  readonly flag?: string;
  readonly otherFlags?: readonly string[];
  /** The name in `inspect` output. */
  readonly title: string;
  readonly summary: string;
  readonly type: PolicyType<T>;
  readonly default: T;
  /** True if even the default is stored as a label, because a missing label has another meaning, such as the swarm's default. */
  readonly overridesSwarm?: boolean;
  /** True if the policy opens something up, so that keeping it against the user's intent would be unsafe. */
  readonly grantsAccess?: boolean;
  /** The service modes that support the policy. All of them by default. */
  readonly modes?: readonly ServiceMode[];
  /**
   * The feature that every manager must have. Set it if a leader that ignores the policy would do harm, such as losing
   * data, releasing an unproven version or placing tasks where they must not run.
   */
  readonly leaderFeature?: LeaderFeature;
  /** For a policy that nodes apply to containers: what a node needs for a value other than the default. */
  requires?(value: T): NodeFeature;
}

export interface Policy<T = unknown> extends PolicyRecord<T> {
  readonly label: string;
  readonly flag: string;
}

/** A service, node or cluster spec. */
export interface Labeled {
  readonly annotations: { readonly labels: Labels };
}

export function definePolicy<T>(record: PolicyRecord<T>): Policy<T> {
  const flag = record.name.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
  return { flag, ...record, label: labelPrefix + record.name };
}

/** An invalid value, which another manager implementation may have accepted, counts as the default. */
export function readPolicy<T>(policy: Policy<T>, { annotations }: Labeled): T {
  const text = readLabel(annotations.labels, policy.label);
  const { parse, parseStored = parse } = policy.type;
  const parsed = text === undefined ? undefined : parseStored(text);
  return parsed?.ok ? parsed.value : policy.default;
}

/** Sets a policy. The default is normally stored as no label, so that setting it undoes an earlier value completely. */
export function withPolicy<T, Spec extends Labeled>(spec: Spec, policy: Policy<T>, value: T): Spec {
  const { [policy.label]: _, ...others } = spec.annotations.labels;
  const own = policy.overridesSwarm
    ? { [policy.label]: policy.type.format(value) }
    : toPolicyLabel(policy, value);
  const labels = { ...others, ...own };
  return { ...spec, annotations: { ...spec.annotations, labels } };
}

/** Empty for the default. */
export function toPolicyLabel<T>({ default: standard, label, type }: Policy<T>, value: T): Labels {
  const text = type.format(value);
  return text === type.format(standard) ? {} : { [label]: text };
}

/** Whether the policy has a value other than its default. */
export function isPolicySet(policy: Policy, spec: Labeled): boolean {
  if (readLabel(spec.annotations.labels, policy.label) === undefined) return false;
  return policy.label in toPolicyLabel(policy, readPolicy(policy, spec));
}

/** Formats the current value for people. Empty if the label is not set. */
export function showPolicy(policy: Policy, spec: Labeled): string {
  if (readLabel(spec.annotations.labels, policy.label) === undefined) return "";
  return (policy.type.forPeople ?? policy.type).format(readPolicy(policy, spec));
}

/** Names a policy in an error. A spec does not show whether the user gave the flag or the label. */
export function namePolicy({ flag, label }: Pick<Policy, "flag" | "label">): string {
  return `--${flag.replace(/[A-Z]/g, "-$&").toLowerCase()} (label ${label})`;
}
