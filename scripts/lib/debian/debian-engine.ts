// Docker engines of Debian's newer suites, unpacked beside the installed one: nothing is installed, and the
// machine's own package lists stay as they are. Containers run by the machine's runc.
import { join } from "node:path";
import { runOrThrow } from "../base/run.ts";
import { unpackPackages } from "./debian-packages.ts";

/** Suites with an engine that is newer than the one that this project is developed with, the newest last. */
export const newerSuites: readonly string[] = ["trixie", "sid"];

const packages = ["docker.io", "containerd"] as const;

/** An engine's programs, to be put first in the PATH. */
export interface UnpackedEngine {
  readonly path: string;
  /** As dockerd says it. */
  readonly version: string;
}

/** Unpacks a suite's engine into `folder`. Throws with apt's words when it cannot be had or does not start here. */
export async function unpackEngine(suite: string, folder: string): Promise<UnpackedEngine> {
  const root = join(folder, suite);
  await unpackPackages(suite, packages, root);
  const programs = ["usr/sbin", "usr/bin"].map((name) => join(root, name));
  const { stdout } = await runOrThrow(join(root, "usr/sbin/dockerd"), ["--version"]);
  const version = /[0-9]+\.[0-9.]+/.exec(stdout)?.[0] ?? stdout.trim();
  return { path: programs.join(":"), version };
}
