// Writes the sysctls of a network namespace.
import { closeSync, constants, openSync, write } from "node:fs";
import { promisify } from "node:util";
import { messageOf } from "../../base/message-of.ts";
import { openInNamespace } from "../../base/native/bindings.ts";
import { Semaphore } from "../../base/semaphore.ts";
import { KernelError, type NamespaceOption, pathOf } from "./kernel-tools.ts";

/** Some writes wait for the kernel's global network lock, so they get one thread of the pool. */
const writing = new Semaphore(1);

/** Applies settings such as `net.ipv4.ip_forward=1`, in order. With `isOptional`, ignores those that the kernel lacks. */
export async function changeSettings(
  settings: readonly string[],
  target: NamespaceOption & { readonly isOptional?: boolean } = {},
): Promise<void> {
  await writing.run(async () => {
    for (const setting of settings) {
      await writeSetting(setting, pathOf(target)).catch((cause: NodeJS.ErrnoException) => {
        if (target.isOptional && cause.code === "ENOENT") return;
        throw new KernelError(`cannot set ${setting}: ${messageOf(cause)}`, { cause });
      });
    }
  });
}

async function writeSetting(setting: string, path: string | undefined): Promise<void> {
  const [name = "", value = ""] = setting.split("=");
  const open = (): number => openSync(`/proc/sys/${name.replaceAll(".", "/")}`, constants.O_WRONLY);
  const descriptor = path === undefined ? open() : openInNamespace(path, open);
  try {
    await promisify(write)(descriptor, value);
  } finally {
    closeSync(descriptor);
  }
}
