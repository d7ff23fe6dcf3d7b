// The intended differences between the Docker API of swarmd and that of a stock dockerd.
// A tidy test checks that docs/reference/differences-from-docker.md has the same list.
import type { AnswerDifference } from "./docker-api-comparison.ts";

export interface ApiReason {
  readonly what: string;
  readonly why: string;
  /** The patterns match the command line, the setting, Docker's value and our value. */
  readonly line?: RegExp;
  readonly setting?: RegExp;
  readonly docker?: RegExp;
  readonly ours?: RegExp;
}

/** The Docker CLI rejects flags that require a newer API version than the engine supports. */
export const needsNewerEngine: RegExp = /"--[\w-]+" requires API version/;

export const apiReasons: readonly ApiReason[] = [
  {
    what: "`docker version` and `docker info`",
    why: "They describe the swarm as a single engine, and omit per-host details such as the storage driver and `runc`.",
    line: /^docker (version|info)\b/,
    setting: /^(output$|\.(?!Swarm|Cluster))/,
  },
  {
    what: "Default address pool",
    why: "It is always shown. Docker omits it unless it was customized.",
    setting: /\.DefaultAddrPool\b/,
  },
  {
    what: "Containers in `docker network inspect`",
    why: "It lists the standalone containers of all nodes, but no tasks. Docker lists both, for the node that serves the request. With `--verbose`, it shows the tasks and peers of all nodes.",
    line: /^docker network inspect/,
    setting: /\.(Containers|Peers)\b/,
  },
  {
    what: "`docker network ls --filter name=`",
    why: "Matches part of a name, as Docker's documentation describes. Docker Engine matches swarm networks only by their full name.",
    line: /^docker network ls .*--filter name=/,
  },
  {
    what: "Labels of the `ingress` network",
    why: "Empty labels are `null`, as for other networks. Docker returns `{}` for this network.",
    line: /^docker network inspect ingress/,
    setting: /\.Labels$/,
  },
  {
    what: "Networks with a local driver, such as `bridge`",
    why: "They are swarm-scoped, and [each node creates its own instance](networking.md#node-local-networks) with its own subnet.",
    line: /^docker network (create|inspect) local$/,
  },
  {
    what: "Endpoint of a new service",
    why: "The manager records the endpoint even if the service publishes no ports, which produces one additional event.",
    line: /^docker (service inspect|events .*type=service)/,
    setting: /^(\[0\]\.Endpoint\.Spec|output$)/,
  },
  {
    what: "Node labels and plugins",
    why: "`swarmd` adds its version and the information that other nodes need for overlay networks.",
    line: /^docker node inspect/,
    setting: /^output$|\.Engine\.(Labels|Plugins)/,
  },
  {
    what: "Error messages",
    why: "Some use object names instead of IDs and suggest a fix. Messages that clients depend on are the same as Docker's.",
    setting: /^(errors|\.message)$/,
    ours: /is in use by service|invalid subnet|install it on every manager|does not have the form \{|invalid value for since|at least one of|into Go struct field|illegal base64|name must be provided|config-only networks|^"registry |is not a valid image name/,
  },
  {
    what: "Invalid parameters",
    why: "The status is always 400. Docker returns 403 or 500 in some cases.",
    line: /^(GET \/events|GET \/services\/shop\/logs|POST \/networks\/create)/,
    setting: /^status$/,
    ours: /^400$/,
  },
  {
    what: "Old API versions",
    why: "Versions from 1.24 are served, although Docker 29 refuses them. The error for an older one is JSON, like all other errors, where Docker returns plain text.",
    line: /^GET \/v1\.2[34]\//,
  },
  {
    what: "Engines before version 28",
    why: "Their responses lack newer fields, and some of their messages are worded differently.",
    setting: /^(swarm|errors|\.message|\.Warnings|.*\.(EnableIPv4|Volumes))$/,
    ours: /^(active\/manager|null|true)$|Maximum supported|invalid filter '|EOF|after JSON|mismatched Runtime/,
  },
  {
    what: "Engines before version 28",
    why: "Their responses lack newer fields, and some of their messages are worded differently.",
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
