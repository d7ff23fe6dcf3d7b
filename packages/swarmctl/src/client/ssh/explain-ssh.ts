// Translates ssh's error output into swarmctl errors with a remedy.
import { CliError, type ErrorKind } from "../../base/errors.ts";
import { describeTarget, type SshTarget, sshArguments } from "./target.ts";

interface Reason {
  readonly sign: RegExp;
  readonly kind: ErrorKind;
  readonly why: string;
  /** `SSH` is replaced with the ssh command for the host, and `HOST` with its name. */
  readonly remedy: string;
}

const look = "check whether 'SSH' can connect";

const reasons: readonly Reason[] = [
  {
    sign: /REMOTE HOST IDENTIFICATION HAS CHANGED/,
    kind: "auth",
    why: "its host key has changed: the host was reinstalled, or it is a different host",
    remedy: "verify that the change is expected, then remove the old key with 'ssh-keygen -R HOST'",
  },
  {
    sign: /Host key verification failed/,
    kind: "auth",
    why: "its host key is not in known_hosts",
    remedy: "run 'SSH' once, and verify the key that it shows",
  },
  {
    sign: /Permission denied/,
    kind: "auth",
    why: "the host accepted none of your keys for that user",
    remedy: "check that you can log in with 'SSH'; 'ssh-copy-id' installs a key on the host",
  },
  {
    sign: /Too many authentication failures/,
    kind: "auth",
    why: "ssh offered more keys than the host allows",
    remedy: "set the right key as IdentityFile in ~/.ssh/config, with IdentitiesOnly yes",
  },
  {
    sign: /Could not resolve hostname/,
    kind: "unavailable",
    why: "the hostname cannot be resolved",
    remedy: "check the name, or set its address in ~/.ssh/config",
  },
  {
    sign: /Connection refused/,
    kind: "unavailable",
    why: "the host refused the connection: a firewall rule such as 'ufw limit' rejects frequent connections, or sshd is not listening on that port",
    remedy:
      "if it worked a moment ago, wait 30 seconds, and set ControlMaster, ControlPath and ControlPersist in ~/.ssh/config to share one connection; otherwise start sshd on the host, or specify its port, as in ssh://HOST:2222",
  },
  {
    sign: /timed out|No route to host|unreachable/,
    kind: "unavailable",
    why: "the host does not respond",
    remedy: `make sure that it is up and reachable from your network; ${look}`,
  },
  {
    sign: /ssh: not found/,
    kind: "failed",
    why: "ssh is not installed on this machine",
    remedy: "install an ssh client (on Debian, the package openssh-client)",
  },
];

/** Explains from ssh's log why it exited before it had connected. */
export function explainSshEnd(log: string, target: SshTarget): CliError {
  const lines = log.split(/\r?\n/).filter((line) => line.trim() !== "");
  const last = lines.at(-1) ?? "ssh exited without a message";
  const { kind, why, remedy } = reasons.find(({ sign }) => sign.test(log)) ?? {
    kind: "unavailable",
    why: last,
    remedy: look,
  };
  const advice = remedy.replace("SSH", describeSshCommand(target)).replace("HOST", target.host);
  const what = `cannot reach ${describeTarget(target)} over ssh`;
  return new CliError(kind, { what, why, remedy: advice }, { background: lines.join(" ") });
}

/** The ssh command that a user would type to log in to the host. */
export function describeSshCommand(target: SshTarget): string {
  return ["ssh", ...sshArguments(target).filter((word) => word !== "--")].join(" ");
}
