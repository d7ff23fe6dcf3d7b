// Hosts that the system's ssh reaches on this machine, with keys and settings of their own: a real sshd, started anew for
// each connection at the other end of a pipe, so that there is neither a port nor a service.
import { chmodSync, copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { runOrThrow } from "../../../scripts/lib/base/run.ts";

const sshd = "/usr/sbin/sshd";

/**
 * Makes hosts in `folder`, each with the options that its sshd has beside the common ones. Answers the environment in which
 * `ssh` reaches them, and no others.
 */
export async function makeSshHosts(
  folder: string,
  hosts: Readonly<Record<string, readonly string[]>>,
): Promise<NodeJS.ProcessEnv> {
  const at = (name: string): string => join(folder, name);
  for (const name of ["host-key", "user-key"]) {
    await runOrThrow("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", at(name)]);
  }
  copyFileSync(at("user-key.pub"), at("authorized-keys"));
  const hostKey = readFileSync(at("host-key.pub"), "utf8");
  const names = Object.keys(hosts);
  writeFileSync(at("known-hosts"), `${names.join(",")} ${hostKey}`);
  const serverSettings = [
    `HostKey ${at("host-key")}`,
    `AuthorizedKeysFile ${at("authorized-keys")}`,
    // The folder is below one that everybody may write to.
    "StrictModes no",
    "PasswordAuthentication no",
    "KbdInteractiveAuthentication no",
  ];
  writeFileSync(at("sshd_config"), `${serverSettings.join("\n")}\n`);
  const stanzas = names.map((name) => {
    const options = (hosts[name] ?? []).map((option) => `-o ${option}`).join(" ");
    const command = `${sshd} -i -E ${at("sshd.log")} -f ${at("sshd_config")} ${options}`;
    return `Host ${name}\n  ProxyCommand ${command}\n`;
  });
  const clientSettings = [
    "Host *",
    `User ${userInfo().username}`,
    `IdentityFile ${at("user-key")}`,
    "IdentitiesOnly yes",
    `UserKnownHostsFile ${at("known-hosts")}`,
    "GlobalKnownHostsFile none",
    "StrictHostKeyChecking yes",
    // As for a user whose logins start tmux: swarmctl has to override it.
    "RemoteCommand false",
    // A name that is none of these leads nowhere.
    "ProxyCommand false",
  ];
  writeFileSync(at("ssh_config"), `${stanzas.join("")}${clientSettings.join("\n  ")}\n`);
  mkdirSync(at("bin"));
  const { stdout: client } = await runOrThrow("sh", ["-c", "command -v ssh"]);
  const wrapper = `#!/bin/sh\nexec ${client.trim()} -F ${at("ssh_config")} "$@"\n`;
  writeFileSync(at("bin/ssh"), wrapper);
  chmodSync(at("bin/ssh"), 0o755);
  if (process.getuid?.() === 0) mkdirSync("/run/sshd", { recursive: true, mode: 0o755 });
  return { ...process.env, PATH: `${at("bin")}:${process.env["PATH"]}` };
}
