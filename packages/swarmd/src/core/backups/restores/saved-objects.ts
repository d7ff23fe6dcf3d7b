// Brings back what a saved service refers to. Each step does nothing if its result exists, so it can be repeated.
import type { PlannedChange, ServiceSpec } from "@swarmkit/proto/types";
import { wantedNetworks } from "@swarmkit/spec";
import { withIntent } from "@swarmkit/spec/admission";
import { replaceIds } from "@swarmkit/spec/deployments";
import { directoryRecords, homeRecords } from "@swarmkit/spec/directories";
import { findPushedDigest, imageRecords, tagRecords } from "@swarmkit/spec/images";
import { otherMarkers } from "@swarmkit/spec/labels";
import { listImages } from "@swarmkit/spec/pods";
import type { RecordKind } from "@swarmkit/spec/records";
import { stackOf, versionPrefixLengthMax } from "@swarmkit/spec/stack";
import { serviceName } from "@swarmkit/spec/text";
import { applyChange } from "../../control/check-change.ts";
import type { ControlContext } from "../../control/context.ts";
import { isEqual } from "../../lib/equal.ts";
import { type Outcome, succeed } from "../../lib/outcome.ts";
import { listObjectClaims, looksManual, type ObjectKind, putClaim } from "../../records/claims.ts";
import { findRecord, listRecords, putRecord } from "../../records/records.ts";
import type { ReadView, Tables, WriteTransaction } from "../../store/types.ts";
import { obstacle } from "../backup-plan.ts";
import type { SavedService } from "./saved-services.ts";

interface SavedObject {
  readonly kind: ObjectKind;
  readonly object: Tables[ObjectKind];
  readonly user: SavedService;
}

const creations = { config: "createConfig", network: "createNetwork", secret: "createSecret" };

export function listObjects(user: SavedService): readonly SavedObject[] {
  const { spec } = user.service;
  const { configs = [], secrets = [] } = spec.task.container ?? {};
  const find = (kind: ObjectKind, id: string): readonly SavedObject[] => {
    const object = user.state.get(kind, id);
    return object === undefined ? [] : [{ kind, object, user }];
  };
  return [
    ...wantedNetworks(spec.task, spec).flatMap(({ target }) => find("network", target)),
    ...secrets.flatMap(({ secretId }) => find("secret", secretId)),
    ...configs.flatMap(({ configId }) => find("config", configId)),
  ];
}

/** Returns the object that can stand for the saved one. A secret or config must have the same data. */
function findPresent(
  view: ReadView,
  { kind, object }: SavedObject,
): Tables[ObjectKind] | undefined {
  const contentOf = ({ spec }: typeof object): unknown =>
    kind === "network" ? stackOf({ spec }) : { ...spec, annotations: undefined };
  return [object, toVersion(object)]
    .flatMap(({ spec }) => view.find(kind, { by: "name", name: spec.annotations.name }))
    .find((it) => isEqual(contentOf(it), contentOf(object)));
}

/** The name is that of a version, which a deployment can prune. Without a series, it never counts as the newest one. */
function toVersion<T extends Tables[ObjectKind]>(object: T): T {
  const { annotations } = object.spec;
  const suffix = object.meta.version.index.toString(16).padStart(12, "0");
  const name = `${annotations.name.slice(0, versionPrefixLengthMax)}-${suffix}`;
  const { [otherMarkers.series]: _, ...labels } = annotations.labels;
  return { ...object, spec: { ...object.spec, annotations: { ...annotations, name, labels } } };
}

/** Returns warnings. */
export function recreateObject(
  saved: SavedObject,
  tx: WriteTransaction,
  context: ControlContext,
): Outcome<readonly string[]> {
  if (findPresent(tx, saved) !== undefined) return succeed([]);
  const { kind, object, user } = saved;
  const title = `${kind} ${object.spec.annotations.name}`;
  const isTaken = tx.find(kind, { by: "name", name: object.spec.annotations.name }).length > 0;
  if (isTaken && kind === "network")
    return obstacle(`${title} has another owner now; remove that network first`);
  const { spec } = isTaken ? toVersion(object) : object;
  const { name } = spec.annotations;
  // Backups of releases up to 0.4.0 have no claims.
  const request = withIntent({ spec }, { isReviewed: !looksManual(user.state, kind, object) });
  const change: PlannedChange = { createdId: context.ids(), [creations[kind]]: request };
  const created = applyChange(change, tx, { ...context, ids: () => change.createdId });
  if (!created.ok) return obstacle(`cannot recreate ${title}: ${created.message}`);
  for (const claim of listObjectClaims(user.state, kind, object))
    if (claim.stack === stackOf(object) || claim.stack === stackOf(user.service))
      putClaim(tx, { ...claim, name, objectId: change.createdId });
  return succeed(
    isTaken ? [`${title} has other data now, so the saved one comes back as ${name}`] : [],
  );
}

/** Points the saved spec at the objects that the swarm has now. */
export function rebindSpec(view: ReadView, saved: SavedService): ServiceSpec {
  const ids = new Map(
    listObjects(saved).map((it) => [it.object.id, findPresent(view, it)?.id ?? ""]),
  );
  const [spec] = replaceIds([saved.service.spec], ids) as [ServiceSpec];
  const nameOf = (kind: ObjectKind, id: string): string =>
    view.get(kind, id)?.spec.annotations.name ?? "";
  const old = spec.task.container;
  const container = old && {
    ...old,
    secrets: old.secrets.map((it) => ({ ...it, secretName: nameOf("secret", it.secretId) })),
    configs: old.configs.map((it) => ({ ...it, configName: nameOf("config", it.configId) })),
  };
  const networks = spec.networks.map((it) => ({ ...it, target: ids.get(it.target) ?? it.target }));
  return { ...spec, networks, task: { ...spec.task, container } };
}

export function listPushedDigests({ service }: SavedService): readonly string[] {
  return listImages(service.spec.task).flatMap((image) => findPushedDigest(image) ?? []);
}

/** A record that exists is newer, so an image's name stays with a later push. */
export function recreateRecords(tx: WriteTransaction, saved: SavedService): void {
  const revive = <T>(kind: RecordKind<T>, isNeeded: (record: T, key: string) => boolean): void => {
    for (const [key, record] of listRecords(saved.state, kind))
      if (isNeeded(record, key) && !findRecord(tx, kind, key)) putRecord(tx, kind, key, record);
  };
  const digests = listPushedDigests(saved);
  revive(imageRecords, (_, digest) => digests.includes(digest));
  revive(tagRecords, ({ digest }) => digests.includes(digest));
  revive(homeRecords, (_, stack) => stack === stackOf(saved.service));
  revive(directoryRecords, ({ service }) => service === serviceName(saved.service));
}
