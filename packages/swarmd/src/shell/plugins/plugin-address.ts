// Reads the address of a plugin from its spec file. A `.spec` file contains a URL, and a `.json` file can add TLS
// settings.
import { request as requestPlain } from "node:http";
import { type RequestOptions, request as requestTls } from "node:https";
import { join } from "node:path";
import { type Outcome, refuse, succeed } from "../../core/lib/outcome.ts";
import { readBoundedFile } from "../base/bounded-file.ts";
import { toDiskError } from "../base/disk-error.ts";
import { messageOf } from "../base/message-of.ts";
import type { PostOptions } from "../base/net/http-request.ts";

/** The directories that the Docker Engine searches for spec files, in order. */
export const specDirectories: readonly string[] = [
  "/etc/docker/plugins",
  "/usr/lib/docker/plugins",
];

/** How to reach a plugin. */
export type PluginAddress = Pick<PostOptions, "request"> &
  Partial<
    Pick<
      RequestOptions,
      "socketPath" | "host" | "port" | "ca" | "cert" | "key" | "rejectUnauthorized"
    >
  >;

export function toSocketAddress(socketPath: string): PluginAddress {
  return { request: requestPlain, socketPath };
}

/** Returns the address in the plugin's first spec file, or undefined if it has none. */
export async function findSpecAddress(
  name: string,
  directories: readonly string[],
): Promise<Outcome<PluginAddress> | undefined> {
  for (const directory of directories) {
    for (const extension of [".spec", ".json"]) {
      for (const file of [name + extension, join(name, name + extension)]) {
        const path = join(directory, file);
        const bytes = await readIfAny(path);
        if (bytes !== undefined) return await readSpec(path, bytes.toString("utf8"));
      }
    }
  }
  return undefined;
}

async function readSpec(path: string, text: string): Promise<Outcome<PluginAddress>> {
  try {
    return succeed(await (path.endsWith(".json") ? readJson(text) : parseAddress(text.trim())));
  } catch (error) {
    const reason = messageOf(error);
    return refuse("failed-precondition", `invalid plugin spec file ${path}: ${reason}`);
  }
}

/** As in the Docker Engine, the plugin's certificate is not verified unless a CA file is given. */
async function readJson(text: string): Promise<PluginAddress> {
  const spec = JSON.parse(text) as {
    readonly Addr?: unknown;
    readonly TLSConfig?: Readonly<Record<string, unknown>> | null;
  };
  const address = parseAddress(String(spec.Addr ?? ""));
  const tls = spec.TLSConfig ?? undefined;
  if (tls === undefined || address.socketPath !== undefined) return address;
  const [ca, cert, key] = await Promise.all(
    [tls["CAFile"], tls["CertFile"], tls["KeyFile"]].map(readNamed),
  );
  const isVerified = ca !== undefined && tls["InsecureSkipVerify"] !== true;
  return { ...address, request: requestTls, ca, cert, key, rejectUnauthorized: isVerified };
}

async function readNamed(path: unknown): Promise<Buffer | undefined> {
  if (typeof path !== "string" || path === "") return undefined;
  const bytes = await readIfAny(path);
  if (bytes === undefined) throw new Error(`${path} does not exist`);
  return bytes;
}

async function readIfAny(path: string): Promise<Buffer | undefined> {
  try {
    return await readBoundedFile(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw toDiskError(error, "read", path);
  }
}

function parseAddress(text: string): PluginAddress {
  const url = URL.parse(text);
  if (url?.protocol === "unix:" && url.pathname !== "") {
    return toSocketAddress(decodeURIComponent(url.pathname));
  }
  const isTcp = url?.protocol === "tcp:" || url?.protocol === "http:";
  if (url === null || !isTcp || url.hostname === "") {
    throw new Error(`"${text.slice(0, 100)}" is not a unix:// or tcp:// address`);
  }
  const host = url.hostname.replace(/^\[|\]$/g, "");
  return { request: requestPlain, host, port: url.port === "" ? 80 : Number(url.port) };
}
