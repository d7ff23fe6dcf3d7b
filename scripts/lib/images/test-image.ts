// Images made on the spot, where no registry can be reached: a tar is packed in memory and imported
// through the engine's own API. The test image is Debian's static busybox and a few files.
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { run } from "../base/run.ts";
import { packTar, type TarEntry } from "../base/tar.ts";
import { callEngine, requestEngine } from "../engine/engine-api.ts";

export interface ImportOptions {
  /** With its tag, as `name:tag`. */
  readonly name: string;
  readonly entries: readonly TarEntry[];
  /** A tar archive with more files of the image. */
  readonly archive?: Uint8Array;
  /** Dockerfile instructions, as far as `docker import --change` takes them. */
  readonly changes?: readonly string[];
}

const defaultImageName = "swarmkit-test:latest";
/** Holds the digest of what the image was made from; the same again need not be imported again. */
const digestLabel = "swarmkit.source-digest";
const importTimeoutMs = 120_000;
/** In the order of preference: Debian's package puts it in the first. */
const busyboxPaths = ["/bin/busybox", "/usr/bin/busybox"];
/** Serves `/www` on $PORT (80); unlike a bare httpd as process 1 it ends at SIGTERM. */
const webScript = `#!/bin/sh
trap 'kill $!; exit 0' TERM INT
httpd -f -p "\${PORT:-80}" -h /www &
wait $!
`;
/** Answers with the container's host name, so that a caller sees who has served it. */
const whoScript = `#!/bin/sh
printf 'Content-Type: text/plain\\r\\n\\r\\n'
hostname
`;
/** Answers with the caller's address, as the container sees it. */
const callerScript = `#!/bin/sh
printf 'Content-Type: text/plain\\r\\n\\r\\n'
echo "$REMOTE_ADDR" | sed 's/^\\[::ffff:\\(.*\\)\\]$/\\1/'
`;

/**
 * Makes sure the engine has the test image, and returns its id. Every name gives an image of its
 * own (`/etc/image` holds the name): `swarmkit-test:2` is for tests that change a service's image.
 * Without a command it serves `/www` over HTTP; any busybox applet will do for one. `changes` are as in
 * `ImportOptions`, beyond the usual.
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

/** The files of the test image of that name, for images that add their own. */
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

/** Imports an image unless the engine has the very same under this name; returns its id. */
export async function importImage(socketPath: string, options: ImportOptions): Promise<string> {
  const { name, entries, archive, changes = [] } = options;
  const packed = packTar(entries);
  // The last chunk marks the end of an archive.
  const tar = archive === undefined ? packed : [...packed.slice(0, -1), archive];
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
    body: tar,
    timeoutMs: importTimeoutMs,
  });
  // The HTTP status is 200 also when the import failed half way: the stream says so.
  return readProgress(progress).id ?? fail(`importing ${name} gave no image: ${progress.trim()}`);
}

/** Reads the JSON lines of an import or a build; throws the error that they may carry. */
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
      // Not there: the next path may have it.
      continue;
    }
    // A dynamic one would need its libraries in the image.
    if (isDynamic(data)) continue;
    const { stdout } = await run(path, ["--list"]);
    const applets = stdout.split("\n").filter((applet) => applet !== "" && applet !== "busybox");
    return { data, applets };
  }
  return fail("no static busybox to make a test image from: apt-get install busybox-static");
}

/** Whether a 64-bit little-endian ELF program asks for a dynamic loader (PT_INTERP). */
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
