import { expect } from "vitest";
import { nameKoffiFile } from "../../../packages/swarmd/src/shell/base/native/load-koffi.ts";

export const nativeModuleName: string = nameKoffiFile(process.arch);

/**
 * Checks that a running swarmd has loaded the module in `directory`, and has passed the test call that it makes at its
 * start. `maps` is the process's /proc/PID/maps.
 */
export function expectNativeModule(directory: string, maps: string, log: string): void {
  expect(maps).toContain(` ${directory}/${nativeModuleName}\n`);
  expect(log).toContain("swarm");
  expect(log).not.toContain("native module");
}
