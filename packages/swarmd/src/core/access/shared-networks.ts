// On a network that stacks share, a deployer's DNS names must not attract requests that are meant for someone else.
import type { Network, ServiceSpec } from "@swarmkit/proto/types";
import { wantedNetworks } from "@swarmkit/spec";
import { toMemberName } from "@swarmkit/spec/clusters";
import { inForce } from "@swarmkit/spec/in-force";
import type { Claim } from "@swarmkit/spec/records";
import { readPlaceholderName, stackOf } from "@swarmkit/spec/stack";
import { findClaim } from "../records/claims.ts";
import { needsAdmin, type Place, problem } from "./field-rules.ts";
import { findServiceStack, isNameOf, listUserStacks } from "./ownership.ts";
import type { Problems } from "./scope.ts";
import { expandHarmless } from "./volume-rules.ts";

/** Bounds the work for a spec with an absurd number of replicas. */
const membersMax = 1000;

export function checkSharedNames(spec: ServiceSpec, place: Place): Problems {
  const { stack, view } = place;
  return wantedNetworks(spec.task, spec).flatMap(({ aliases, target }, index) => {
    const planned = readPlaceholderName("network", target) ?? "";
    const network =
      view.get("network", target) ?? view.find("network", { by: "name", name: planned })[0];
    if (network === undefined) return [];
    const stacks = listUserStacks(view, "network", network);
    if (!stacks.includes(stack) || (stacks.length === 1 && stackOf(network) === stack)) return [];
    const { own, taken } = listNamesInUse(network.id, place);
    const at = { ...place, path: `task.networks[${index}]` };
    const where = `on the shared network ${network.spec.annotations.name}`;
    const prefixes = stacks.map((other) => `${other.toLowerCase()}_`);
    return listNames(spec, aliases).flatMap((given) => {
      const name = expandHarmless(given, spec.annotations.name);
      const lower = name.toLowerCase();
      if (own.has(given.toLowerCase())) return [];
      // A name with a dot could stand for a task, or for a host on the internet.
      if (!/^[\w-]+$/.test(name)) return needsAdmin(at, `the DNS name ${given} ${where}`);
      const isReserved =
        !isNameOf(view, stack, name) && prefixes.some((it) => lower.startsWith(it));
      if (
        !isReserved &&
        !taken.has(lower) &&
        !stacks.some((other) => mayReturn(other, lower, network, place))
      )
        return [];
      return problem(
        at,
        `the DNS name ${given} belongs to another stack ${where}, so rename the service, alias or hostname that has it (a renamed service can keep it as an alias on the stack's own networks)`,
      );
    });
  });
}

/** A database must find its name free after `stack rm`. Between two stacks that have both had it, the network's owner wins. */
function mayReturn(other: string, name: string, network: Network, { stack, view }: Place): boolean {
  const claimOf = (one: string): Claim | undefined =>
    findClaim(view, { kind: "service", name: `${one}_${name}`, stack: one });
  if (other === stack || stackOf(network) === stack || claimOf(other)?.isIdle !== true)
    return false;
  const services = view.find("service", { by: "name-prefix", prefix: `${other}_` });
  const isRemoved = services.every((service) => stackOf(service) !== other);
  return isRemoved && (stackOf(network) === other || claimOf(stack) === undefined);
}

function listNames(spec: ServiceSpec, aliases: readonly string[]): readonly string[] {
  const { annotations, replicated, task } = spec;
  const count = toMemberName(spec, 1) === "" ? 0 : Math.min(replicated?.replicas ?? 0, membersMax);
  const members = Array.from({ length: count }, (_, at) => toMemberName(spec, at + 1));
  return [annotations.name, task.container?.hostname ?? "", ...aliases, ...members].filter(Boolean);
}

/** A task searches all of its networks, but prefers the services of its own stack. */
function listNamesInUse(
  networkId: string,
  { stack, view }: Place,
): Readonly<Record<"own" | "taken", ReadonlySet<string>>> {
  const attachments = view
    .find("service", { by: "all" })
    .flatMap((service) => [service.spec, inForce(view, service).spec])
    .flatMap((spec) =>
      wantedNetworks(spec.task, spec).map((it) => ({
        ...it,
        spec,
        owner: findServiceStack(view, spec),
      })),
    );
  const others = attachments.filter(({ owner }) => owner !== stack);
  const peers = new Set(
    others.filter(({ target }) => target === networkId).map(({ spec }) => spec),
  );
  const searchers = Map.groupBy(
    others.filter(({ spec }) => peers.has(spec)),
    ({ target }) => target,
  );
  const reached = others.filter(
    ({ owner, target }) =>
      target === networkId || searchers.get(target)?.some((peer) => !owner || peer.owner !== owner),
  );
  const toNames = (list: typeof attachments): ReadonlySet<string> =>
    new Set(
      list.flatMap(({ aliases, spec }) => listNames(spec, aliases)).map((it) => it.toLowerCase()),
    );
  const own = attachments.filter(({ owner, target }) => owner === stack && target === networkId);
  return { own: toNames(own), taken: toNames(reached) };
}
