// The engine applies a mount's driver options only when it creates the volume. For a volume that exists it ignores
// them, and the task would use other storage than its spec says.
import type { VolumeCreateOptions } from "dockerode";
import { isPluginNamed } from "../../../../core/model/plugin-name.ts";
import { ExecutorError } from "../../executor/port.ts";
import type { Engine } from "../engine.ts";

const defaultDriver = "local";

export interface ExistingVolume {
  readonly Driver: string;
  /** The options that this engine received at creation. Absent for a plugin volume that was created elsewhere. */
  readonly Options?: Readonly<Record<string, string>> | null;
}

/** Creates the volume unless it exists. Returns a message if the existing one is not what the mount asks for. */
export async function ensureVolume(
  engine: Engine,
  wanted: VolumeCreateOptions,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { Name: name = "", Driver: driver } = wanted;
  try {
    await engine.createVolume(wanted, signal);
  } catch (error) {
    if (signal.aborted || (error instanceof ExecutorError && error.retryable)) throw error;
    // Only the engine knows all names of a plugin, so drivers are compared only after it has refused.
    const actual = (await engine.findVolume(name, signal))?.Driver;
    if (actual === undefined || driver === undefined || isPluginNamed(actual, driver)) throw error;
    return explain(name, `driver ${actual} instead of ${driver}`);
  }
  // After the creation, because another task may have created the volume first.
  const existing = await engine.findVolume(name, signal);
  const keys = existing === undefined ? [] : findDifferentOptions(existing, wanted);
  // Values can contain passwords.
  return keys.length === 0
    ? undefined
    : explain(name, `different driver options (${keys.join(", ")})`);
}

/** Returns the sorted keys of the options that differ. A mount without options accepts any volume. */
export function findDifferentOptions(
  existing: ExistingVolume,
  wanted: VolumeCreateOptions,
): readonly string[] {
  const asked = new Map(Object.entries(wanted.DriverOpts ?? {}));
  const actual = new Map(Object.entries(existing.Options ?? {}));
  const isPlugin = wanted.Driver !== undefined && existing.Driver !== defaultDriver;
  if (asked.size === 0 || (isPlugin && actual.size === 0)) return [];
  // An administrator may have created a plugin's volume with further options, such as its credentials.
  const keys = new Set([...asked.keys(), ...(isPlugin ? [] : actual.keys())]);
  return [...keys].filter((key) => !isSameValue(key, asked.get(key), actual.get(key))).sort();
}

/** `o` is a list of mount options, in any order. */
function isSameValue(key: string, left = "", right = ""): boolean {
  const normalize = (value: string): string =>
    key === "o" ? value.split(",").sort().join(",") : value;
  return normalize(left) === normalize(right);
}

function explain(name: string, difference: string): string {
  return (
    `volume ${name} already exists on this node with ${difference}, and a volume cannot be changed: ` +
    "use a new volume name, or, if you no longer need its data, remove the volume on this node " +
    `with 'swarmctl volume rm ${name} --node NODE --force'`
  );
}
