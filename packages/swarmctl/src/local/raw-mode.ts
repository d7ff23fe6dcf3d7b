import { spawnSync } from "node:child_process";
import { isWindows } from "../base/windows.ts";

/** Passes all bytes to and from the terminal unchanged, until `setRawMode(false)`. */
export function enterRawMode(stdin: NodeJS.ReadStream & { readonly fd?: number }): void {
  stdin.setRawMode(true);
  if (isWindows) return;
  // Node's raw mode still translates LF to CRLF on output, which full-screen programs do not expect.
  spawnSync("stty", ["-opost"], { stdio: [stdin.fd ?? "ignore", "ignore", "ignore"] });
}
