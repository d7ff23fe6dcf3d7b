import type { Mount } from "@swarmkit/proto/types";
import type { Member } from "./members.ts";

/** Returns a container's mounts, including those that it gets through `volumes_from`. */
export function listMounts(members: readonly Member[], name: string): readonly Mount[] {
  const byMember = new Map<string, readonly Mount[]>();
  for (const member of members) {
    const shared = member.volumesFrom.flatMap((text) => {
      const [other = "", mode] = text.split(":");
      return (byMember.get(other) ?? []).map((it) => (mode ? { ...it, readonly: true } : it));
    });
    const all = [...shared, ...(member.spec.container?.mounts ?? [])];
    byMember.set(member.name, [...new Map(all.map((it) => [it.target, it])).values()]);
  }
  return byMember.get(name) ?? [];
}
