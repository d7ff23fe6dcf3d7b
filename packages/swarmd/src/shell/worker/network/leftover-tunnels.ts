// Frees a VXLAN ID that is held by a removed namespace. A process keeps such a namespace alive after its name is gone.
import { readdir, readFile, stat } from "node:fs/promises";
import { changeLinks, namespacesDirectory, notYetStatus, runInside } from "./kernel-tools.ts";
import { listOurs, removeNamespace } from "./namespaces.ts";

/** Deletes this host's VXLAN interface of that name from a namespace that belongs to no network. Returns false if there is none. */
export async function removeLeftoverTunnel(iface: string): Promise<boolean> {
  const paths = await findNamespacesWith(iface);
  if (paths.length === 0) return false;
  // `ip` shows the namespace that carries a tunnel's packets only if that namespace has a name.
  const name = `sk-probe-host-${process.pid}`;
  await changeLinks([`netns attach ${name} ${process.pid}`], { isForced: true });
  // Another swarmd in its own network namespace uses the same interface names.
  const script = `
owner=$(ip -oneline link show ${iface} type vxlan | sed -n 's/.* link-netns \\([^ \\]*\\).*/\\1/p')
[ "${namespacesDirectory}/$owner" -ef ${namespacesDirectory}/${name} ] || exit ${notYetStatus}
ip link del ${iface}`;
  try {
    for (const path of paths) if (await runInside(path, script, "")) return true;
    return false;
  } finally {
    await removeNamespace(name);
  }
}

/** Returns one path for each namespace that has a process and this interface, except those of current networks. */
async function findNamespacesWith(iface: string): Promise<readonly string[]> {
  const named = (await listOurs()).map((name) => stat(`${namespacesDirectory}/${name}`));
  const seen = new Set((await Promise.all(named)).map(({ ino }) => ino));
  const paths: string[] = [];
  for (const pid of (await readdir("/proc")).filter((name) => /^\d+$/.test(name))) {
    try {
      const path = `/proc/${pid}/ns/net`;
      const { ino } = await stat(path);
      if (seen.has(ino)) continue;
      seen.add(ino);
      const lines = (await readFile(`/proc/${pid}/net/dev`, "utf8")).split("\n");
      if (lines.some((line) => line.trimStart().startsWith(`${iface}:`))) paths.push(path);
    } catch {
      // The process has exited.
    }
  }
  return paths;
}
