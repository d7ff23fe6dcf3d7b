// Which versions of its secrets a stack has left behind. The leader keeps the list in an internal secret, because a
// version's digest could confirm a guess of its data.

import type { SecretReference, SecretSpec, ServiceSpec } from "@swarmkit/proto/types";
import { otherMarkers, readLabel } from "../labels.ts";
import { keepProjectRow, readSetting } from "../policies/defaults.ts";
import { escapeKey } from "../records/record-kind.ts";
import { seriesOf, versionPrefixLengthMax } from "../stack/version-names.ts";
import { findCluster, type SwarmState } from "../swarm-state.ts";
import { decodeUtf8 } from "../template/index.ts";

export interface SecretVersion {
  /** The part of the name that all versions share. */
  readonly series: string;
  /** The digest of the data or, for a secret from a client that records none, the secret's ID. */
  readonly identity: string;
}

export interface SecretHistory {
  readonly series: string;
  /** Empty if a secret of another series has taken its place. */
  readonly current: string;
  /** Oldest first. */
  readonly replaced: readonly string[];
}

export function keepsProject(state: SwarmState, spec: ServiceSpec): boolean {
  return readSetting(keepProjectRow, spec, findCluster(state)?.spec);
}

export function secretHistoriesName(stack: string): string {
  return `stack-secrets/${escapeKey(stack)}`;
}

/** Only a manager's store has any. */
export function readSecretHistories(state: SwarmState, stack: string): readonly SecretHistory[] {
  const data = state.get("secret", secretHistoriesName(stack))?.spec.data;
  return data?.length ? JSON.parse(decodeUtf8(data) ?? "[]") : [];
}

export function toSecretVersion(id: string, spec: Pick<SecretSpec, "annotations">): SecretVersion {
  return {
    series: seriesOf({ spec }).slice(0, versionPrefixLengthMax),
    identity: readLabel(spec.annotations.labels, otherMarkers.content) ?? id,
  };
}

/** Returns the secrets that `spec` refers to, and `other` does not. */
export function listSecretsBeyond(
  spec: ServiceSpec | undefined,
  other: ServiceSpec | undefined,
): readonly SecretReference[] {
  const known = new Set(other?.task.container?.secrets.map(({ secretId }) => secretId));
  return (spec?.task.container?.secrets ?? []).filter(({ secretId }) => !known.has(secretId));
}
