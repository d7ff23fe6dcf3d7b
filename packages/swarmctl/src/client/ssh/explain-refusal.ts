// Diagnoses why swarmd's socket on a remote host is unreachable although ssh has connected.

import { execFile } from "node:child_process";
import { basename } from "node:path";
import { formatShellLine } from "@swarmkit/spec/parse";
import { CliError } from "../../base/errors.ts";
import { noManager } from "../call-errors.ts";
import { readNodeStatus } from "../node-status.ts";
import { describeSshCommand } from "./explain-ssh.ts";
import type { FarPlace, Tunnel } from "./open-tunnel.ts";
import { toRemoteCommand } from "./remote-command.ts";
import { commandOptions, toOptionArguments } from "./ssh-options.ts";
import { describeTarget, sshArguments } from "./target.ts";

/** Short, because the host responded a moment ago. */
const askTimeoutMs = 15_000;

/** The state of the socket, as seen by the remote user. */
export type SocketState = "missing" | "denied" | "silent" | "heard" | "unknown";

/** Explains why a connection through the tunnel failed. */
export async function explainRefusal(tunnel: Tunnel): Promise<CliError> {
  const { place } = tunnel;
  const name = `${place.socketPath} on ${describeTarget(place.ssh)}`;
  const status = await readNodeStatus(tunnel.socketPath);
  if (status !== undefined && status.state !== "manager") return noManager(status, name);
  const answer = await askForSocket(place);
  if (status !== undefined && answer.state === "heard") return noManager(status, name);
  return explainSocket(answer, place);
}

/** `group` is the group that may use the socket. */
export function explainSocket(
  { state, group }: { readonly state: SocketState; readonly group: string },
  { socketPath, ssh }: FarPlace,
): CliError {
  const command = describeSshCommand(ssh);
  const parts = {
    missing: {
      why: "the socket does not exist",
      remedy: "start swarmd on that host, or specify its socket, as in ssh://HOST/run/swarmd.sock",
    },
    denied: {
      why: `only the socket's owner and the group ${group} may use it`,
      remedy:
        group === "root"
          ? `log in as root, or give one of your groups root-equivalent access with 'swarmctl up ${formatShellLine([describeTarget(ssh)])} --setting control-socket-group=GROUP'`
          : `log in as root, or add your user to the group on that host: sudo usermod -aG ${group} ${ssh.user ?? "USER"}`,
    },
    silent: {
      why: "nothing is listening on the socket",
      remedy: "start swarmd on that host, then try again",
    },
    heard: {
      why: "sshd on that host does not allow forwarding to Unix sockets",
      remedy: `set 'AllowStreamLocalForwarding yes' and 'AllowTcpForwarding local' in its sshd_config, and allow port forwarding for your key in authorized_keys, or log in with '${command}' and run swarmctl there`,
    },
    unknown: {
      why: "the socket does not respond",
      remedy: `log in with '${command}', and check that swarmd is running and that you have permission to use its socket`,
    },
  }[state];
  const kind = state === "denied" || state === "heard" ? "auth" : "unavailable";
  const what = `cannot reach swarmd at ${socketPath} on ${describeTarget(ssh)}`;
  return new CliError(kind, { what, ...parts });
}

/** Inspects the socket on the host. This needs a second ssh login, which never prompts the user. */
async function askForSocket({ ssh, socketPath }: FarPlace): Promise<ReturnType<typeof readAnswer>> {
  const tests = [
    `test -e ${socketPath} || echo missing`,
    `test -w ${socketPath} || ls -ld ${socketPath}`,
    // Match only the file name: the kernel lists the path that swarmd bound, which may go through a symlink.
    `grep -q "/${basename(socketPath)}$" /proc/net/unix && echo heard`,
    "echo done",
  ];
  const command = toRemoteCommand(tests.join("; "), { asRoot: false });
  const words = [...toOptionArguments(commandOptions), ...sshArguments(ssh), command];
  const { promise, resolve } = Promise.withResolvers<string>();
  const child = execFile("ssh", words, { timeout: askTimeoutMs }, (_, output) => resolve(output));
  child.stdin?.end();
  return readAnswer(await promise);
}

/** Parses the output of the socket checks. */
export function readAnswer(answer: string): {
  readonly state: SocketState;
  readonly group: string;
} {
  const [, group = ""] = /^s\S+\s+\d+\s+\S+\s+(\S+)/m.exec(answer) ?? [];
  const has = (word: string): boolean => answer.split("\n").includes(word);
  if (!has("done")) return { state: "unknown", group };
  if (has("missing")) return { state: "missing", group };
  if (group !== "") return { state: "denied", group };
  return { state: has("heard") ? "heard" : "silent", group };
}
