// ssh is there, but swarmd's socket on the other host is not: why, as far as that host says it.
import { execFile } from "node:child_process";
import { basename } from "node:path";
import { noManager } from "../client/call-errors.ts";
import { readNodeStatus } from "../client/node-status.ts";
import { CliError } from "../errors.ts";
import { describeSshCommand } from "./explain-ssh.ts";
import type { FarPlace, Tunnel } from "./open-tunnel.ts";
import { toRemoteCommand } from "./remote-command.ts";
import { commandOptions, toOptionArguments } from "./ssh-options.ts";
import { describeTarget, sshArguments } from "./target.ts";

/** A host that answered a moment ago. */
const askTimeoutMs = 15_000;

/** What the socket is to the user there. */
export type SocketState = "missing" | "denied" | "silent" | "heard" | "unknown";

/** Why nobody has answered behind the tunnel. */
export async function explainRefusal(tunnel: Tunnel): Promise<CliError> {
  const { place } = tunnel;
  const name = `${place.socketPath} on ${describeTarget(place.ssh)}`;
  const status = await readNodeStatus(tunnel.socketPath);
  if (status !== undefined && status.state !== "manager") return noManager(status, name);
  const answer = await askForSocket(place);
  if (status !== undefined && answer.state === "heard") return noManager(status, name);
  return explainSocket(answer, place);
}

/** `group` is the one whose members may use the socket. */
export function explainSocket(
  { state, group }: { readonly state: SocketState; readonly group: string },
  { socketPath, ssh }: FarPlace,
): CliError {
  const command = describeSshCommand(ssh);
  const parts = {
    missing: {
      why: "there is no such socket",
      remedy:
        "is swarmd running there? start it, or name its socket as in ssh://HOST/run/swarmd.sock",
    },
    denied: {
      why: `only its owner and the group ${group} may use it`,
      remedy:
        group === "root"
          ? "log in as root, or start swarmd there with --control-socket-group"
          : `log in as root, or have your user join it there: sudo usermod -aG ${group} ${ssh.user ?? "USER"}`,
    },
    silent: {
      why: "nobody listens there",
      remedy: "is swarmd running there? start it, then try again",
    },
    heard: {
      why: "sshd there does not let you forward to sockets",
      remedy: `set 'AllowStreamLocalForwarding yes' in its sshd_config, or run swarmctl there, with '${command}'`,
    },
    unknown: {
      why: "nobody answers there",
      remedy: `see with '${command}' whether swarmd runs, and whether you may use its socket`,
    },
  }[state];
  const kind = state === "denied" || state === "heard" ? "auth" : "unavailable";
  const what = `cannot reach swarmd at ${socketPath} on ${describeTarget(ssh)}`;
  return new CliError(kind, { what, ...parts });
}

/** Asks the host itself, which needs another login: the user is not asked anything for it. */
async function askForSocket({ ssh, socketPath }: FarPlace): Promise<ReturnType<typeof readAnswer>> {
  const tests = [
    `test -e ${socketPath} || echo missing`,
    `test -w ${socketPath} || ls -ld ${socketPath}`,
    // The kernel has the path as swarmd gave it, which may lead through a link.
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

/** From what the tests have printed. */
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
