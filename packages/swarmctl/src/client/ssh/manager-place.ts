import { accept, type Parsed, refuse } from "@swarmkit/spec/parse";
import { defaultSocketPath, parseSocketPath } from "../../cli/parse/socket-path.ts";
import { parseSshUrl, type SshTarget } from "./target.ts";

/** The location of a manager's control socket. */
export interface ManagerPlace {
  /** The socket's path on the manager's host. */
  readonly socketPath: string;
  /** The ssh target of that host, or undefined for the local host. */
  readonly ssh?: SshTarget;
}

const remedy = "use ssh://[USER@]HOST[:PORT][/PATH/OF/SOCKET], or unix:///PATH for a local socket";

/** Parses an address such as `ssh://me@manager` or `unix:///var/run/swarmd.sock`. */
export function parseManagerPlace(text: string): Parsed<ManagerPlace> {
  if (/^unix:/i.test(text)) {
    const path = parseSocketPath(text);
    return path.ok ? accept({ socketPath: path.value }) : path;
  }
  if (!/^ssh:\/\//i.test(text)) {
    return refuse("it does not start with ssh:// or unix://", remedy);
  }
  const parsed = parseSshUrl(text);
  if (!parsed.ok) return refuse(parsed.why, remedy);
  const { path, ...ssh } = parsed.value;
  // ssh would expand other characters or treat them as separators.
  if (!/^[\w./@+,=-]*$/.test(path)) {
    return refuse("the path may contain only letters, digits and ./_@+,=-", remedy);
  }
  return accept({ socketPath: path === "" ? defaultSocketPath : path, ssh });
}
