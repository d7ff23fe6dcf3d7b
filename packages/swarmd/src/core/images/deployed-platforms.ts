// A stack's services remember the platforms of their images, for every manager and across restarts.
import type { Platform } from "@swarmkit/proto/types";
import { isPlatform } from "@swarmkit/spec/images";
import { listMembers } from "@swarmkit/spec/pods";
import { stackOf } from "@swarmkit/spec/stack";
import type { ReadView } from "../store/types.ts";

/** Other stacks do not count, because their deployers can store any platforms. */
export function findDeployedPlatforms(
  view: ReadView,
  stack: string,
  digest: string,
  isSinglePlatform: boolean,
): readonly Platform[] | undefined {
  const nodes = view.find("node", { by: "all" }).flatMap((it) => it.description?.platform ?? []);
  const lists = view
    .find("service", { by: "all" })
    .flatMap((service) => (stackOf(service) === stack ? listMembers(service.spec.task) : []))
    .filter(({ spec }) => spec.container?.image.endsWith(`@${digest}`))
    .map(({ kind, name, spec }) => {
      const platforms = spec.placement?.platforms ?? [];
      const admits = (node: Platform): boolean => platforms.some((it) => isPlatform(it, node));
      // A Compose file's `platform` or a sidecar may have narrowed the list, which matters only if it excludes a node.
      const mayBeNarrowed = platforms.length === 1 || (kind === "MAIN" && name !== "");
      const isComplete = isSinglePlatform ? nodes.some(admits) : !mayBeNarrowed;
      return isComplete || nodes.every(admits) ? platforms : [];
    });
  return lists.sort((left, right) => right.length - left.length).find((it) => it.length > 0);
}
