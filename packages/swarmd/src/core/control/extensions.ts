// Extensions register kinds of resources, which the swarm stores for its clients without interpreting them.
import type {
  CreateExtensionRequest,
  CreateExtensionResponse,
  Extension,
  GetExtensionRequest,
  GetExtensionResponse,
  RemoveExtensionRequest,
  RemoveExtensionResponse,
} from "@swarmkit/proto/types";
import { type Outcome, refuse } from "../lib/outcome.ts";
import { emptyMeta } from "../model/empty.ts";
import { toNameKey } from "../store/schema.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import type { ControlContext } from "./context.ts";
import { getById, mapValue } from "./find-objects.ts";
import { toOutcome } from "./refusals.ts";

/** Maximum number of resources listed in an error message. */
const namedMax = 10;

export function getExtension(
  { extensionId }: GetExtensionRequest,
  view: ReadView,
): Outcome<GetExtensionResponse> {
  return mapValue(getById(view, "extension", extensionId), (extension) => ({ extension }));
}

export function createExtension(
  { annotations, description }: CreateExtensionRequest,
  tx: WriteTransaction,
  context: ControlContext,
): Outcome<CreateExtensionResponse> {
  if (annotations === undefined || annotations.name === "") {
    return refuse("invalid-argument", "extension name must be provided");
  }
  const extension: Extension = { id: context.ids(), meta: emptyMeta, annotations, description };
  const created = tx.create("extension", extension);
  if (!created.ok && created.reason === "name-conflict") {
    return refuse("already-exists", `extension ${annotations.name} already exists`);
  }
  return toOutcome(created, () => ({ extension: tx.get("extension", extension.id) }));
}

/** Fails while resources of this kind exist. Kinds are compared case-insensitively, as in the store. */
export function removeExtension(
  { extensionId }: RemoveExtensionRequest,
  tx: WriteTransaction,
): Outcome<RemoveExtensionResponse> {
  const found = getById(tx, "extension", extensionId);
  if (!found.ok) return found;
  const { name } = found.value.annotations;
  const users = tx
    .find("resource", { by: "all" })
    .filter(({ kind }) => toNameKey(kind) === toNameKey(name));
  if (users.length === 0) return toOutcome(tx.remove("extension", extensionId), () => ({}));
  const names = users.slice(0, namedMax).map(({ annotations }) => annotations.name);
  const plural = names.length === 1 ? "" : "s";
  return refuse(
    "invalid-argument",
    `extension '${name}' is in use by the following resource${plural}: ${names.join(", ")}`,
  );
}
