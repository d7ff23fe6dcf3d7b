// What every ssh that swarmctl starts has in common. Commands load this file before all else: it imports nothing slow.
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Overrides what ~/.ssh/config may say for interactive logins. Clients before OpenSSH 8.7 do not know all of these. */
export const unattendedOptions: readonly string[] = [
  "IgnoreUnknown=*",
  "RemoteCommand=none",
  "RequestTTY=no",
  "ForkAfterAuthentication=no",
  "PermitLocalCommand=no",
  "ForwardX11=no",
  // With QUIET there is no reason to show when ssh fails.
  "LogLevel=INFO",
];

/** For an ssh that runs a command: it forwards nothing, and asks no questions. */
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

/** Creates a directory for sockets that only this user can enter. */
export function createSocketDirectory(): string {
  // A socket's path has at most 103 bytes on macOS, and ssh gives `%`, `:`, `$` and spaces a meaning.
  const parent = /^\/[\w./+-]{1,63}$/.test(tmpdir()) ? tmpdir() : "/tmp";
  return mkdtempSync(join(parent, "swarmctl-"));
}
