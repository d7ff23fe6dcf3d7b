// Flags for the Docker API's listen addresses and access control.
import { X509Certificate } from "node:crypto";
import { createSecureContext } from "node:tls";
import type { Command } from "commander";
import { readBoundedFileSync } from "../base/bounded-file.ts";
import { parseHostPort } from "../base/net/address.ts";
import type { DockerApiAddress } from "../base/swarmd-flags.ts";
import { findGroupId, invalid } from "./flag-sources.ts";

export interface RawDockerApiFlags {
  readonly listenDockerApi: readonly string[];
  readonly listenDockerApiReadonly: readonly string[];
  readonly dockerApiAuthorization: readonly string[];
  readonly dockerApiGroup: string;
  readonly dockerApiTlsCert: string;
  readonly dockerApiTlsKey: string;
  readonly dockerApiTlsCa: string;
}

export function defineDockerApiFlags(command: Command): Command {
  const collect = (text: string, before: readonly string[]): readonly string[] => [...before, text];
  return command
    .option(
      "--listen-docker-api <address>",
      "serve the Docker API on unix:///PATH, or on tcp://HOST:PORT with TLS (repeatable)",
      collect,
      [],
    )
    .option(
      "--listen-docker-api-readonly <address>",
      "serve a read-only Docker API that hides secrets, environment variables and tokens (repeatable)",
      collect,
      [],
    )
    .option(
      "--docker-api-authorization <plugin>",
      "Docker authorization plugin that must approve each request (repeatable)",
      collect,
      [],
    )
    .option("--docker-api-group <group>", "group that may use the Docker API sockets", "")
    .option("--docker-api-tls-cert <path>", "TLS certificate for the Docker API on TCP (PEM)", "")
    .option("--docker-api-tls-key <path>", "TLS private key for the Docker API on TCP (PEM)", "")
    .option(
      "--docker-api-tls-ca <path>",
      "CA certificate for verifying Docker API clients (PEM)",
      "",
    );
}

/** Throws `flag-invalid`. */
export function readDockerApiFlags(raw: RawDockerApiFlags): readonly DockerApiAddress[] {
  const group =
    raw.dockerApiGroup === "" ? undefined : findGroupId("--docker-api-group", raw.dockerApiGroup);
  const read = (flag: string, texts: readonly string[]): readonly DockerApiAddress[] =>
    texts.map((text) => {
      const isReadOnly = flag.endsWith("readonly");
      const path = /^(?:unix:\/\/)?(\/.+)$/.exec(text)?.[1];
      if (path !== undefined)
        return { kind: "unix", path: checkSocketPath(flag, path), group, isReadOnly };
      const address = parseHostPort(/^tcp:\/\/([^/]+)\/?$/.exec(text)?.[1] ?? "");
      if (address !== undefined)
        return { kind: "tcp", address, tls: readTls(flag, raw), isReadOnly };
      throw invalid(`${flag} "${text}" is invalid; use unix:///PATH or tcp://HOST:PORT`);
    });
  return [
    ...read("--listen-docker-api", raw.listenDockerApi),
    ...read("--listen-docker-api-readonly", raw.listenDockerApiReadonly),
  ];
}

/** Maximum length of a Unix socket path on Linux, in bytes. */
const socketPathBytesMax = 107;

export function checkSocketPath(flag: string, path: string): string {
  if (Buffer.byteLength(path) <= socketPathBytesMax && path !== "") return path;
  throw invalid(`${flag} must be a path of 1 to ${socketPathBytesMax} bytes`);
}

function readTls(
  flag: string,
  { dockerApiTlsCa, dockerApiTlsCert, dockerApiTlsKey }: RawDockerApiFlags,
): Extract<DockerApiAddress, { kind: "tcp" }>["tls"] {
  const files = {
    "--docker-api-tls-cert": dockerApiTlsCert,
    "--docker-api-tls-key": dockerApiTlsKey,
    "--docker-api-tls-ca": dockerApiTlsCa,
  };
  const missing = Object.entries(files).flatMap(([name, path]) => (path === "" ? [name] : []));
  if (missing.length > 0) {
    const why =
      "access to this API is equivalent to root on every node, so client certificates are required";
    throw invalid(`${flag} on TCP requires ${missing.join(", ")}: ${why}`);
  }
  const [cert = "", key = "", ca = ""] = Object.entries(files).map(([name, path]) =>
    readPem(name, path),
  );
  try {
    createSecureContext({ cert, key, minVersion: "TLSv1.2" });
  } catch (error) {
    const pair = "--docker-api-tls-cert and --docker-api-tls-key";
    throw invalid(`${pair} are not a valid certificate and key pair: ${(error as Error).message}`);
  }
  if (!isCertificate(ca))
    throw invalid(`--docker-api-tls-ca ${dockerApiTlsCa} contains no certificate`);
  return { cert, key, ca };
}

/** Without a CA certificate, every client would be rejected with no explanation. */
function isCertificate(pem: string): boolean {
  try {
    return new X509Certificate(pem).raw.length > 0;
  } catch {
    return false;
  }
}

function readPem(flag: string, path: string): string {
  try {
    return readBoundedFileSync(path).toString();
  } catch (error) {
    throw invalid(`${flag} ${path} cannot be read: ${(error as Error).message}`);
  }
}
