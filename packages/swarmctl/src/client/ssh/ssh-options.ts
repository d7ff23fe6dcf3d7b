// Options common to every ssh that swarmctl starts. Commands load this file first, so it imports nothing slow.
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/**
 * Overrides settings that ~/.ssh/config may have for interactive logins. OpenSSH before 8.7 does not know all of them.
 */
export const unattendedOptions: readonly string[] = [
  "IgnoreUnknown=*",
  "RemoteCommand=none",
  "RequestTTY=no",
  "ForkAfterAuthentication=no",
  "PermitLocalCommand=no",
  "ForwardX11=no",
  // With QUIET, ssh would log no reason for a failure.
  "LogLevel=INFO",
];

/** Options for running a remote command: no forwarding and no prompts. */
export const commandOptions: readonly string[] = [
  ...unattendedOptions,
  "SessionType=default",
  "StdinNull=no",
  "ClearAllForwardings=yes",
  "BatchMode=yes",
  "ConnectTimeout=15",
  "ServerAliveInterval=15",
];

export function toOptionArguments(options: readonly string[]): readonly string[] {
  return options.flatMap((option) => ["-o", option]);
}

/** Creates a directory for sockets that only this user can access. */
export function createSocketDirectory(): string {
  // Socket paths are limited to 103 bytes on macOS, and ssh treats `%`, `:`, `$` and spaces specially.
  const parent = /^\/[\w./+-]{1,63}$/.test(tmpdir()) ? tmpdir() : "/tmp";
  return mkdtempSync(join(parent, "swarmctl-"));
}
