// Why swarmctl answers a line of Docker's manual in another way than Docker's client where it does, or makes another
// service of it. docs/docker-commands.md has the same, and a tidy test holds it to that.
import type { CommandDifference } from "./command-comparison.ts";
import { findReason } from "./container-reasons.ts";

export interface CommandReason {
  readonly what: string;
  readonly why: string;
  /** Of any kind where it is left out. */
  readonly kind?: CommandDifference["kind"];
  /** Which differences it explains: by the line or the service's name, */
  readonly subject?: RegExp;
  /** by the setting, */
  readonly setting?: RegExp;
  /** and by what we have there, as JSON. */
  readonly ours?: RegExp;
}

export const commandReasons: readonly CommandReason[] = [
  {
    what: "Tables without a template",
    why: "They have SwarmKit's columns. `--format 'table {{.Name}}'` has Docker's.",
    kind: "answer",
    subject: /^docker \w+ (ls|ps)\b(?!.* (-q|--quiet|--format)\b)/,
    setting: /^output$/,
  },
  {
    what: "`inspect` without a template",
    why: "It prints a text for people. `--format '{{json .}}'` prints Docker's JSON.",
    kind: "answer",
    subject: /^docker \w+ inspect (?!.*\{\{)/,
    setting: /^output$/,
  },
  {
    what: "`--format json`",
    why: "It prints SwarmKit's objects, which scripts read. `--format '{{json .}}'` prints Docker's.",
    kind: "answer",
    subject: / --format json\b/,
    setting: /^output$/,
  },
  {
    what: "Secrets and configs in lists",
    why: "The newest comes first, as with SwarmKit. Docker sorts them by name.",
    kind: "answer",
    subject: /^docker (secret|config) ls\b/,
    setting: /^output$/,
  },
  {
    what: "What `service create` prints",
    why: "The id alone; progress goes to standard error. Docker mixes them.",
    kind: "answer",
    subject: /^docker service create (?!.*(-d|--detach)\b)/,
    setting: /^output$/,
  },
  {
    what: "What `service update`, `scale` and `rollback` print",
    why: "The service's id, as with SwarmKit. Docker prints its name, or a sentence.",
    kind: "answer",
    subject: /^docker service (update|scale|rollback)\b/,
    setting: /^output$/,
    ours: /^"<id>/,
  },
  {
    what: "A change that changes nothing",
    why: "It is refused with status 1, as with SwarmKit, so that a script hears of it.",
    kind: "answer",
    subject: /^docker (node promote host-1|service update -d --isolation=default shop)$/,
  },
  {
    what: "A node's description",
    why: "It has labels for the version of `swarmd`, and for what SwarmKit has no field for.",
    kind: "answer",
    subject: /^docker node inspect -f '\{\{json \.Description\}\}'/,
  },
  {
    what: "Settings that Docker's engine does not know yet",
    why: "An old engine's client refuses them. Ours leaves it to the nodes.",
    subject: /--(health-start-interval|oom-score-adj)\b|^(early|oom|newer)$/,
  },
  {
    what: "An image without a tag",
    why: "Its name stays as it was typed while no registry says which version it is. Both mean `latest`.",
    subject: /^private\b/,
    setting: /\.Image$/,
  },
  {
    what: "A variable of `--env-file` that `--env` has too",
    why: "The service has it once. Docker's has both, of which the last counts.",
    subject: /^env\b/,
    setting: /\.Env$/,
  },
  {
    what: "Jobs",
    why: "They have no settings for updates, which do not concern them.",
    kind: "service",
    subject: /job|throttled/,
    setting: /^UpdateConfig$/,
  },
  {
    what: "`--args` of an update",
    why: "SwarmKit cuts it at commas, Docker [at blanks](reference/service-options.md#where-docker-and-swarmkit-differ).",
    setting: /\.(Args|Cmd)$/,
    subject: /^shop\b/,
  },
  {
    what: "`--max-concurrent` of an update",
    why: "It counts. Docker's client drops it.",
    kind: "service",
    setting: /\.MaxConcurrent$/,
  },
  {
    what: "Published ports without a mode",
    why: "They go to the nodes of the tasks while [no node has the routing mesh](reference/networking.md).",
    kind: "service",
    setting: /^EndpointSpec\.Ports\[\d+\]\.PublishMode$/,
    ours: /^"host"$/,
  },
];

/** The first reason that explains a difference; of containers also those that hold for agents. */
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
