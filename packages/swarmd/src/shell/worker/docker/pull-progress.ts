import { createInterface } from "node:readline";

/**
 * Reads a pull's progress stream to the end, because the engine returns 200 before it knows the outcome. Returns the
 * error message, or undefined on success. Throws if the stream is interrupted.
 */
export async function findPullFailure(
  progress: NodeJS.ReadableStream,
): Promise<string | undefined> {
  let failure: string | undefined;
  for await (const line of createInterface({ input: progress })) {
    if (line.trim() === "") continue;
    const { error }: { error?: string } = JSON.parse(line);
    failure ??= error;
  }
  return failure;
}
