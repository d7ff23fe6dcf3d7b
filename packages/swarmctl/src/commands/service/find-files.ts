// Resolves the secrets and configs that a service references.
import type { ConfigReference, FileTarget, SecretReference } from "@swarmkit/proto/types";
import type { FileReference } from "../../args/file-reference.ts";
import type { CommandContext } from "../../context.ts";
import type { ObjectKind } from "../../define-command.ts";
import { notFound } from "../find-object.ts";

/** Resolves secret names to references. Throws CliError if a secret does not exist. */
export async function findSecrets(
  { client }: CommandContext,
  wanted: readonly FileReference[] = [],
): Promise<readonly SecretReference[]> {
  if (wanted.length === 0) return [];
  const filters = { names: wanted.map(({ name }) => name) };
  const { secrets } = await client.call("ListSecrets", { filters });
  const idOf = idFinder("secret", secrets);
  return wanted.map((reference) => ({
    secretId: idOf(reference.name),
    secretName: reference.name,
    file: toFile(reference),
  }));
}

/** Resolves config names to references. Throws CliError if a config does not exist. */
export async function findConfigs(
  { client }: CommandContext,
  wanted: readonly FileReference[] = [],
): Promise<readonly ConfigReference[]> {
  if (wanted.length === 0) return [];
  const filters = { names: wanted.map(({ name }) => name) };
  const { configs } = await client.call("ListConfigs", { filters });
  const idOf = idFinder("config", configs);
  return wanted.map((reference) => ({
    configId: idOf(reference.name),
    configName: reference.name,
    file: toFile(reference),
  }));
}

interface Named {
  readonly id: string;
  readonly spec: { readonly annotations: { readonly name: string } };
}

function idFinder(kind: ObjectKind, objects: readonly Named[]): (name: string) => string {
  const ids = new Map(objects.map(({ id, spec }) => [spec.annotations.name, id]));
  return (name) => {
    const id = ids.get(name);
    if (id === undefined) throw notFound(kind, name, []);
    return id;
  };
}

function toFile({ target, uid, gid, mode }: FileReference): FileTarget {
  return { name: target, uid, gid, mode };
}
