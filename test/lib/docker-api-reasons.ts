// Why our Docker API answers Docker's client in another way than a stock dockerd where it does. docs/reference/docker-api.md has the
// same.
import type { AnswerDifference } from "./docker-api-comparison.ts";

export interface ApiReason {
  readonly what: string;
  readonly why: string;
  /** Which differences it explains: by the line, the setting, what Docker has there, and what we have. */
  readonly line?: RegExp;
  readonly setting?: RegExp;
  readonly docker?: RegExp;
  readonly ours?: RegExp;
}

/** Docker's client does not ask an engine for what is newer than that. */
export const needsNewerEngine: RegExp = /"--[\w-]+" requires API version/;

export const apiReasons: readonly ApiReason[] = [
  {
    what: "`docker version` and `docker info`",
    why: "They tell of the swarm as of one engine. What only a single engine has, as a storage driver or `runc`, is left out.",
    line: /^docker (version|info)\b/,
    setting: /^(output$|\.(?!Swarm|Cluster))/,
  },
  {
    what: "The swarm's pool of subnets",
    why: "It is also shown when it is the usual one.",
    setting: /\.DefaultAddrPool\b/,
  },
  {
    what: "Who is in a network",
    why: "Docker shows the containers of the node that is asked. `swarmctl network inspect` shows those of all.",
    line: /^docker network inspect/,
    setting: /\.(Containers|Peers)\b/,
  },
  {
    what: "`docker network ls --filter name=`",
    why: "A part of the name is enough, as Docker's manual has it. Its engines find swarm networks by the whole name only.",
    line: /^docker network ls .*--filter name=/,
  },
  {
    what: "The network `ingress` has no labels",
    why: "That is `null`, as with other networks. Docker has `{}` for this one.",
    line: /^docker network inspect ingress/,
    setting: /\.Labels$/,
  },
  {
    what: "Networks with a driver of the engine's, as `bridge`",
    why: "They belong to the swarm, and [each node has one of its own](networking.md), with a subnet of its own.",
    line: /^docker network (create|inspect) local$/,
  },
  {
    what: "A new service's endpoint",
    why: "The manager writes down how it is reached, also without ports, which is one more event.",
    line: /^docker (service inspect|events .*type=service)/,
    setting: /^(\[0\]\.Endpoint\.Spec|output$)/,
  },
  {
    what: "A node's labels and plug-ins",
    why: "`swarmd` adds its version and what other nodes need for networks.",
    line: /^docker node inspect/,
    setting: /^output$|\.Engine\.(Labels|Plugins)/,
  },
  {
    what: "Texts of some refusals",
    why: "They name objects in place of ids, and say what to do. Those that programs look for are Docker's.",
    setting: /^(errors|\.message)$/,
    ours: /is in use by service|invalid subnet|install it on every manager|is not \{|invalid value for since|at least one of|into Go struct field|illegal base64|name must be provided|only a configuration|^"registry |is not an image's name/,
  },
  {
    what: "Wrong parameters",
    why: "They are status 400 everywhere. Docker has 403 or 500 for some.",
    line: /^(GET \/events|GET \/services\/shop\/logs|POST \/networks\/create)/,
    setting: /^status$/,
    ours: /^400$/,
  },
  {
    what: "Refusals of versions that are too old",
    why: "They are JSON, as all others. Docker has plain text.",
    line: /^GET \/v1\.23/,
  },
  {
    what: "Engines before version 28",
    why: "What they do not know yet is missing in their answers, and some texts are other ones.",
    setting: /^(swarm|errors|\.message|\.Warnings|.*\.(EnableIPv4|Volumes))$/,
    ours: /^(active\/manager|null|true)$|Maximum supported|invalid filter '|EOF|after JSON|mismatched Runtime/,
  },
  {
    what: "Engines before version 28",
    why: "What they do not know yet is missing in their answers, and some texts are other ones.",
    docker: needsNewerEngine,
  },
];

export function findApiReason({
  left,
  line,
  right,
  setting,
}: AnswerDifference): ApiReason | undefined {
  return apiReasons.find(
    (reason) =>
      (reason.line?.test(line) ?? true) &&
      (reason.setting?.test(setting) ?? true) &&
      (reason.docker?.test(left ?? "") ?? true) &&
      (reason.ours?.test(right ?? "") ?? true),
  );
}
