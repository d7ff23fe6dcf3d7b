// Builds images without a registry, by creating a tar archive in memory and importing it through the Engine API. The
// test image contains Debian's static busybox and a few files.
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { packTar, type TarEntry } from "../../../packages/swarmctl/src/local/tar.ts";
import { run } from "../base/run.ts";
import { callEngine, requestEngine } from "../engine/engine-api.ts";

export interface ImportOptions {
  /** In the form `name:tag`. */
  readonly name: string;
  readonly entries: readonly TarEntry[];
  /** A tar archive of additional files for the image. */
  readonly archive?: Uint8Array;
  /** Dockerfile instructions, limited to those that `docker import --change` supports. */
  readonly changes?: readonly string[];
}

const defaultImageName = "swarmkit-test:latest";
/** The label that records the digest of the image's inputs, so that an unchanged image is not imported again. */
const digestLabel = "swarmkit.source-digest";
const importTimeoutMs = 120_000;
/** In order of preference. Debian's package installs to the first path. */
const busyboxPaths = ["/bin/busybox", "/usr/bin/busybox"];
/** Serves `/www` on $PORT (default 80). Unlike httpd running as PID 1, it exits on SIGTERM. */
const webScript = `#!/bin/sh
trap 'kill $!; exit 0' TERM INT
httpd -f -p "\${PORT:-80}" -h /www &
wait $!
`;
/** Responds with the container's hostname, so that a client can tell which container served the request. */
const whoScript = `#!/bin/sh
printf 'Content-Type: text/plain\\r\\n\\r\\n'
hostname
`;
/** Responds with the client's source IP as seen by the container. */
const callerScript = `#!/bin/sh
printf 'Content-Type: text/plain\\r\\n\\r\\n'
echo "$REMOTE_ADDR" | sed 's/^\\[::ffff:\\(.*\\)\\]$/\\1/'
`;

/**
 * Ensures that the engine has the test image, and returns its ID. Each name produces a distinct image (`/etc/image`
 * contains the name), so tests can update a service to `swarmkit-test:2`. The default command serves `/www` over HTTP,
 * and any busybox applet can be run instead. `changes` lists additional Dockerfile instructions.
 */
export async function ensureTestImage(
  socketPath: string,
  name: string = defaultImageName,
  changes: readonly string[] = [],
): Promise<string> {
  const entries = await listTestImageFiles(name);
  const usual = ['CMD ["web"]', "EXPOSE 80"];
  return await importImage(socketPath, { name, entries, changes: [...usual, ...changes] });
}

/** Returns the files of the named test image, for images that extend it. */
export async function listTestImageFiles(name: string): Promise<readonly TarEntry[]> {
  const { data, applets } = await readBusybox();
  const text = (content: string): Uint8Array => Buffer.from(content);
  const links = applets.map(
    (applet): TarEntry => ({ type: "link", path: `bin/${applet}`, target: "busybox" }),
  );
  return [
    ...["bin", "dev", "etc", "proc", "root", "run", "sys", "var", "www", "www/cgi-bin"].map(
      (path): TarEntry => ({ type: "directory", path }),
    ),
    { type: "directory", path: "tmp", mode: 0o1777 },
    { type: "file", path: "bin/busybox", data, mode: 0o755 },
    ...links,
    { type: "file", path: "bin/web", data: text(webScript), mode: 0o755 },
    { type: "file", path: "www/index.html", data: text(`${name}\n`) },
    { type: "file", path: "www/cgi-bin/who", data: text(whoScript), mode: 0o755 },
    { type: "file", path: "www/cgi-bin/caller", data: text(callerScript), mode: 0o755 },
    { type: "file", path: "etc/image", data: text(`${name}\n`) },
    {
      type: "file",
      path: "etc/passwd",
      data: text("root:x:0:0::/root:/bin/sh\nguest:x:1000:1000::/:\n"),
    },
    { type: "file", path: "etc/group", data: text("root:x:0:\nguest:x:1000:\n") },
  ];
}

/** Imports an image unless the engine already has an identical one with this name. Returns the image ID. */
export async function importImage(socketPath: string, options: ImportOptions): Promise<string> {
  const { name, changes = [] } = options;
  const tar = packImage(options);
  const hash = createHash("sha256").update(JSON.stringify(changes));
  for (const chunk of tar) hash.update(chunk);
  const digest = hash.digest("hex");
  const there = await requestEngine(socketPath, { method: "GET", path: `/images/${name}/json` });
  if (there.status === 200) {
    const image = JSON.parse(there.text);
    if (image.Config?.Labels?.[digestLabel] === digest) return String(image.Id);
  }
  const [repository = name, tag = "latest"] = name.split(/:(?=[^/:]*$)/);
  const query = new URLSearchParams({ fromSrc: "-", repo: repository, tag });
  for (const change of [...changes, `LABEL ${digestLabel}=${digest}`]) {
    query.append("changes", change);
  }
  const progress = await callEngine(socketPath, {
    method: "POST",
    path: `/images/create?${query}`,
    // With containerd's image store, the engine would spend seconds compressing a plain archive.
    body: [gzipSync(Buffer.concat(tar), { level: 0 })],
    timeoutMs: importTimeoutMs,
  });
  // The HTTP status is 200 even if the import fails partway. The error is reported in the stream.
  return (
    readProgress(progress).id ?? fail(`importing ${name} produced no image: ${progress.trim()}`)
  );
}

/** Returns the chunks of a tar archive with all files of the image. */
export function packImage({ entries, archive }: ImportOptions): readonly Uint8Array[] {
  const packed = packTar(entries);
  // Drop the last chunk, which is the end-of-archive marker.
  return archive === undefined ? packed : [...packed.slice(0, -1), archive];
}

/** Parses the JSON progress stream of an import or build. Throws if the stream reports an error. */
export function readProgress(progress: string): { id: string | undefined; output: string } {
  let id: string | undefined;
  let output = "";
  for (const line of progress.split("\n")) {
    if (line.trim() === "") continue;
    const message = JSON.parse(line);
    if (message.error !== undefined) fail(`the engine failed: ${message.error}\n${output}`);
    output += message.stream ?? "";
    if (/^sha256:[0-9a-f]{64}$/.test(message.status ?? "")) id = message.status;
    if (message.aux?.ID !== undefined) id = message.aux.ID;
  }
  return { id, output };
}

async function readBusybox(): Promise<{ data: Uint8Array; applets: string[] }> {
  for (const path of busyboxPaths) {
    let data: Buffer;
    try {
      data = readFileSync(path);
    } catch {
      // Not found: try the next path.
      continue;
    }
    // A dynamically linked busybox would need its libraries in the image.
    if (isDynamic(data)) continue;
    const { stdout } = await run(path, ["--list"]);
    const applets = stdout.split("\n").filter((applet) => applet !== "" && applet !== "busybox");
    return { data, applets };
  }
  return fail("the test image requires a static busybox: apt-get install busybox-static");
}

/** Whether a 64-bit little-endian ELF executable requires a dynamic loader (PT_INTERP). */
function isDynamic(program: Buffer): boolean {
  const interpreterType = 3;
  const offset = Number(program.readBigUInt64LE(32));
  const sizeBytes = program.readUInt16LE(54);
  const count = program.readUInt16LE(56);
  return Array.from({ length: count }, (_, index) =>
    program.readUInt32LE(offset + index * sizeBytes),
  ).includes(interpreterType);
}

function fail(message: string): never {
  throw new Error(message);
}
