import type { Service } from "@swarmkit/proto/types";
import { listImages } from "../pods/members.ts";
import { ownerIdOf } from "../releases/runs.ts";
import {
  type ImageUse,
  keptDeploymentsCount,
  parseImageUses,
  type StackRecord,
  selectKept,
} from "../releases/stack-revisions.ts";
import { stackOf } from "../stack/labels.ts";
import { findPushedDigest } from "./pushed-names.ts";

/** The revisions of all stacks, by the keys of their records. */
export type StackRecords = ReadonlyMap<string, StackRecord>;

/** Returns the images that the services run, or that a rollback of a service or of its stack would need. */
export function listImageUses(
  services: readonly Service[],
  records: StackRecords,
): readonly ImageUse[] {
  const own = services
    // A run needs its image only while it has a task, and tasks are counted separately.
    .filter(({ spec }) => ownerIdOf(spec) === undefined)
    .flatMap(({ spec, previousSpec }) =>
      [spec, previousSpec]
        .flatMap((one) => (one ? listImages(one.task) : []))
        .map((image) => ({ service: spec.annotations.name, image })),
    );
  // `docker stack rm` leaves the history behind, which must not keep images forever.
  const stacks = new Set(services.flatMap((service) => stackOf(service) ?? []));
  const recorded = [...stacks].flatMap((stack) => {
    const history = [...records]
      .flatMap(([key, record]) => (key.startsWith(`${stack}/`) ? [record] : []))
      .sort((left, right) => left.number - right.number);
    return selectKept(history, keptDeploymentsCount).flatMap(parseImageUses);
  });
  return [...own, ...recorded];
}

/** Returns, by the digest of a pushed image, the names of the services that run it or would roll back to it. */
export function findUsers(
  services: readonly Service[],
  records: StackRecords = new Map(),
): ReadonlyMap<string, readonly string[]> {
  const users = new Map<string, string[]>();
  for (const { service, image } of listImageUses(services, records)) {
    const digest = findPushedDigest(image);
    if (digest !== undefined)
      users.set(digest, [...new Set(users.get(digest)).add(service)].sort());
  }
  return users;
}
