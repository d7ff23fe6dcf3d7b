// Resolves the secrets and configs that a service references.

import type { ConfigReference, FileTarget, SecretReference } from "@swarmkit/proto/types";
import { findNewest, versionPrefixLengthMax } from "@swarmkit/spec/stack";
import type { FileReference } from "../../base/parse/file-reference.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { ObjectKind } from "../../operations/command/define-command.ts";
import { notFound } from "../../operations/find-object.ts";
import { type Described, nameOf } from "../../stack/present.ts";

/** Resolves secret names to references. Throws CliError if a secret does not exist. */
export async function findSecrets(
  { client }: CommandContext,
  wanted: readonly FileReference[] = [],
): Promise<readonly SecretReference[]> {
  if (wanted.length === 0) return [];
  const filters = toFilters(wanted);
  const { secrets } = await client.call("ListSecrets", { filters });
  const find = toFinder("secret", secrets);
  return wanted.map((reference) => ({
    secretId: find(reference.name).id,
    secretName: nameOf(find(reference.name)),
    file: toFile(reference),
  }));
}

/** Resolves config names to references. Throws CliError if a config does not exist. */
export async function findConfigs(
  { client }: CommandContext,
  wanted: readonly FileReference[] = [],
): Promise<readonly ConfigReference[]> {
  if (wanted.length === 0) return [];
  const filters = toFilters(wanted);
  const { configs } = await client.call("ListConfigs", { filters });
  const find = toFinder("config", configs);
  return wanted.map((reference) => ({
    configId: find(reference.name).id,
    configName: nameOf(find(reference.name)),
    file: toFile(reference),
  }));
}

/** The prefixes match later versions, whose names may be truncated to make room for the digest. */
function toFilters(wanted: readonly FileReference[]): { readonly namePrefixes: readonly string[] } {
  return { namePrefixes: wanted.map(({ name }) => name.slice(0, versionPrefixLengthMax)) };
}

/** The name of a series stands for its newest version. */
function toFinder<T extends Described>(
  kind: ObjectKind,
  objects: readonly T[],
): (name: string) => T {
  return (name) => {
    const object = findNewest(objects, name);
    if (object === undefined) throw notFound(kind, name, []);
    return object;
  };
}

function toFile({ target, uid, gid, mode }: FileReference): FileTarget {
  return { name: target, uid, gid, mode };
}
