// Brings back a removed service or stack. The steps are rehearsed on a copy of the store, so a refusal changes nothing.
import type {
  BackupEntry,
  PlannedChange,
  RecreateServicesRequest,
  RecreateServicesResponse,
} from "@swarmkit/proto/types";
import { imageRecords, parseBlobs } from "@swarmkit/spec/images";
import {
  findLive,
  type Member,
  Recreation,
} from "../../../core/backups/restores/recreate-services.ts";
import {
  listObjects,
  listPushedDigests,
  recreateObject,
} from "../../../core/backups/restores/saved-objects.ts";
import { findSavedServices, type Search } from "../../../core/backups/restores/saved-services.ts";
import type { ControlContext } from "../../../core/control/context.ts";
import { findRecord } from "../../../core/records/records.ts";
import { createRoot, RootView } from "../../../core/store/root.ts";
import { fromSnapshot } from "../../../core/store/snapshot.ts";
import type { ReadView } from "../../../core/store/types.ts";
import { messageOf } from "../../base/message-of.ts";
import { unwrap } from "../../base/refusal-error.ts";
import type { CatalogContext } from "./catalog-requests.ts";
import { readState } from "./fetch-swarm.ts";
import type { JobContext } from "./job-context.ts";
import { restoreBlobs } from "./restore-images.ts";

interface RecreateContext extends CatalogContext {
  readonly control: { contextFor(change: PlannedChange): Promise<ControlContext> };
  readonly isDryRun?: boolean;
}

export async function recreateSaved(
  request: RecreateServicesRequest,
  context: RecreateContext,
): Promise<RecreateServicesResponse> {
  const { author, catalog, control, isDryRun, store } = context;
  const search = findSavedServices(request, catalog, store.view());
  const found = unwrap(await runSearch(context, search, request.name));
  const members: Member[] = [];
  for (const saved of found.members) {
    const change = { createdId: "", createService: { spec: saved.service.spec } };
    members.push({ ...saved, context: await control.contextFor(change) });
  }
  const missing = members.filter((it) => findLive(store.view(), it) === undefined);
  const apply = async (write: typeof store.write): Promise<RecreateServicesResponse> => {
    const warnings = [...found.warnings];
    // Together, the secrets and configs can exceed the size of a transaction.
    for (const member of missing)
      for (const saved of listObjects(member))
        if (saved.kind !== "network" || request.copyName === "")
          warnings.push(...unwrap(await write((tx) => recreateObject(saved, tx, member.context))));
    const response = unwrap(await write((tx) => new Recreation(request, tx).run(members)));
    return { ...response, warnings: [...warnings, ...response.warnings] };
  };
  const scratch = unwrap(await store.scratch());
  const plan = await apply(async (change) => scratch(change));
  if (isDryRun) return plan;
  for (const member of missing)
    if ((await fetchImages(context, member)) > 0 && !request.force)
      throw new Error(
        `cannot restore the pushed image of ${member.service.spec.annotations.name}; check the manager's disk space, push the image again, or add --force`,
      );
  return await apply((change) => store.write(change, author));
}

export async function runSearch<T>(
  { restic }: JobContext,
  search: Search<T>,
  name: string,
): Promise<T> {
  const read = async (backup: BackupEntry): Promise<ReadView> => {
    const { store } = await readState(restic, backup).catch((error: unknown) => {
      const what = `cannot read backup ${backup.id} of the swarm: ${messageOf(error)}`;
      throw new Error(`${what}; fix the cause, or choose an earlier time with --at`);
    });
    // Tasks are most of a large swarm's state.
    const tasks = store.tasks.filter((it) => it.serviceAnnotations.name.startsWith(name));
    return new RootView(fromSnapshot({ ...store, tasks }, createRoot()).root);
  };
  const states = new Map<BackupEntry, ReadView>();
  let step = search.next();
  while (!step.done) {
    const state = states.get(step.value) ?? (await read(step.value));
    states.set(step.value, state);
    step = search.next(state);
  }
  return step.value;
}

/** Returns how many blobs are still missing. */
async function fetchImages(context: JobContext, member: Member): Promise<number> {
  const images = listPushedDigests(member).flatMap(
    (it) => findRecord(member.state, imageRecords, it) ?? [],
  );
  const lost = new Map<string, number>();
  for (const blob of images.flatMap(parseBlobs)) {
    // No record refers to the blob yet.
    context.blobs.keeper.lease(blob.digest);
    await context.blobs.keeper.copy(blob).catch(() => lost.set(blob.digest, blob.size));
  }
  return await restoreBlobs(context, member.source, lost, `images-${context.ids()}`);
}
