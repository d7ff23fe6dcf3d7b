// Runs Debian's docker-registry on a free port, with a single user and in-memory storage.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { callEngine, requestEngine } from "../../../scripts/lib/engine/engine-api.ts";

const program = "docker-registry";
export const account = { username: "puller", password: "of-the-registry" } as const;
/** Engines expect padded base64url. For this value, standard base64 is identical. */
const credentials = Buffer.from(JSON.stringify(account)).toString("base64");
/** The password hash, in htpasswd format. */
const passwordHash = "$2y$05$abcdefghijklmnopqrstuuuAKnz7CAEWp9AUyodnTmSQNojTp07Ge";
const pushTimeoutMs = 60_000;

export interface DockerRegistry {
  /** `host:port`. */
  readonly address: string;
  /** A directory with the configuration that `docker login` would write. */
  readonly loginDir: string;
  /** Pushes an engine's image to the registry as `name`, and returns its full reference with the digest. */
  push(socketPath: string, image: string, name: string): Promise<string>;
  /** Stores a blob or a manifest. `path` is relative to the repository, as in `blobs/DIGEST` or `manifests/TAG`. */
  upload(repository: string, path: string, content: string): Promise<void>;
  remove(repository: string, path: string): Promise<void>;
  stop(): Promise<void>;
}

export interface RegistryOptions {
  /** The address to listen on, and the command prefix that enters its network namespace. */
  readonly host?: { readonly address: string; readonly launcher: readonly string[] };
  /** Whether the registry works without credentials. */
  readonly isPublic?: boolean;
}

export async function startDockerRegistry({
  host = { address: "127.0.0.1", launcher: [] },
  isPublic = false,
}: RegistryOptions = {}): Promise<DockerRegistry> {
  const dir = mkdtempSync(join(tmpdir(), "swarmkit-registry-"));
  writeFileSync(join(dir, "users"), `${account.username}:${passwordHash}\n`);
  const settings = {
    version: 0.1,
    storage: { inmemory: {}, delete: { enabled: true } },
    http: { addr: `${host.address}:0` },
    ...(!isPublic && { auth: { htpasswd: { realm: "tests", path: join(dir, "users") } } }),
  };
  // JSON is valid YAML.
  writeFileSync(join(dir, "settings.yml"), JSON.stringify(settings));
  const [first = program, ...words] = [...host.launcher, program];
  const child = spawn(first, [...words, "serve", join(dir, "settings.yml")], {
    stdio: ["ignore", "ignore", "pipe"],
  });
  const exited = once(child, "exit");
  const address = await findAddress(child.stderr);
  // Keep draining the log, or the registry blocks on a full pipe.
  child.stderr.resume();
  const auth = Buffer.from(`${account.username}:${account.password}`).toString("base64");
  writeFileSync(join(dir, "config.json"), JSON.stringify({ auths: { [address]: { auth } } }));
  return {
    address,
    loginDir: dir,
    push: async (socketPath, image, name) => {
      const [repository = "", tag = ""] = name.split(":");
      const repo = encodeURIComponent(`${address}/${repository}`);
      await callEngine(socketPath, {
        method: "POST",
        path: `/images/${image}/tag?repo=${repo}&tag=${tag}`,
      });
      const pushed = await requestEngine(socketPath, {
        method: "POST",
        path: `/images/${address}/${repository}/push?tag=${tag}`,
        headers: { "x-registry-auth": credentials },
        timeoutMs: pushTimeoutMs,
      });
      const digest = /sha256:[0-9a-f]{64}(?= size)/.exec(pushed.text)?.[0];
      if (digest === undefined) throw new Error(`the push of ${name} failed: ${pushed.text}`);
      await callEngine(socketPath, { method: "DELETE", path: `/images/${address}/${name}` });
      return `${address}/${name}@${digest}`;
    },
    upload: (repository, path, content) =>
      upload(`http://${address}/v2/${repository}`, path, content),
    remove: async (repository, path) => {
      await send("DELETE", `http://${address}/v2/${repository}/${path}`);
    },
    stop: async () => {
      child.kill();
      await exited;
      rmSync(dir, { recursive: true, force: true });
    },
  };
}

async function upload(repository: string, path: string, content: string): Promise<void> {
  const [kind, digest] = path.split("/");
  if (kind === "manifests") {
    await send("PUT", `${repository}/${path}`, content, JSON.parse(content).mediaType);
    return;
  }
  const started = await send("POST", `${repository}/blobs/uploads/`);
  await send("PUT", `${started.get("location")}&digest=${digest}`, content);
}

async function send(
  method: string,
  url: string,
  body = "",
  type = "application/octet-stream",
): Promise<Headers> {
  const authorization = `Basic ${btoa(`${account.username}:${account.password}`)}`;
  const response = await fetch(url, {
    method,
    body,
    headers: { authorization, "content-type": type },
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`${method} ${url} returned ${response.status}: ${text}`);
  return response.headers;
}

async function findAddress(log: NodeJS.ReadableStream): Promise<string> {
  const lines: string[] = [];
  for await (const line of createInterface({ input: log })) {
    const address = /listening on ([\d.]+:\d+)/.exec(line)?.[1];
    if (address !== undefined) return address;
    lines.push(line);
  }
  throw new Error(`the registry ended: ${lines.join("\n")}`);
}
