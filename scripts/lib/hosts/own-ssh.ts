// Local SSH hosts with their own keys and configuration. Each connection starts a real sshd over a pipe, so no port or
// service is needed.
import { type ChildProcess, spawn } from "node:child_process";
import { chmodSync, copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { runOrThrow } from "../base/run.ts";

const sshd = "/usr/sbin/sshd";
export const sshPort = 2222;

/**
 * Creates the hosts in `dir`, each with its additional sshd options. Returns an environment in which `ssh` reaches
 * only these hosts.
 */
export async function makeSshHosts(
  dir: string,
  hosts: Readonly<Record<string, readonly string[]>>,
): Promise<NodeJS.ProcessEnv> {
  const at = (name: string): string => join(dir, name);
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
    // A parent directory is world-writable.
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
    // Simulates a user whose logins start tmux. swarmctl must override this setting.
    "RemoteCommand false",
    // Connections to any other host fail.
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

/** Starts an sshd that listens on a machine's address, for measurements over a network. `dir/bin/ssh` reaches it as `target`. */
export async function startSshServer(
  dir: string,
  { address, launcher }: { readonly address: string; readonly launcher: readonly string[] },
  serverSettings: readonly string[] = [],
): Promise<ChildProcess> {
  await makeSshHosts(dir, { target: [] });
  const path = join(dir, "ssh_config");
  // The first value of a setting wins.
  const settings = [
    `HostName ${address}`,
    `Port ${sshPort}`,
    "HostKeyAlias target",
    "ProxyCommand none",
    "RemoteCommand none",
  ];
  writeFileSync(path, `Host target\n  ${settings.join("\n  ")}\n${readFileSync(path, "utf8")}`);
  const listen = ["-o", `ListenAddress=${address}:${sshPort}`, "-o", "PidFile=none"];
  const [program = "", ...words] = [
    ...launcher,
    sshd,
    "-D",
    "-f",
    join(dir, "sshd_config"),
    ...listen,
    ...serverSettings.flatMap((setting) => ["-o", setting]),
  ];
  return spawn(program, words, { stdio: "ignore" });
}
