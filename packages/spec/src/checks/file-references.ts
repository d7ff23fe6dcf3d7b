// Validates a container's secret and config references. Checking that the objects exist requires the store.
import type { ContainerSpec, FileTarget } from "@swarmkit/proto/types";
import { refuse, type SpecRefusal } from "./refusal.ts";

/** Validates the references in isolation, with SwarmKit's rules. */
export function checkFileReferences(container: ContainerSpec): SpecRefusal | undefined {
  const { secrets, configs } = container;
  return (
    checkReferences(
      "secret",
      secrets.map(({ secretId, secretName, file }) => ({ id: secretId, name: secretName, file })),
    ) ??
    checkReferences(
      "config",
      configs.map(({ configId, configName, ...target }) => ({
        id: configId,
        name: configName,
        ...target,
      })),
    ) ??
    checkCredentialSpec(container)
  );
}

interface Reference {
  readonly id: string;
  readonly name: string;
  readonly file?: FileTarget | undefined;
  /** Set if the reference targets the runtime. No file is mounted in the task. */
  readonly runtime?: object | undefined;
}

/** A config used as a Windows credential spec must be referenced with a runtime target, not as a file. */
function checkCredentialSpec({ configs, privileges }: ContainerSpec): SpecRefusal | undefined {
  const wanted = privileges?.credentialSpec?.config ?? "";
  if (wanted === "") return undefined;
  if (configs.some(({ configId, runtime }) => configId === wanted && runtime !== undefined)) {
    return undefined;
  }
  const why = "but that config isn't in config references with RuntimeTarget";
  return refuse(`CredentialSpec references config '${wanted}', ${why}`);
}

function checkReferences(
  kind: "secret" | "config",
  references: readonly Reference[],
): SpecRefusal | undefined {
  const nameOfTarget = new Map<string, string>();
  for (const { id, name, file, runtime } of references) {
    const malformed = `malformed ${kind} reference`;
    if (id === "" || name === "") return refuse(malformed);
    if (runtime !== undefined) continue;
    if (file === undefined) return refuse(`${malformed}, no target provided`);
    const target = file.name;
    if (target === "") {
      const what = `malformed file ${kind} reference, invalid target file name provided`;
      return refuse(what);
    }
    const other = nameOfTarget.get(target);
    if (other !== undefined) {
      const what = `${kind} references '${other}' and '${name}' have a conflicting target`;
      return refuse(`${what}: '${target}'`);
    }
    nameOfTarget.set(target, name);
  }
  return undefined;
}
