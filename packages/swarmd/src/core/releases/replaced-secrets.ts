// Remembers the secrets that a stack's services have left, also once their objects are pruned.

import type { SecretReference, ServiceSpec } from "@swarmkit/proto/types";
import {
  keepsProject,
  listSecretsBeyond,
  readSecretHistories,
  type SecretVersion,
  secretHistoriesName,
  toSecretVersion,
} from "@swarmkit/spec/deployments";
import { stackOf } from "@swarmkit/spec/stack";
import { isEqual } from "../lib/equal.ts";
import { putInternalSecret } from "../records/internal-secrets.ts";
import type { WriteTransaction } from "../store/types.ts";

/** For each secret or variable. */
export const replacedValuesMax = 10;
const seriesMax = 500;
/** A digest has 12 characters and an ID 25, but a client can write any label. */
const identityLengthMax = 64;

/** Call it for a new spec, but not for a rollback: the version that a rollback leaves may well return. */
export function recordReplacedSecrets(
  tx: WriteTransaction,
  before: ServiceSpec | undefined,
  after: ServiceSpec,
): void {
  const stack = stackOf({ spec: after });
  const gained = listSecretsBeyond(after, before);
  if (stack === undefined || gained.length === 0 || !keepsProject(tx, after)) return;
  const describe = ({ secretId, file }: SecretReference) => {
    const spec = tx.get("secret", secretId)?.spec;
    const version = spec && toSecretVersion(secretId, spec);
    const isUsable = version !== undefined && version.identity.length <= identityLengthMax;
    return isUsable ? [{ ...version, target: file?.name }] : [];
  };
  const old = readSecretHistories(tx, stack);
  const histories = new Map(old.map((history) => [history.series, history]));
  const put = ({ identity, series }: SecretVersion, current: string): void => {
    const known = histories.get(series);
    const all = new Set([...(known?.replaced ?? []), known?.current ?? "", identity]);
    const replaced = [...all].filter((it) => it !== "" && it !== current);
    histories.set(series, { series, current, replaced: replaced.slice(-replacedValuesMax) });
  };
  const lost = listSecretsBeyond(before, after).flatMap(describe);
  for (const next of gained.flatMap(describe)) {
    for (const left of lost)
      if (left.series === next.series || left.target === next.target) put(left, "");
    put(next, next.identity);
  }
  const kept = [...histories.values()].slice(-seriesMax);
  if (!isEqual(kept, old)) putInternalSecret(tx, secretHistoriesName(stack), JSON.stringify(kept));
}
