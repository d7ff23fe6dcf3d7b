// Gives a test host a large image at a tenth of the cost of an import, in which the engine hashes the data several times.
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { globSync } from "node:fs";
import { dirname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { type ImportOptions, importImage, packImage } from "./test-image.ts";

/** The unpacked layers of the classic image store and of containerd's, relative to the parent of an engine's data root. */
const layers = "{*/overlay2/*/diff,containerd/*.overlayfs/snapshots/*/fs}";

/**
 * Imports an almost empty image, and extracts the files into its unpacked layer. The engine can run the image, but cannot
 * push or save it. With another storage driver, this is an ordinary import.
 */
export async function installImage(
  engine: { readonly path: string; readonly socketPath: string },
  image: ImportOptions,
): Promise<void> {
  const marker = `.${randomUUID()}`;
  const entries = [{ type: "directory", path: marker } as const];
  await importImage(engine.socketPath, { name: image.name, changes: image.changes ?? [], entries });
  const [found] = globSync(`${layers}/${marker}`, { cwd: engine.path });
  if (found === undefined) return void (await importImage(engine.socketPath, image));
  const layer = join(engine.path, dirname(found));
  // Without --ignore-zeros, tar could exit before it has read the padding at the end.
  const tar = spawn(
    "tar",
    ["--extract", "--ignore-zeros", "--numeric-owner", "--directory", layer],
    {
      stdio: ["pipe", "ignore", "inherit"],
    },
  );
  const [[status]] = await Promise.all([once(tar, "exit"), pipeline(packImage(image), tar.stdin)]);
  if (status !== 0) throw new Error(`tar could not extract ${image.name}`);
}
