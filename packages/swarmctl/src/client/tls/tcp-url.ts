import { accept, type Parsed, refuse } from "@swarmkit/spec/parse";

export const defaultUsersPort = 4243;

/** Parses `tcp://HOST[:PORT]`, Docker's notation for a TLS endpoint, and returns `HOST:PORT`. */
export function parseTcpUrl(text: string): Parsed<string> {
  const match = /^tcp:\/\/(\w[\w.-]{0,252}|\[[\da-f:.]{2,45}\])(?::(\d{1,5}))?\/?$/i.exec(text);
  const port = Number(match?.[2] ?? defaultUsersPort);
  return match !== null && port > 0 && port < 65_536
    ? accept(`${match[1]}:${port}`)
    : refuse("it is not a valid address", "use tcp://HOST[:PORT]");
}
