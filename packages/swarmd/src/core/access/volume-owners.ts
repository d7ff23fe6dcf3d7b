// Says which stack the data of a local volume belongs to. The record lasts as long as a node has a copy.
import type { Service } from "@swarmkit/proto/types";
import { listCopies } from "@swarmkit/spec/data-model";
import { anonymousVolumeName } from "@swarmkit/spec/local-data";
import { listAdoptedVolumes } from "@swarmkit/spec/local-data-operations";
import type { CopyRecord } from "@swarmkit/spec/records";
import { stackOf } from "@swarmkit/spec/stack";
import { listClaims, putClaim, removeClaims } from "../records/claims.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { findOwner, findServiceStack, isNameOf } from "./ownership.ts";

/** A later writer takes a volume over only if the name is in its stack's namespace, so a temporary mount changes nothing. */
export function recordVolume(tx: WriteTransaction, name: string): void {
  if (anonymousVolumeName.test(name)) recordAdopted(tx, name);
  const prefix = name.slice(0, name.indexOf("_") + 1);
  // No deployer could mount it.
  if (prefix === "") return;
  const copies = listCopies(tx, name).filter(({ presence }) => presence !== "missing");
  const claims = listClaims(tx, "volume", name);
  const writers = copies.flatMap(({ serviceId }) => tx.get("service", serviceId) ?? []);
  const users = claims.length > 0 ? writers : [...writers, ...listMounters(tx, name, prefix)];
  const rightful = users.find((user) => isNameOf(tx, stackOf(user) ?? "", name));
  // Without a record, the data of a writer with the same prefix would later be taken for that stack's.
  const lookalike =
    claims.length > 0
      ? undefined
      : writers.find(({ spec }) => spec.annotations.name.startsWith(prefix));
  const spec = (rightful ?? lookalike)?.spec;
  const stack = spec ? (findServiceStack(tx, spec) ?? "") : claims[0]?.stack;
  removeClaims(
    tx,
    claims.filter((claim) => claim.stack !== stack || copies.length === 0),
  );
  if (stack === undefined || copies[0] === undefined) return;
  const creator = listClaims(tx, "service", spec?.annotations.name ?? "")[0]?.creator ?? "";
  const old = claims.find((claim) => claim.stack === stack);
  putClaim(tx, { kind: "volume", name, stack, creator, ...old, objectId: copies[0].dataId });
}

/** Only an administrator can mount such a volume before it has a claim. */
function recordAdopted(tx: WriteTransaction, name: string): void {
  const copies = listCopies(tx, name).filter(({ presence }) => presence !== "missing");
  if (copies.length === 0) removeClaims(tx, listClaims(tx, "volume", name));
  for (const { dataId, serviceId } of copies) {
    const spec = tx.get("service", serviceId)?.spec;
    const stack = spec && stackOf({ spec });
    const use = spec && listAdoptedVolumes(spec).find((it) => it.name === name);
    if (!stack || !use) continue;
    // A project that is adopted a second time has a new volume at the same path.
    for (const old of listClaims(tx, "volume"))
      if (old.name !== name && old.service === use.service && old.path === use.path)
        putClaim(tx, { ...old, path: "" });
    putClaim(tx, { kind: "volume", stack, objectId: dataId, ...use });
  }
}

function listMounters(view: ReadView, name: string, prefix: string): readonly Service[] {
  return view
    .find("service", { by: "name-prefix", prefix })
    .filter(({ spec }) => spec.task.container?.mounts.some(({ source }) => source === name));
}

export function isOwnData(view: ReadView, stack: string, { name, writer }: CopyRecord): boolean {
  const owner = findOwner(view, "volume", name);
  if (owner !== undefined) return owner === stack;
  if (writer === "") return true;
  const serviceName = writer.replace(/\.[^.]*$/, "");
  // Of data that was left behind under an older leader, only the names may remain. A restored copy's volume is named
  // after the original.
  const isNamedAfterWriter = name.startsWith(serviceName);
  const original = isNamedAfterWriter
    ? findOwner(view, "volume", name.slice(serviceName.length + 1))
    : undefined;
  if (original && original !== stack) return false;
  const [service] = view.find("service", { by: "name", name: serviceName });
  if (service !== undefined) return findServiceStack(view, service.spec) === stack;
  const recorded = findOwner(view, "service", serviceName);
  if (recorded !== undefined || !serviceName.startsWith(`${stack}_`)) return recorded === stack;
  // If `shop_eu_db` has written `shop_eu_data`, both probably belonged to a stack `shop_eu`.
  const longerPrefix = serviceName.slice(0, serviceName.indexOf("_", stack.length + 1) + 1);
  return longerPrefix === "" || !name.startsWith(longerPrefix) || isNamedAfterWriter;
}
