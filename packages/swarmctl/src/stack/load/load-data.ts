// Loads the data of a stack's secrets and configs from the sources in its files.

import type { Problems, Stack, StackData, StackService } from "@swarmkit/spec/compose";
import { inputLimits } from "../../base/input-limits.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { DataKind, WantedData } from "../plan/data-plan.ts";

type Noting = Pick<Problems, "refuse">;

/** Skips external secrets and configs. */
export async function loadData(
  context: CommandContext,
  { secrets, configs }: Stack,
  problems: Noting,
): Promise<readonly WantedData[]> {
  const wanted: WantedData[] = [];
  for (const [kind, all] of [
    ["secret", secrets],
    ["config", configs],
  ] as const) {
    for (const data of all) {
      if (data.spec === undefined) continue;
      const bytes = await readSource(context, data, { kind, problems });
      const { name, isNamed, spec } = data;
      if (bytes !== undefined) wanted.push({ kind, name, isNamed, spec, data: bytes });
    }
  }
  return wanted;
}

async function readSource(
  context: CommandContext,
  { key, source, place }: StackData<unknown>,
  { kind, problems }: { readonly kind: DataKind; readonly problems: Noting },
): Promise<Uint8Array | undefined> {
  const refuse = (why: string, remedy: string): undefined => {
    problems.refuse(place, { what: `${kind}s.${key} cannot be used`, why, remedy });
    return undefined;
  };
  if (source.kind === "elsewhere") return new Uint8Array();
  const found =
    source.kind === "text"
      ? { ok: true as const, bytes: Buffer.from(source.text) }
      : await context.findFile(source.path, kind);
  const name = source.kind === "file" ? source.path : "its content";
  if (!found.ok) {
    const shared =
      ", or replace 'file' with 'environment: NAME', which the swarm can store for all checkouts";
    return refuse(
      `${name} cannot be read: ${found.why}`,
      found.remedy ?? `specify a readable file${kind === "secret" ? shared : ""}`,
    );
  }
  const { length } = found.bytes;
  if (length === 0) return refuse(`${name} is empty`, "add content to it");
  const { bytesMax, why, remedy } = inputLimits[kind];
  return length <= bytesMax ? found.bytes : refuse(why, remedy);
}

/** Loads the seccomp profiles that services refer to, by service name. */
export async function loadSeccompProfiles(
  context: CommandContext,
  services: readonly StackService[],
  problems: Noting,
): Promise<ReadonlyMap<string, Uint8Array>> {
  const profiles = new Map<string, Uint8Array>();
  for (const { key, name, seccompPath, place } of services) {
    if (seccompPath === undefined) continue;
    const found = await context.findFile(seccompPath, "seccomp");
    if (found.ok) profiles.set(name, found.bytes);
    else {
      const why = `${seccompPath} cannot be read: ${found.why}`;
      const what = `services.${key}.security_opt cannot be used`;
      problems.refuse(place, { what, why, remedy: found.remedy ?? "specify a readable file" });
    }
  }
  return profiles;
}
