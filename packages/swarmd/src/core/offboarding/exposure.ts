// Compares the swarm's secrets with those that a removed administrator could know.
import type { Cluster } from "@swarmkit/proto/types";
import type { OffboardingRecord } from "@swarmkit/spec/access";
import { decodeUtf8 } from "@swarmkit/spec/template";
import { findKit, findRepository, listPasswords } from "../backups/repository.ts";
import { formatUnlockKey, unlockKeyOf } from "../model/unlock-key.ts";
import { isDrill } from "../records/drill.ts";
import type { ReadView } from "../store/types.ts";
import type { UserContext } from "../users/keys.ts";

type Hash = UserContext["hash"];

export function savesBackups(view: ReadView): boolean {
  return findKit(view).ok && !isDrill(view);
}

/** A new password does not protect an old repository, because it only wraps the same master key. */
export function canReadBackups(view: ReadView, record: OffboardingRecord): boolean {
  const kit = findKit(view);
  if (!kit.ok || isDrill(view)) return false;
  const { id } = findRepository(view);
  const place = listPasswords(view).indexOf(kit.value["RESTIC_PASSWORD"] ?? "");
  return place < record.passwordCount || listExposedRepositories(record).includes(id);
}

export function listExposedRepositories(record: OffboardingRecord): readonly string[] {
  return [...new Set([...record.earlierRepositoryIds, record.repositoryId])].filter(Boolean);
}

/** A rotation would replace such a CA with one that the swarm generates. */
export function hasExternalCa({ rootCa, spec }: Cluster): boolean {
  return rootCa.caKey.length === 0 || spec.caConfig.externalCas.length > 0;
}

/** Returns the digest of the current root, and then that of the root that is replacing it. */
export function digestRoots({ rootCa }: Cluster, hash: Hash): readonly string[] {
  const roots = [rootCa.caCert, rootCa.rootRotation?.caCert].filter((it) => it !== undefined);
  return roots.map((pem) => hash(decodeUtf8(pem) ?? ""));
}

export function findRootState(
  cluster: Cluster,
  { roots }: OffboardingRecord,
  hash: Hash,
): "due" | "running" | "done" {
  const isNew = digestRoots(cluster, hash).map((it) => !roots.includes(it));
  if (isNew.every(Boolean)) return "done";
  return isNew[1] ? "running" : "due";
}

/** Empty without autolock. */
export function digestUnlockKey(cluster: Cluster, hash: Hash): string {
  const { key } = unlockKeyOf(cluster);
  return key === undefined ? "" : hash(formatUnlockKey(key));
}
