// A repository can have the backups of other swarms. One of those may be a lost swarm whose data the user wants back.

import type { BackupEntry } from "@swarmkit/proto/types";
import { offboardingRecords } from "@swarmkit/spec/access";
import { formatBackupTime, swarmKey } from "@swarmkit/spec/backups";
import { nameSome } from "@swarmkit/spec/parse";
import { adviseRecovery } from "@swarmkit/spec/text";
import type { Refusal } from "../lib/outcome.ts";
import { listRecords } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";
import { obstacle } from "./backup-plan.ts";
import { type Catalog, type ResticSnapshot, readCatalog } from "./catalog.ts";

/** restic's host is a swarm's ID, with this suffix after a recovery. */
export const recoveredSuffix = ".recovered";

const sharing = "only if several swarms share the repository on purpose";

/** Only `others` has the backups of other swarms, so that no job can expire, verify or choose one. */
export function readCatalogOf(
  swarmId: string,
  snapshots: readonly (ResticSnapshot & { readonly hostname: string })[],
): Catalog {
  const bySwarm = Map.groupBy(snapshots, ({ hostname }) => hostname.replace(recoveredSuffix, ""));
  const others = [...bySwarm]
    .filter(([id]) => id !== swarmId)
    .flatMap(([id, own]) => readCatalog(own).complete.map((it) => ({ ...it, otherSwarmId: id })))
    .sort((left, right) => left.timeMs - right.timeMs);
  return { ...readCatalog(bySwarm.get(swarmId) ?? []), others };
}

/** Returns the backups that an ID can select, oldest first. */
export function listRestorable({ complete, others = [] }: Catalog): readonly BackupEntry[] {
  return [...complete, ...others].sort((left, right) => left.timeMs - right.timeMs);
}

/** A swarm that has backups in the repository has passed this check before. */
export function checkUnshared(view: ReadView, catalog: Catalog): Refusal | undefined {
  const { complete, others = [] } = catalog;
  const latest = others.at(-1);
  if (latest === undefined || complete.length > 0) return undefined;
  const services = others.map(({ service }) => service).filter((it) => it !== swarmKey);
  const contents = services.length > 0 ? `, with ${nameSome([...new Set(services)])}` : "";
  const found = `swarm ${latest.otherSwarmId}${contents}, last on ${formatBackupTime(latest.timeMs)}`;
  return obstacle(
    `the repository has the backups of another swarm (${found}); ${advise(view)}; ${sharing}, add --share-repository`,
  );
}

/** For a repository that exists, and that no password opens. */
export function explainLocked(view: ReadView, error: string): string {
  // A removal retires the passwords of the swarm's own repositories.
  if ([...listRecords(view, offboardingRecords).values()].some((it) => it.hadBackups))
    return `the repository exists, and is another swarm's or was retired by 'swarmctl user offboard' (${error}); choose a new location, or set RESTIC_PASSWORD from that repository's kit`;
  return `the repository exists, and may have the backups of another swarm (${error}); ${advise(view)}; ${sharing}, set RESTIC_PASSWORD and add --share-repository`;
}

function advise(view: ReadView): string {
  const isAlone = view.find("node", { by: "all" }).length < 2;
  return `${adviseRecovery("RECOVERY-KIT", isAlone)}; otherwise choose another location`;
}
