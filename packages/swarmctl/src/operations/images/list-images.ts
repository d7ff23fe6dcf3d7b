// Reads the swarm's pushed images.

import { listRecords } from "@swarmkit/proto/records";
import {
  findUsers,
  imageRecords,
  parseBlobs,
  type StackRecords,
  tagRecords,
} from "@swarmkit/spec/images";
import { stackRecords } from "@swarmkit/spec/releases";
import type { CommandContext } from "../../cli/command/context.ts";
import type { ControlClient } from "../../client/control-client.ts";
import { type ListedImage, shortenDigest } from "../../format/images.ts";

/** Returns one entry for each name, and one for each image that has lost its name. The newest comes first. */
export async function listImages({ client }: CommandContext): Promise<readonly ListedImage[]> {
  const [images, tags, { services }, records] = await Promise.all([
    listRecords(client, imageRecords),
    listRecords(client, tagRecords),
    client.call("ListServices", {}),
    loadStackRecords(client),
  ]);
  const users = findUsers(services, records);
  const tagsByDigest = Map.groupBy(tags, ({ record }) => record.digest);
  return images
    .toSorted((left, right) => right.record.pushedAt - left.record.pushedAt)
    .flatMap(({ key: digest, record }) => {
      const names = tagsByDigest.get(digest)?.map((tag) => tag.record.name) ?? [
        record.name.replace(/[^:]*$/, "<none>"),
      ];
      return names.sort().map((name) => ({
        id: digest,
        name,
        platform: `${record.os}/${record.architecture}`,
        bytes: parseBlobs(record).reduce((total, { size }) => total + size, 0),
        pushedAt: new Date(record.pushedAt).toISOString(),
        services: users.get(digest) ?? [],
      }));
    });
}

/** After a removal, names the images that the managers have kept without a name for a task that has not stopped. */
export async function noteKeptImages(
  context: CommandContext,
  removed: readonly ListedImage[],
): Promise<void> {
  for (const { id, name } of await listImages(context)) {
    if (!name.endsWith("<none>") || !removed.some((image) => image.id === id)) continue;
    const until = "until its last task has stopped, or that task's node is removed";
    context.tell(`Note: image ${shortenDigest(id)} stays on the managers ${until}\n`);
  }
}

export async function loadStackRecords(client: ControlClient): Promise<StackRecords> {
  return new Map((await listRecords(client, stackRecords)).map(({ key, record }) => [key, record]));
}
