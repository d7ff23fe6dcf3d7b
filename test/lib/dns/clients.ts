// Builds the DNS clients for the name resolution test and parses their output.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { TarEntry } from "../../../packages/swarmctl/src/local/tar.ts";
import { runOrThrow } from "../../../scripts/lib/base/run.ts";
import { makeTestDir } from "../../../scripts/lib/swarm/swarmd-run.ts";

/** The clients that read resolv.conf, apply search domains and retry. */
export const resolvers = ["glibc", "musl", "busybox-nslookup"] as const;

/** All clients except BusyBox nslookup are documented in lookup.c. */
export type Client = "udp" | "edns" | "tcp" | "ttl" | (typeof resolvers)[number];

export interface Lookup {
  readonly client: Client;
  /** `host` asks a resolver for both IPv4 and IPv6 addresses. */
  readonly type: "host" | "A" | "AAAA" | "PTR" | "SRV" | "MX" | "TXT";
  /** For a PTR lookup, an IP address. */
  readonly name: string;
}

export interface Response {
  readonly status: string;
  readonly records: readonly string[];
}

/** High enough for timeouts to overlap, and low enough for all queries to fit in a default socket buffer. */
const parallelMax = 64;

const busyboxClient = `#!/bin/sh
set -f
echo "busybox-nslookup $1 $2:" $(nslookup "$2" 2>&1)
`;

/** The files that the clients add to the test image. */
export async function buildClients(): Promise<readonly TarEntry[]> {
  const dir = makeTestDir();
  const compile = async (compiler: string, ...libraries: readonly string[]): Promise<Buffer> => {
    const [source, output] = [join(import.meta.dirname, "lookup.c"), join(dir.path, compiler)];
    await runOrThrow(compiler, ["-static", "-o", output, source, ...libraries]);
    return readFileSync(output);
  };
  const program = (path: string, data: Buffer): TarEntry => ({
    type: "file",
    path,
    data,
    mode: 0o755,
  });
  try {
    return [
      { type: "directory", path: "clients" },
      program("clients/glibc", await compile("gcc", "-lresolv")),
      program("clients/musl", await compile("musl-gcc")),
      program("clients/busybox-nslookup", Buffer.from(busyboxClient)),
      ...["udp", "edns", "tcp", "ttl"].map(
        (name): TarEntry => ({ type: "link", path: `clients/${name}`, target: "musl" }),
      ),
      { type: "file", path: "etc/nsswitch.conf", data: Buffer.from("hosts: files dns\n") },
    ];
  } finally {
    dir.remove();
  }
}

/** Returns the command that performs these lookups in a container. */
export function toCommand(lookups: readonly Lookup[]): readonly string[] {
  const lines = [...Map.groupBy(lookups, ({ client }) => client)].map(([client, own]) => {
    const words = new Set(own.map(({ type, name }) => `${type} ${name}`));
    return `echo ${[...words].join(" ")} | xargs -n 2 -P ${parallelMax} ${client}`;
  });
  return ["sh", "-ec", ["PATH=/clients:$PATH", ...lines].join("\n")];
}

/** Parses the output of `toCommand`. Returns a function that finds each lookup's response. */
export function readResponses(output: string): (lookup: Lookup) => Response {
  const lines = [...output.matchAll(/^(\S+ \S+ \S+):(.*)$/gm)];
  const texts = new Map(lines.map(([, key, text = ""]) => [key, text.trim()]));
  return (lookup) => {
    const text = texts.get(toKey(lookup));
    if (text === undefined) throw new Error(`there is no output for "${toKey(lookup)}"`);
    if (lookup.client === "busybox-nslookup") return readNslookup(text);
    const [status = "", ...records] = text.split(" ");
    return { status, records };
  };
}

function toKey({ client, type, name }: Lookup): string {
  return `${client} ${type} ${name}`;
}

/** nslookup sends several queries at once and prints an error for each that fails, even if others return addresses. */
function readNslookup(text: string): Response {
  const records = [...text.matchAll(/(?:Name: \S+ Address:|name =) (\S+)/g)].map(
    ([, record = ""]) => record,
  );
  if (records.length > 0) return { status: "ok", records };
  return { status: /SERVFAIL|REFUSED|timed out/.test(text) ? "failure" : "not-found", records };
}
