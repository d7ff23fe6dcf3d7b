// Streams of NUL-terminated records, which describe a volume's files without holding them all in memory. File names are
// arbitrary bytes, so a record is a Latin-1 string.
import { pipeline } from "node:stream/promises";
import { startProgram } from "./confined.ts";
import { VolumeError } from "./volume-error.ts";

export const chunkBytes: number = 64 * 1024;
/** Far more than a path and a link target need. */
const recordBytesMax = 2 ** 20;
/** `sort` moves anything beyond this to temporary files. */
const sortMemoryBytes = 32 * 2 ** 20;

export async function* readRecords(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  let rest = "";
  for await (const chunk of chunks) {
    const records = (rest + Buffer.from(chunk).toString("latin1")).split("\0");
    rest = records.pop() ?? "";
    if (rest.length > recordBytesMax) throw new VolumeError(500, "a file's path is too long");
    yield* records;
  }
}

export async function* writeRecords(records: AsyncIterable<string>): AsyncGenerator<Uint8Array> {
  let text = "";
  for await (const record of records) {
    text += `${record}\0`;
    if (text.length < chunkBytes) continue;
    yield Buffer.from(text, "latin1");
    text = "";
  }
  if (text !== "") yield Buffer.from(text, "latin1");
}

/** Sorts records by their bytes. Yields nothing if the input fails. */
export async function* sortRecords(
  chunks: AsyncIterable<Uint8Array>,
  temporaryDirectory: string,
  signal: AbortSignal,
): AsyncGenerator<string> {
  const over = new AbortController();
  const command = ["sort", "-z", "-S", `${sortMemoryBytes}b`, "-T", temporaryDirectory];
  // SIGTERM lets sort remove its temporary files.
  const options = { stopSignal: "TERM", signal: AbortSignal.any([signal, over.signal]) } as const;
  const { input, output, finished } = startProgram(command, options);
  const fed = pipeline(chunks, input);
  fed.catch(() => undefined);
  async function* sorted(): AsyncGenerator<Uint8Array> {
    for await (const chunk of output) {
      await fed;
      yield chunk;
    }
    await finished;
    await fed;
  }
  try {
    yield* readRecords(sorted());
  } finally {
    over.abort();
  }
}
