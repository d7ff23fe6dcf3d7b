// Copies koffi's native module for each architecture to the directory of swarmd's bundle, which loads it from there.
import { readFileSync, realpathSync, renameSync, writeFileSync } from "node:fs";
import {
  findKoffiDependency,
  koffiArchitectures,
  nameKoffiFile,
} from "../../packages/swarmd/src/shell/base/native/load-koffi.ts";

export function nativeModuleOf(architecture: string): string {
  return `packages/swarmd/dist/${nameKoffiFile(architecture)}`;
}

export const nativeModules: readonly string[] = koffiArchitectures.map(nativeModuleOf);

/** Returns a file of the package that has the modules' license. */
export function copyNativeModules(): string {
  for (const architecture of koffiArchitectures) {
    const path = nativeModuleOf(architecture);
    const unfinished = `${path}.${process.pid}`;
    writeFileSync(unfinished, readFileSync(findKoffiDependency(architecture)), { mode: 0o644 });
    // Overwriting the file would crash a running swarmd, which has it mapped.
    renameSync(unfinished, path);
  }
  return realpathSync("packages/swarmd/node_modules/koffi/package.json");
}
