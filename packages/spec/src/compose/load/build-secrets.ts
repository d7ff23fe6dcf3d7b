import type { ComposeProject } from "../model/file.ts";

/** Returns the keys of the secrets that only builds use. Those must not reach the swarm. */
export function findBuildSecrets({ services }: ComposeProject): ReadonlySet<string> {
  const all = [...services.values()];
  const mounted = all.flatMap(({ secrets = [] }) => secrets).map(({ source }) => source);
  const built = all.flatMap(({ build }) => build?.secrets ?? []).map(({ source }) => source);
  return new Set(built.filter((key) => !mounted.includes(key)));
}
