// Creates the volumes that keep displaced data.
import { toKeptName } from "@swarmkit/spec/local-data";
import { type Displacement, toDisplacementLabel } from "@swarmkit/spec/local-data-operations";
import type { CopyMarker } from "@swarmkit/spec/records";
import type { VolumeEngine, VolumeKeeper } from "../executor/volume-engine.ts";
import type { Disk } from "./disk.ts";
import { hasFiles, markerPath } from "./marker-file.ts";
import { VolumeError } from "./volume-error.ts";

export interface VolumeHost {
  readonly engine: Pick<VolumeEngine, "createVolume" | "findVolume">;
  readonly disk: Disk;
  /** Guards each new old copy. */
  readonly guardian?: Pick<VolumeKeeper, "guard" | "inherit" | "unguard"> | undefined;
}

/** Returns the directory of the volume, which an interrupted attempt may have created. */
export async function provideOldCopy(
  { disk, engine, guardian }: VolumeHost,
  name: string,
  origin: Omit<Displacement, "atMs">,
): Promise<string> {
  const Labels = toDisplacementLabel({ ...origin, atMs: Math.floor(disk.now()) });
  await guardian?.guard(name, Labels);
  if ((await engine.findVolume(name)) === undefined)
    await engine.createVolume({ Name: name, Labels });
  const volume = await engine.findVolume(name);
  if (volume === undefined) throw new VolumeError(409, `volume ${name} has been removed`);
  return volume.Mountpoint;
}

/** Moves a volume's files to a new old copy. The volume is left empty, also by a repetition after a crash. */
export async function setAside(
  host: VolumeHost,
  name: string,
  directory: string,
  reason: string,
): Promise<void> {
  const { disk, guardian } = host;
  if (await hasFiles(disk, directory)) {
    const keptName = toKeptName(name, disk.randomHex(4));
    const kept = await provideOldCopy(host, keptName, { copyOf: name, reason });
    await disk.rename(directory, kept);
    // A marker that still calls the files current would hide the old copy.
    if (reason === "unmounted") await disk.removeFileIfAny(markerPath(directory));
    else if (await disk.readFileIfAny(markerPath(directory)))
      await disk.rename(markerPath(directory), markerPath(kept));
    await guardian?.inherit(name, keptName);
    await guardian?.unguard(keptName);
  }
  await disk.makeDirectory(directory);
}

/** Returns what has made a copy old before its files are moved. */
export function findEarlierReason({ state }: CopyMarker): string | undefined {
  if (state === "outdated") return "move";
  return state === "discarded" ? "choice" : undefined;
}
