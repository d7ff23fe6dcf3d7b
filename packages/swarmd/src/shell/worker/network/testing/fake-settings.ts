// Replaces kernel-settings.ts in the process of a `FakeHost`, and passes the settings to its fake `sysctl`.
import { execFile } from "node:child_process";
import { promisify } from "node:util";

export async function changeSettings(settings: readonly string[]): Promise<void> {
  await promisify(execFile)("sysctl", settings);
}
