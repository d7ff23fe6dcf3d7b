// Validates the structure of a pod. Nodes do so too, because a Docker leader stores any label.

import type { TaskSpec } from "@swarmkit/proto/types";
import { serviceMarkers } from "../labels.ts";
import { toWrittenMounts } from "../local-data/kept-mounts.ts";
import { isPod, listMembers, type Member, splitMark } from "./members.ts";

/** The maximum number of containers and steps in a task. */
export const membersMax = 32;

export function findPodProblem(spec: TaskSpec): string | undefined {
  if (!isPod(spec)) return undefined;
  const members = listMembers(spec);
  if (members.length > membersMax)
    return `a task can have at most ${membersMax} containers and steps, not ${members.length}: combine some steps`;
  if (members.length < 2 || !members.every((one, at) => isValid(one, members.slice(0, at))))
    return `container label ${serviceMarkers.pod} is invalid: deploy the service's Compose file again`;
  return findStrayItem(spec, members) ?? findNetworkSetting(members) ?? findSharedResource(spec);
}

function isValid(member: Member, earlier: readonly Member[]): boolean {
  const { afterHealthy, kind, name, parent, runsOnce, spec, volumesFrom } = member;
  if (!/^[\w.-]{1,100}$/.test(name) || earlier.some((other) => other.name === name)) return false;
  if (spec.container === undefined || isPod(spec) || member.$unknown?.length) return false;
  if (runsOnce && (kind !== "PRE_START" || parent !== earlier[0]?.name)) return false;
  const isContainer = (other: string): boolean =>
    earlier.some((one) => one.name === other && one.parent === "");
  const sources = volumesFrom.map((text) => text.replace(/:ro$/, ""));
  if (![...afterHealthy, ...sources].every(isContainer)) return false;
  switch (kind) {
    case "MAIN":
    case "SIDECAR":
      return parent === "" && (kind === "MAIN") === (earlier.length === 0);
    case "PRE_START":
      return isContainer(parent);
    case "POST_START":
    case "PRE_STOP":
      return isContainer(parent) && spec.container.args.length > 0;
    default:
      return false;
  }
}

function findStrayItem({ container }: TaskSpec, members: readonly Member[]): string | undefined {
  const { env = [], mounts = [], secrets = [], configs = [] } = container ?? {};
  const files = [...secrets, ...configs].map(({ file }) => file?.name ?? "");
  // The leader drops the image's volumes of a sidecar that has left.
  const written = toWrittenMounts(mounts);
  const names = ["", ...members.slice(1).map(({ name }) => name)];
  const stray = [...env, ...written.map(({ target }) => target), ...files]
    .map((text) => splitMark(text)[0])
    .find((name) => !names.includes(name));
  if (stray === undefined) return undefined;
  return `a variable or target starts with @${stray}:, but the service has no such sidecar or step: remove it`;
}

function findNetworkSetting(members: readonly Member[]): string | undefined {
  const sidecar = members.find(({ kind, spec: { container } }) => {
    const { dnsConfig = {}, hostname = "", hosts = [] } = container ?? {};
    return (
      kind === "SIDECAR" && [hostname, ...hosts, ...Object.values(dnsConfig).flat()].some(Boolean)
    );
  });
  if (sidecar === undefined) return undefined;
  return `sidecar ${sidecar.name} has the hostname, hosts and DNS settings of its main container: set them there`;
}

function findSharedResource({ resources }: TaskSpec): string | undefined {
  const kinds = (resources?.reservations?.generic ?? []).map((it) => it.discreteResourceSpec?.kind);
  const shared = kinds.find((kind, index) => kinds.indexOf(kind) < index);
  if (shared === undefined) return undefined;
  return `two containers of a task reserve the resource ${shared}: reserve it for only one of them`;
}
