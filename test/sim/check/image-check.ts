// Checks that every pushed image that a name, a service or a live task refers to has its record.
import { imageRecords, tagRecords } from "../../../packages/spec/src/images/index.ts";
import { isTerminal } from "../../../packages/spec/src/index.ts";
import { listRecords } from "../../../packages/swarmd/src/core/records/records.ts";
import type {
  Commit,
  ReadView,
  StoreEvent,
} from "../../../packages/swarmd/src/core/store/types.ts";
import { Violation } from "../engine/world.ts";

export function checkImages({ events }: Commit, view: ReadView): void {
  if (!events.some(mayBreakReference)) return;
  const images = listRecords(view, imageRecords);
  for (const [digest, user] of listImageUsers(view)) {
    if (!images.has(digest))
      throw new Violation("images in use", `${user} needs image ${digest}, which is gone`);
  }
}

/** Returns one user of each image that has any, by digest. Only pushed images have digests in the simulator. */
export function listImageUsers(view: ReadView): ReadonlyMap<string, string> {
  const users = new Map<string, string>();
  const add = (reference: string | undefined, user: string): void => {
    const digest = reference?.split("@")[1];
    if (digest !== undefined) users.set(digest, user);
  };
  for (const { digest, name } of listRecords(view, tagRecords).values()) users.set(digest, name);
  for (const { previousSpec, spec } of view.find("service", { by: "all" })) {
    add(previousSpec?.task.container?.image, `a rollback of ${spec.annotations.name}`);
    add(spec.task.container?.image, spec.annotations.name);
  }
  for (const { id, spec, status } of view.find("task", { by: "all" })) {
    if (!isTerminal(status.state)) add(spec.container?.image, `task ${id}`);
  }
  return users;
}

function mayBreakReference({ kind, object, table }: StoreEvent): boolean {
  if (table === "resource") return kind === "remove" && object.kind === imageRecords.kind;
  return (
    table === "task" && kind === "create" && object.spec.container?.image.includes("@") === true
  );
}
