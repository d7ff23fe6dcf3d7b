// Exports and imports volumes as tar streams, with GNU tar. Node has no access to extended attributes or holes.
import { pipeline } from "node:stream/promises";
import { startConfined } from "./confined.ts";
import { VolumeError } from "./volume-error.ts";
import { jsonReply, streamReply, type VolumeReply, type VolumeRequest } from "./volume-request.ts";

const tar = "tar --numeric-owner --xattrs --xattrs-include='*' --acls --warning=no-timestamp";

export async function exportVolume({ volumes, name, signal }: VolumeRequest): Promise<VolumeReply> {
  const directory = await volumes.locate(name, signal);
  // Status 1 means that a file changed while it was read, which is expected while the volume is in use.
  const script = `${tar} --sparse --format=posix --warning=no-file-ignored -cf - . || [ $? = 1 ]`;
  return streamReply(startConfined({ directory, access: "ro", script, signal }));
}

export async function importVolume(request: VolumeRequest): Promise<VolumeReply> {
  const { volumes, name, query, body, signal } = request;
  await volumes.checkUnused(name, "any", signal);
  if (!query.has("replace") && (await volumes.hasData(name, signal))) {
    throw new VolumeError(409, `volume ${name} is not empty`);
  }
  const staging = await volumes.stage(name, signal);
  try {
    const directory = await volumes.locateStaging(staging, signal);
    // tar stops reading at the end marker, and the sender must still be able to finish.
    const script = `${tar} --same-owner --same-permissions -xf - && cat > /dev/null && sync -f .`;
    const { input, output, finished } = startConfined({ directory, access: "rw", script, signal });
    output.resume();
    const sent = pipeline(checkComplete(body), input).catch((error: unknown) => error);
    await finished;
    const problem = await sent;
    if (problem !== undefined) throw problem;
    return jsonReply({ keptAs: await volumes.activate(name, staging, signal) });
  } catch (error) {
    await volumes.unstage(name);
    throw error;
  }
}

/** Two blocks of zeros end an archive. */
const endMarkerBytes = 1024;

/** tar accepts an archive that is cut off between two entries, and even an empty input. */
async function* checkComplete(body: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let trailingZeros = 0;
  for await (const chunk of body) {
    const last = chunk.findLastIndex((byte) => byte !== 0);
    trailingZeros = last < 0 ? trailingZeros + chunk.length : chunk.length - 1 - last;
    yield chunk;
  }
  if (trailingZeros < endMarkerBytes) {
    throw new VolumeError(400, "the input is not a complete tar archive");
  }
}
