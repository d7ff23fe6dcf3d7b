// Writes the sysctls of a network namespace, and reads its other files in /proc.
import { closeSync, constants, openSync, read, write } from "node:fs";
import { promisify } from "node:util";
import { messageOf } from "../../base/message-of.ts";
import { openInNamespace } from "../../base/native/bindings.ts";
import { Semaphore } from "../../base/semaphore.ts";
import { KernelError, type NamespaceOption, pathOf } from "./kernel-tools.ts";

const pageBytes = 4096;
/** Some of these files wait for the kernel's global network lock or scan its tables, so they get one thread of the pool. */
const accessing = new Semaphore(1);

/** Applies settings such as `net.ipv4.ip_forward=1`, in order. With `isOptional`, ignores those that the kernel lacks. */
export async function changeSettings(
  settings: readonly string[],
  target: NamespaceOption & { readonly isOptional?: boolean } = {},
): Promise<void> {
  await accessing.run(async () => {
    for (const setting of settings) {
      const [name = "", value = ""] = setting.split("=");
      const file = `/proc/sys/${name.replaceAll(".", "/")}`;
      await withFile(file, constants.O_WRONLY, target, (it) => promisify(write)(it, value)).catch(
        (cause: NodeJS.ErrnoException) => {
          if (target.isOptional && cause.code === "ENOENT") return;
          throw new KernelError(`cannot set ${setting}: ${messageOf(cause)}`, { cause });
        },
      );
    }
  });
}

/** Returns the start of a table in /proc/net, such as `udp`. The kernel can skip lines between two reads, so there is only one. */
export async function readTableStart(name: string, target: NamespaceOption): Promise<string> {
  const page = Buffer.alloc(pageBytes);
  const { bytesRead } = await accessing.run(() =>
    withFile(`/proc/thread-self/net/${name}`, constants.O_RDONLY, target, (it) =>
      promisify(read)(it, page, 0, pageBytes, null),
    ),
  );
  return page.toString("latin1", 0, bytesRead);
}

async function withFile<Result>(
  file: string,
  flags: number,
  target: NamespaceOption,
  use: (descriptor: number) => Promise<Result>,
): Promise<Result> {
  const path = pathOf(target);
  const open = (): number => openSync(file, flags);
  const descriptor = path === undefined ? open() : openInNamespace(path, open);
  try {
    return await use(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
