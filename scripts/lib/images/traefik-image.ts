// A stand-in for the official Traefik image, with conda-forge's build.
import { ensureCondaProgram } from "../debian/conda-programs.ts";
import { collectPrograms, searchPath } from "./program-image.ts";
import type { ImportOptions } from "./test-image.ts";

export async function buildTraefikImage(): Promise<ImportOptions> {
  const traefikPath = await ensureCondaProgram("traefik");
  return {
    name: "traefik:v3.7",
    entries: await collectPrograms({ programs: { "/usr/bin/traefik": traefikPath } }),
    changes: [`ENV ${searchPath}`, 'ENTRYPOINT ["traefik"]'],
  };
}
