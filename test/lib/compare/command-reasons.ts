// The intended differences between swarmctl and Docker's CLI, in output and in the services that they create.
// A tidy test checks that docs/reference/differences-from-docker.md has the same list.
import type { CommandDifference } from "./command-comparison.ts";
import { findReason } from "./container-reasons.ts";

export interface CommandReason {
  readonly what: string;
  readonly why: string;
  /** Matches any kind if omitted. */
  readonly kind?: CommandDifference["kind"];
  /** Matches the command line or the service name. */
  readonly subject?: RegExp;
  /** Matches the name of the setting. */
  readonly setting?: RegExp;
  /** Matches our value, as JSON. */
  readonly ours?: RegExp;
}

export const commandReasons: readonly CommandReason[] = [
  {
    what: "Table columns",
    why: "Lists have SwarmKit's columns. A template such as `--format 'table {{.Name}}'` uses Docker's.",
    kind: "answer",
    subject: /^docker \w+ (ls|ps)\b(?!.* (-q|--quiet|--format)\b)/,
    setting: /^output$/,
  },
  {
    what: "`inspect` without a template",
    why: "Prints human-readable text. Use `--format '{{json .}}'` for Docker's JSON.",
    kind: "answer",
    subject: /^docker \w+ inspect (?!.*\{\{)/,
    setting: /^output$/,
  },
  {
    what: "`--format json`",
    why: "Prints the objects of the SwarmKit API. Use `--format '{{json .}}'` for Docker's JSON.",
    kind: "answer",
    subject: / --format json\b/,
    setting: /^output$/,
  },
  {
    what: "Order of secrets and configs",
    why: "Lists show the newest first, as in SwarmKit. Docker sorts by name.",
    kind: "answer",
    subject: /^docker (secret|config) ls\b/,
    setting: /^output$/,
  },
  {
    what: "Output of `service create`",
    why: "Only the service ID goes to standard output, and progress goes to standard error. Docker prints both to standard output.",
    kind: "answer",
    subject: /^docker service create (?!.*(-d|--detach)\b)/,
    setting: /^output$/,
  },
  {
    what: "Output of `service update`, `scale` and `rollback`",
    why: "Prints the service ID, as in SwarmKit. Docker prints the name or a sentence.",
    kind: "answer",
    subject: /^docker service (update|scale|rollback)\b/,
    setting: /^output$/,
    ours: /^"<id>/,
  },
  {
    what: "Updates that change nothing",
    why: "The command exits with code 1, as in SwarmKit, so that scripts can detect this case.",
    kind: "answer",
    subject: /^docker (node promote host-1|service update -d --isolation=default shop)$/,
  },
  {
    what: "Node description",
    why: "Has additional labels for the `swarmd` version and for properties that SwarmKit has no field for.",
    kind: "answer",
    subject: /^docker node inspect -f '\{\{json \.Description\}\}'/,
  },
  {
    what: "Options that an older engine does not support",
    why: "Docker's client rejects them. `swarmctl` accepts them and leaves the decision to the nodes.",
    subject: /--(health-start-interval|oom-score-adj)\b|^(early|oom|newer)$/,
  },
  {
    what: "Image without a tag",
    why: "The name is stored as typed unless a registry resolves it. Both forms mean `latest`.",
    subject: /^private\b/,
    setting: /\.Image$/,
  },
  {
    what: "Variable set by both `--env-file` and `--env`",
    why: "The service stores the variable once. Docker stores both values, and the last one takes effect.",
    subject: /^env\b/,
    setting: /\.Env$/,
  },
  {
    what: "Jobs",
    why: "Jobs have no update configuration, because rolling updates do not apply to them.",
    kind: "service",
    subject: /job|throttled/,
    setting: /^UpdateConfig$/,
  },
  {
    what: "`service update --args`",
    why: "The value is [split at commas](#flags-with-multiple-values), as in SwarmKit. Docker splits it at spaces.",
    setting: /\.(Args|Cmd)$/,
    subject: /^shop\b/,
  },
  {
    what: "`service update --max-concurrent`",
    why: "The flag takes effect. Docker's client ignores it.",
    kind: "service",
    setting: /\.MaxConcurrent$/,
  },
  {
    what: "Published ports without a mode",
    why: "If no node supports the [routing mesh](networking.md#published-ports-and-the-routing-mesh), the port is published in host mode.",
    kind: "service",
    setting: /^EndpointSpec\.Ports\[\d+\]\.PublishMode$/,
    ours: /^"host"$/,
  },
];

/** Returns the first reason that explains a difference. For containers, also tries container-reasons.ts. */
export function findCommandReason(
  difference: CommandDifference,
): Pick<CommandReason, "what" | "why"> | undefined {
  const { kind, subject, setting, right } = difference;
  const text = JSON.stringify(right) ?? "";
  const found = commandReasons.find(
    (reason) =>
      (reason.kind ?? kind) === kind &&
      (reason.subject?.test(subject) ?? true) &&
      (reason.setting?.test(setting) ?? true) &&
      (reason.ours?.test(text) ?? true),
  );
  return found ?? (kind === "container" ? findReason(difference) : undefined);
}
