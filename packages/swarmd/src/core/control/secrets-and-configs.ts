// Control API handlers for secrets and configs, which follow the same rules. Only their labels can be updated, so the
// stored data always matches what running tasks received.
import type {
  Config,
  ConfigSpec,
  CreateConfigRequest,
  CreateConfigResponse,
  CreateSecretRequest,
  CreateSecretResponse,
  GetConfigRequest,
  GetConfigResponse,
  GetSecretRequest,
  GetSecretResponse,
  ListConfigsRequest,
  ListConfigsResponse,
  ListSecretsRequest,
  ListSecretsResponse,
  Message,
  RemoveConfigRequest,
  RemoveConfigResponse,
  RemoveSecretRequest,
  RemoveSecretResponse,
  Secret,
  SecretSpec,
  TaskSpec,
  UpdateConfigRequest,
  UpdateConfigResponse,
  UpdateSecretRequest,
  UpdateSecretResponse,
  Version,
} from "@swarmkit/proto/types";
import { checkConfigSpec, checkSecretSpec } from "@swarmkit/spec";
import { readIntent } from "@swarmkit/spec/admission";
import { isEqual } from "../lib/equal.ts";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { emptyMeta } from "../model/empty.ts";
import { listObjectClaims } from "../records/claims.ts";
import type { ReadView, Tables, WriteTransaction } from "../store/types.ts";
import type { ControlContext } from "./context.ts";
import { findFileUsers } from "./file-users.ts";
import { createOwned, getById, mapValue, traitsOf } from "./find-objects.ts";
import { invalidArgument, toOutcome } from "./refusals.ts";
import { selectAny } from "./select.ts";

type Kind = "secret" | "config";

export function getSecret(
  { secretId }: GetSecretRequest,
  view: ReadView,
): Outcome<GetSecretResponse> {
  return mapValue(getById(view, "secret", secretId), withoutData);
}

/** Omits internal secrets, which only the managers use. */
export function listSecrets(
  { filters }: ListSecretsRequest,
  view: ReadView,
): Outcome<ListSecretsResponse> {
  const secrets = selectAny(view, traitsOf("secret"), filters).filter(({ internal }) => !internal);
  return succeed({ secrets: secrets.map(redactSecret) });
}

export function createSecret(
  request: CreateSecretRequest,
  tx: WriteTransaction,
  context: ControlContext,
): Outcome<CreateSecretResponse> {
  const { spec } = request;
  if (spec === undefined) return invalidArgument;
  const refusal = checkSecretSpec(spec) ?? context.driverRefusal;
  if (refusal !== undefined) return refusal;
  const secret: Secret = { id: context.ids(), meta: emptyMeta, spec, internal: false };
  return mapValue(createOwned("secret", secret, request, tx, context), withoutData);
}

export function updateSecret(
  { secretId, secretVersion, spec }: UpdateSecretRequest,
  tx: WriteTransaction,
): Outcome<UpdateSecretResponse> {
  return mapValue(
    updateLabels("secret", { id: secretId, version: secretVersion, spec }, tx),
    withoutData,
  );
}

export function removeSecret(
  request: RemoveSecretRequest,
  tx: WriteTransaction,
): Outcome<RemoveSecretResponse> {
  const { secretId } = request;
  const secret = tx.get("secret", secretId);
  const volume = tx
    .find("volume", { by: "all" })
    .find(({ spec }) => spec.secrets.some((used) => used.secret === secretId));
  if (secret !== undefined && volume !== undefined) {
    // The volume's plugin may need the secret until the volume is deleted. SwarmKit does not check this.
    const user = `volume ${volume.spec.annotations.name}`;
    const { name } = secret.spec.annotations;
    return refuse("invalid-argument", `secret '${name}' is in use by ${user}`);
  }
  return remove("secret", secretId, request, tx, ({ container }) =>
    (container?.secrets ?? []).some((reference) => reference.secretId === secretId),
  );
}

export function getConfig(
  { configId }: GetConfigRequest,
  view: ReadView,
): Outcome<GetConfigResponse> {
  return mapValue(getById(view, "config", configId), (config) => ({ config }));
}

export function listConfigs(
  { filters }: ListConfigsRequest,
  view: ReadView,
): Outcome<ListConfigsResponse> {
  return succeed({ configs: selectAny(view, traitsOf("config"), filters) });
}

export function createConfig(
  request: CreateConfigRequest,
  tx: WriteTransaction,
  context: ControlContext,
): Outcome<CreateConfigResponse> {
  const { spec } = request;
  if (spec === undefined) return invalidArgument;
  const refusal = checkConfigSpec(spec);
  if (refusal !== undefined) return refusal;
  const config: Config = { id: context.ids(), meta: emptyMeta, spec };
  return mapValue(createOwned("config", config, request, tx, context), (created) => ({
    config: created,
  }));
}

export function updateConfig(
  { configId, configVersion, spec }: UpdateConfigRequest,
  tx: WriteTransaction,
): Outcome<UpdateConfigResponse> {
  const change = { id: configId, version: configVersion, spec };
  return mapValue(updateLabels("config", change, tx), (config) => ({ config }));
}

export function removeConfig(
  request: RemoveConfigRequest,
  tx: WriteTransaction,
): Outcome<RemoveConfigResponse> {
  const { configId } = request;
  return remove("config", configId, request, tx, ({ container }) =>
    (container?.configs ?? []).some((reference) => reference.configId === configId),
  );
}

/** Returns the secret without its data, which is never returned to API clients. */
export function redactSecret(secret: Secret): Secret {
  return { ...secret, spec: { ...secret.spec, data: new Uint8Array() } };
}

function withoutData(secret: Secret): { readonly secret: Secret } {
  return { secret: redactSecret(secret) };
}

interface LabelChange {
  readonly id: string;
  readonly version: Version | undefined;
  readonly spec: SecretSpec | ConfigSpec | undefined;
}

/** Empty data means "unchanged", because clients cannot read a secret's data to send it back. */
function updateLabels<K extends Kind>(
  kind: K,
  { id, version, spec }: LabelChange,
  tx: WriteTransaction,
): Outcome<Tables[K]> {
  if (id === "" || version === undefined || spec === undefined) return invalidArgument;
  const found = getById(tx, kind, id);
  if (!found.ok) return found;
  const object = found.value;
  const { annotations, data } = object.spec;
  const isSameData = spec.data.length === 0 || isEqual(spec.data, data);
  if (spec.annotations.name !== annotations.name || !isSameData) {
    return refuse("invalid-argument", "only updates to Labels are allowed");
  }
  const changed = {
    ...object,
    meta: { ...object.meta, version },
    spec: { ...object.spec, annotations: { ...annotations, labels: spec.annotations.labels } },
  };
  return toOutcome(tx.update(kind, changed), () => tx.get(kind, id) ?? changed);
}

function remove(
  kind: Kind,
  id: string,
  request: Message,
  tx: WriteTransaction,
  isUsedBy: (spec: TaskSpec) => boolean,
): Outcome<object> {
  const found = getById(tx, kind, id);
  if (!found.ok) return found;
  // The `stack rm` of a client that knows no loans sends the same request as `secret rm`.
  const loan = listObjectClaims(tx, kind, found.value).find(({ isPinned }) => isPinned);
  if (loan !== undefined && readIntent(request)?.isReviewed !== true) {
    const release = `swarmctl stack release ${loan.stack} ${kind}/${loan.name}`;
    return refuse(
      "failed-precondition",
      `${kind} '${loan.name}' is lent to stack ${loan.stack}: to delete it, run '${release}' first`,
    );
  }
  const users = findFileUsers(tx, (task) => isUsedBy(task) || refersTo(task, id));
  if (users.length === 0) return toOutcome(tx.remove(kind, id), () => ({}));
  const names = users.map(({ service }) => service.spec.annotations.name).join(", ");
  const plural = users.length === 1 ? "" : "s";
  const { name } = found.value.spec.annotations;
  const [reason] = users.flatMap((user) => user.reason ?? []);
  const text = `${kind} '${name}' is in use by the following service${plural}: ${names}`;
  return refuse("invalid-argument", reason === undefined ? text : `${text} (${reason})`);
}

function refersTo({ resourceReferences }: TaskSpec, id: string): boolean {
  return resourceReferences.some(({ resourceId }) => resourceId === id);
}
