// Control API handlers for resources, whose kinds are registered by extensions. Their payloads are opaque to the swarm.
import type {
  Annotations,
  CreateResourceRequest,
  CreateResourceResponse,
  GetResourceRequest,
  GetResourceResponse,
  ListResourcesRequest,
  ListResourcesResponse,
  RemoveResourceRequest,
  RemoveResourceResponse,
  Resource,
  UpdateResourceRequest,
  UpdateResourceResponse,
} from "@swarmkit/proto/types";
import { readIntent } from "@swarmkit/spec/admission";
import { resourceKinds } from "@swarmkit/spec/labels";
import { checkRecordedRequest } from "@swarmkit/spec/local-data-operations";
import { type Outcome, refuse, refuseWith, succeed } from "../lib/outcome.ts";
import { emptyMeta } from "../model/empty.ts";
import { removeRevisionFiles } from "../releases/projects.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import type { ControlContext } from "./context.ts";
import { getById, mapValue } from "./find-objects.ts";
import { checkNewLoan } from "./host-loans.ts";
import { toOutcome } from "./refusals.ts";
import { selectAny, type Traits } from "./select.ts";

const traits: Traits<"resource"> = {
  table: "resource",
  name: ({ annotations }) => annotations.name,
  labels: ({ annotations }) => annotations.labels,
};

/** The fields of records that only the leader sets, by kind. */
const authorLabels: ReadonlyMap<string, readonly string[]> = new Map([
  [resourceKinds.stackRevision, ["author"]],
  [resourceKinds.revision, ["author", "nextAuthor"]],
]);

/** Replaces any author that a client has given. */
function withAuthors(
  kind: string,
  annotations: Annotations,
  authorFor: (label: string) => string,
): Annotations {
  const authors = authorLabels.get(kind)?.map((label) => [label, authorFor(label)]);
  if (authors === undefined) return annotations;
  return { ...annotations, labels: { ...annotations.labels, ...Object.fromEntries(authors) } };
}

export function getResource(
  { resourceId }: GetResourceRequest,
  view: ReadView,
): Outcome<GetResourceResponse> {
  return mapValue(getById(view, "resource", resourceId), (resource) => ({ resource }));
}

export function listResources(
  { filters }: ListResourcesRequest,
  view: ReadView,
): Outcome<ListResourcesResponse> {
  const kind = filters?.kind ?? "";
  const resources = selectAny(view, traits, filters);
  return succeed({ resources: resources.filter((it) => kind === "" || it.kind === kind) });
}

export function createResource(
  request: CreateResourceRequest,
  tx: WriteTransaction,
  context: ControlContext,
): Outcome<CreateResourceResponse> {
  const { annotations, kind, payload } = request;
  if (annotations === undefined || annotations.name === "") {
    return refuse("invalid-argument", "Resource must have a name");
  }
  if (kind === "") return refuse("invalid-argument", "Resource must belong to an Extension");
  const resource: Resource = {
    id: context.ids(),
    meta: emptyMeta,
    annotations: withAuthors(kind, annotations, () => tx.author),
    kind,
    payload,
  };
  const denial = checkRecordedRequest(tx, resource, readIntent(request));
  if (denial !== undefined) return refuseWith(denial.status, denial.finding);
  const unlendable = checkNewLoan(tx, resource);
  if (unlendable !== undefined) return unlendable;
  const created = tx.create("resource", resource);
  if (!created.ok && created.reason === "kind-unregistered") {
    return refuse("invalid-argument", `Kind ${kind} is not registered`);
  }
  if (!created.ok && created.reason === "name-conflict") {
    return refuse("already-exists", `A resource with name ${annotations.name} already exists`);
  }
  return toOutcome(created, () => ({ resource: tx.get("resource", resource.id) }));
}

/** Fields omitted from the request are left unchanged. */
export function updateResource(
  request: UpdateResourceRequest,
  tx: WriteTransaction,
): Outcome<UpdateResourceResponse> {
  const { resourceId, resourceVersion, annotations, payload } = request;
  if (resourceId === "" || resourceVersion === undefined) {
    return refuse("invalid-argument", "must include ID and version");
  }
  const found = getById(tx, "resource", resourceId);
  if (!found.ok) return found;
  const resource = found.value;
  if (annotations !== undefined && annotations.name !== resource.annotations.name) {
    return refuse("invalid-argument", "cannot change resource name");
  }
  // A client with a stale version must get the conflict, after which it reads the record again.
  const isCurrent = annotations && resourceVersion.index === resource.meta.version.index;
  const denial =
    isCurrent && checkRecordedRequest(tx, { ...resource, annotations }, readIntent(request));
  if (denial) return refuseWith(denial.status, denial.finding);
  const updated = tx.update("resource", {
    ...resource,
    meta: { ...resource.meta, version: resourceVersion },
    annotations: withAuthors(
      resource.kind,
      annotations ?? resource.annotations,
      (label) => resource.annotations.labels[label] ?? "",
    ),
    payload: payload ?? resource.payload,
  });
  // This is the only RPC for which SwarmKit returns a specific code for a stale version.
  if (!updated.ok) return refuse("invalid-argument", updated.message);
  return succeed({ resource: tx.get("resource", resourceId) });
}

export function removeResource(
  { resourceId }: RemoveResourceRequest,
  tx: WriteTransaction,
): Outcome<RemoveResourceResponse> {
  const found = getById(tx, "resource", resourceId);
  if (!found.ok) return found;
  const removed = tx.remove("resource", resourceId);
  if (removed.ok) removeRevisionFiles(tx, found.value);
  return toOutcome(removed, () => ({}));
}
