// Determines a host's groups and the order in which their variables apply.
import type { Place, Problems } from "@swarmkit/spec/compose";
import type { Host, Inventory, Variables } from "./inventory.ts";
import type { VariableFiles } from "./variable-files.ts";

/** The maximum nesting of groups. Together with the host limit, it bounds the work. */
const depthMax = 100;

export interface NamedHost {
  readonly name: string;
  readonly place: Place;
  /** Every group that the host is in, directly or through a child group. */
  readonly groups: readonly string[];
  /** Later layers take precedence. */
  readonly layers: readonly Variables[];
}

type Parents = ReadonlyMap<string, readonly string[]>;

/** Returns all hosts in order of first mention, or an empty list if the groups cannot be ordered. */
export function listHosts(
  inventory: Inventory,
  files: VariableFiles,
  problems: Problems,
): readonly NamedHost[] {
  const { groups, hosts } = inventory;
  const parents = new Map<string, string[]>([...groups.keys()].map((name) => [name, []]));
  for (const [name, { children }] of groups) {
    for (const child of children.keys()) parents.get(child)?.push(name);
  }
  for (const [name, own] of parents) if (own.length === 0 && name !== "all") own.push("all");
  const depths = measureDepths(inventory, parents, problems);
  if (depths === undefined) return [];
  const inOrder = (left: string, right: string): number =>
    (depths.get(left) ?? 0) - (depths.get(right) ?? 0) ||
    (groups.get(left)?.priority ?? 1) - (groups.get(right)?.priority ?? 1) ||
    (left < right ? -1 : 1);
  return [...hosts].map(([name, host]) => {
    const memberships = findMemberships(host, parents).sort(inOrder);
    const layers = [
      ...memberships.flatMap((group) => groups.get(group)?.variables ?? []),
      ...memberships.flatMap((group) => files.read("group_vars", group)),
      host.variables,
      ...files.read("host_vars", name),
    ];
    return { name, place: host.place, groups: memberships, layers };
  });
}

/** A host is in `ungrouped` exactly when it is in no group other than `all`. */
function findMemberships({ groups }: Host, parents: Parents): string[] {
  const named = [...groups].filter((name) => name !== "all" && name !== "ungrouped");
  const all = new Set(named.length === 0 ? ["ungrouped"] : named);
  for (const name of all) for (const parent of parents.get(name) ?? []) all.add(parent);
  return [...all];
}

/** Returns the length of the longest path from `all` to each group, or undefined after reporting a problem. */
function measureDepths(
  { groups }: Inventory,
  parents: Parents,
  problems: Problems,
): ReadonlyMap<string, number> | undefined {
  const depths = new Map<string, number>();
  const measure = (name: string, below: readonly string[]): number | undefined => {
    const known = depths.get(name);
    const isCycle = below.includes(name);
    if (isCycle || below.length + (known ?? 0) > depthMax) {
      const link = groups.get(name)?.children.get(below.at(-1) ?? "");
      problems.refuse(
        link ??
          groups
            .get(below.at(-1) ?? "")
            ?.children.values()
            .next().value,
        {
          what: `group ${name} cannot be used`,
          why: isCycle ? "it is its own ancestor" : `groups are nested more than ${depthMax} deep`,
          remedy: "remove one of the child group entries",
        },
      );
      return undefined;
    }
    if (known !== undefined) return known;
    let depth = 0;
    for (const parent of parents.get(name) ?? []) {
      const above = measure(parent, [...below, name]);
      if (above === undefined) return undefined;
      depth = Math.max(depth, above + 1);
    }
    depths.set(name, depth);
    return depth;
  };
  return [...groups.keys()].every((name) => measure(name, []) !== undefined) ? depths : undefined;
}
