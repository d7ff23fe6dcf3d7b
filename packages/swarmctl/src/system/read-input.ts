import { createReadStream } from "node:fs";
import { addAbortSignal, type Readable } from "node:stream";
import { CliError } from "../base/errors.ts";
import { describeFileTrouble } from "../base/file-trouble.ts";

/** SwarmKit's size limit for configs, the largest user data that a manager stores. */
const inputBytesMax = 1000 * 1024;

/** Reads a whole file, or standard input for `-`. Throws CliError on failure. */
export async function readInput(path: string, signal: AbortSignal): Promise<Uint8Array> {
  const isStandardInput = path === "-";
  const name = isStandardInput ? "standard input" : path;
  if (isStandardInput && process.stdin.isTTY) {
    process.stderr.write("Reading from standard input; press Ctrl-D on a new line to finish\n");
  }
  const stream: Readable = isStandardInput ? process.stdin : createReadStream(path);
  addAbortSignal(signal, stream);
  try {
    return await readAll(stream, name);
  } catch (error) {
    if (error instanceof CliError) throw error;
    if (signal.aborted) throw interrupted(name);
    const parts = {
      what: `cannot read ${name}`,
      why: describeFileTrouble(error),
      remedy: "specify a readable file",
    };
    throw new CliError("failed", parts, { cause: error });
  }
}

async function readAll(stream: Readable, name: string): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of stream) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes <= inputBytesMax) continue;
    throw new CliError("failed", {
      what: `cannot use ${name}`,
      why: `it is larger than ${inputBytesMax} bytes, the limit for secrets and configs`,
      remedy: "use a smaller file, or put the data in the image or a volume",
    });
  }
  return Buffer.concat(chunks);
}

function interrupted(name: string): CliError {
  return new CliError("interrupted", {
    what: "interrupted",
    why: `${name} was still being read`,
    remedy: "nothing was created",
  });
}
