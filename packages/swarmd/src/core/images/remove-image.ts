// Removes a name of a pushed image or a stack's share in it, and the image once nobody has it.
import type { RemoveImageRequest } from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import {
  findPushedDigest,
  findUsers,
  imageRecords,
  isPushedImage,
  listImageUses,
  listOwners,
  type TagRecord,
  tagKey,
  tagRecords,
  toPushedName,
} from "@swarmkit/spec/images";
import { listImages } from "@swarmkit/spec/pods";
import { stackRecords } from "@swarmkit/spec/releases";
import { stackOf } from "@swarmkit/spec/stack";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { localPrincipal, type Principal } from "../model/principal.ts";
import { changeRecord, findRecord, listRecords, removeRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { type ImageScope, toImageScope } from "./image-owners.ts";

interface Selection {
  readonly digest: string;
  /** The names to remove. */
  readonly tags: readonly TagRecord[];
  /** The stacks that give the image up unless they have another name for it. Undefined for all. */
  readonly stacks: readonly string[] | undefined;
}

export function removeImage(
  transaction: WriteTransaction,
  request: Omit<RemoveImageRequest, "stack"> & { readonly stack?: string },
  principal: Principal = localPrincipal,
): Outcome<object> {
  const scope = toImageScope(principal, request.stack ?? "");
  const { granted, stack } = scope;
  const name = request.name === "" ? undefined : (toPushedName(request.name) ?? request.name);
  const all = [...listRecords(transaction, tagRecords).values()];
  const selected = select(all, name, request.digest, scope);
  if (!selected.ok) return selected;
  const { digest, stacks, tags } = selected.value;
  const record = findRecord(transaction, imageRecords, digest);
  const kept = all.filter((tag) => tag.digest === digest && !tags.includes(tag));
  const owners = record === undefined ? [] : listOwners(record);
  const leaving = owners.filter(
    (owner) => (stacks?.includes(owner) ?? true) && !kept.some((tag) => tag.stack === owner),
  );
  const isSwarmWide = granted === undefined && stack === "";
  if (record === undefined || (!isSwarmWide && tags.length + leaving.length === 0)) {
    const place = isSwarmWide ? "" : ` in stack ${stack || granted?.join(" or ")}`;
    return refuse("not-found", `image ${name ?? digest} not found${place}`);
  }
  const staying = owners.filter((owner) => !leaving.includes(owner));
  const isShared = record.isShared && (!isSwarmWide || kept.some((tag) => tag.stack === ""));
  const isLast =
    kept.length + staying.length === 0 && !isShared && (record.isPrivate || granted === undefined);
  const loss = { digest, tags, stacks: isLast ? undefined : leaving };
  const use = describeUse(transaction, loss, granted);
  if (use !== undefined) return refuse("failed-precondition", `image ${name ?? digest} is ${use}`);
  for (const tag of tags) removeRecord(transaction, tagRecords, tagKey(tag.name, tag.stack));
  if (!isLast)
    changeRecord(transaction, imageRecords, digest, { isShared, stacks: staying.join() });
  // An image that a task still has keeps its owners, so that it counts toward their limit.
  else if (!findRunningDigests(transaction).has(digest))
    removeRecord(transaction, imageRecords, digest);
  return succeed({});
}

function select(
  all: readonly TagRecord[],
  name: string | undefined,
  digest: string,
  { granted, stack }: ImageScope,
): Outcome<Selection> {
  const stacks = stack === "" ? granted : [stack];
  // Only an administrator removes the swarm-wide name of a build.
  const ownerOf = (tag: TagRecord): string => tag.stack || (granted ? "" : tag.builtFor);
  const removable = all.filter((tag) => stacks?.includes(ownerOf(tag)) ?? true);
  if (name === undefined)
    return succeed({ digest, stacks, tags: removable.filter((tag) => tag.digest === digest) });
  const named = removable.filter((tag) => tag.name === name);
  const preferred = named.filter((tag) => (tag.stack === "") === (stacks === undefined));
  const candidates = preferred.length > 0 ? preferred : named;
  const [chosen, other] = candidates;
  if (chosen === undefined) return succeed({ digest: "", stacks, tags: [] });
  if (other !== undefined) {
    const owners = candidates.map(ownerOf).sort().join(", ");
    return refuse("invalid-argument", `image ${name} exists in stacks ${owners}; use --stack`);
  }
  const tags = named.filter(
    (tag) => tag.digest === chosen.digest && ownerOf(tag) === ownerOf(chosen),
  );
  return succeed({ digest: chosen.digest, stacks: [ownerOf(chosen)], tags });
}

/** Says which services would lose the image or its name. A deployer learns only the names of its own services. */
function describeUse(
  view: ReadView,
  { digest, stacks, tags }: Selection,
  granted: readonly string[] | undefined,
): string | undefined {
  const services = view.find("service", { by: "all" });
  const records = listRecords(view, stackRecords);
  const byStack = Map.groupBy(services, (service) => stackOf(service) ?? "");
  const users = [...byStack].flatMap(([stack, members]) => {
    // Without the name, the next deployment would look for the image in a public registry.
    const isLost = (image: string): boolean =>
      (stacks?.includes(stack) ?? true) ||
      tags.some((tag) => ["", stack].includes(tag.stack) && tag.name === toPushedName(image));
    return listImageUses(members, records)
      .filter(({ image }) => findPushedDigest(image) === digest && isLost(image))
      .map(({ service }) => (granted?.includes(stack) === false ? "(another stack's)" : service));
  });
  if (users.length === 0) return undefined;
  const state = findUsers(services).has(digest) ? "in use by" : "kept for a stack rollback of";
  return `${state} the following services: ${[...new Set(users)].sort().join(", ")}`;
}

/** After several paused updates, a task can be older than its service's previous spec. */
export function findRunningDigests(view: ReadView): ReadonlySet<string | undefined> {
  const images = view
    .find("task", { by: "all" })
    .filter(({ status }) => !isTerminal(status.state))
    .flatMap(({ spec }) => listImages(spec));
  return new Set(images.filter(isPushedImage).map(findPushedDigest));
}
