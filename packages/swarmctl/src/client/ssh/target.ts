// A remote host as an ssh target. The user's ssh configuration, keys and known hosts apply as they do for `ssh HOST`.
import { accept, type Parsed, refuse } from "@swarmkit/spec/parse";

export interface SshTarget {
  readonly host: string;
  readonly user?: string;
  readonly port?: number;
}

const remedy = "use ssh://[USER@]HOST[:PORT]";

/** Parses a URL such as `ssh://me@host:2222`. `path` is whatever follows the host, and may be empty. */
export function parseSshUrl(text: string): Parsed<SshTarget & { readonly path: string }> {
  const url = /^ssh:\/\//i.test(text) ? URL.parse(text) : null;
  if (url === null || url.hostname === "") return refuse("the host is missing", remedy);
  if (url.password !== "") return refuse("passwords are not allowed in the URL", remedy);
  if (url.search !== "" || url.hash !== "")
    return refuse("it contains a query or fragment", remedy);
  // A valid user name is ASCII, so any other escape can be left for the check to reject.
  const user = url.username.replace(/%[0-7][\da-f]/gi, decodeURIComponent);
  const target = parseSshTarget(user, url.hostname, url.port);
  if (!target.ok) return target;
  return accept({ ...target.value, path: url.pathname === "/" ? "" : url.pathname });
}

/**
 * Builds a target from its parts; empty parts are unset. A leading hyphen is rejected, because ssh would parse it as a
 * flag.
 */
export function parseSshTarget(user: string, host: string, port: string): Parsed<SshTarget> {
  const name = host.replace(/^\[(.*)\]$/, "$1");
  if (!/^[\w.:%][\w.:%-]*$/.test(name)) return refuse(`"${host}" is not a valid hostname`, remedy);
  if (user !== "" && !/^[\w.][\w.@$-]*$/.test(user)) {
    return refuse(`"${user}" is not a valid user name`, remedy);
  }
  if (port !== "" && !(/^\d{1,5}$/.test(port) && Number(port) > 0 && Number(port) < 65_536)) {
    return refuse(`"${port}" is not a valid port`, remedy);
  }
  return accept({
    host: name,
    ...(user !== "" && { user }),
    ...(port !== "" && { port: Number(port) }),
  });
}

/** The `ssh` arguments that select the host. A command may follow, as a single argument for the remote shell. */
export function sshArguments({ host, port, user }: SshTarget): readonly string[] {
  const where = port === undefined ? [] : ["-p", String(port)];
  const who = user === undefined ? [] : ["-l", user];
  return [...where, ...who, "--", host];
}

/** Formats a target for messages: `me@host:2222`. */
export function describeTarget({ host, port, user }: SshTarget): string {
  const name = host.includes(":") && port !== undefined ? `[${host}]` : host;
  return `${user === undefined ? "" : `${user}@`}${name}${port === undefined ? "" : `:${port}`}`;
}
