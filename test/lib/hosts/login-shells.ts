// Installs login shells whose quoting rules differ from those of sh on Debian hosts.
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, renameSync } from "node:fs";
import { dirname, join } from "node:path";
import type { DebianHost } from "../../../scripts/debian-hosts/debian-host.ts";
import { findKept, unpackPackages } from "../../../scripts/lib/debian/debian-packages.ts";

/** Without the suite, apt prefers the version of a library that this machine has installed. */
const packages = ["tcsh", "fish", "libpcre2-32-0"].map((name) => `${name}/bookworm`);

/** Installs the shell and makes it the login shell of the user `debian`. */
export async function useLoginShell(host: DebianHost, shell: "tcsh" | "fish"): Promise<void> {
  const dir = findKept("login-shells", packages);
  if (!existsSync(dir)) {
    mkdirSync(dirname(dir), { recursive: true });
    const work = mkdtempSync(`${dir}-`);
    await unpackPackages("bookworm", packages, work);
    renameSync(work, dir);
  }
  const libraries = `usr/lib/${process.arch === "arm64" ? "aarch64" : "x86_64"}-linux-gnu`;
  const program = { tcsh: "bin/tcsh", fish: "usr/bin/fish" }[shell];
  for (const path of [program, `${libraries}/libpcre2-32.so.0`]) {
    copyFileSync(join(dir, path), host.pathOf(path));
  }
  await host.run("usermod", "--shell", `/usr/bin/${shell}`, "debian");
}
