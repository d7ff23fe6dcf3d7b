// Reads the swarm's pushed images.

import { listRecords } from "@swarmkit/proto/records";
import {
  findUsers,
  type ImageRecord,
  imageRecords,
  listOwners,
  parseBlobs,
  type StackRecords,
  type TagRecord,
  tagRecords,
} from "@swarmkit/spec/images";
import { stackRecords } from "@swarmkit/spec/releases";
import type { ControlClient } from "../../client/control-client.ts";
import { type ListedImage, shortenDigest } from "../../format/images.ts";
import type { CommandContext } from "../command/context.ts";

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
      const named = tagsByDigest.get(digest)?.map((tag) => tag.record) ?? [];
      return listNames(record, named).map(({ name, stacks }) => ({
        id: digest,
        name,
        platform: `${record.os}/${record.architecture}`,
        bytes: parseBlobs(record).reduce((total, { size }) => total + size, 0),
        pushedAt: new Date(record.pushedAt).toISOString(),
        services: users.get(digest) ?? [],
        stacks,
        isShared: record.isShared,
      }));
    });
}

function listNames(
  image: ImageRecord,
  tags: readonly TagRecord[],
): readonly Pick<ListedImage, "name" | "stacks">[] {
  const names = tags
    // An administrator's build has the same name in its stack and in the whole swarm.
    .filter(
      (tag) =>
        !tags.some(
          ({ name, stack }) => name === tag.name && stack !== "" && stack === tag.builtFor,
        ),
    )
    .map(({ name, stack }) => ({ name, stacks: stack === "" ? [] : [stack] }))
    .sort((left, right) => (left.name < right.name ? -1 : 1));
  const stacks = listOwners(image).filter((owner) => !tags.some(({ stack }) => stack === owner));
  if (names.length > 0 && stacks.length === 0) return names;
  return [...names, { name: image.name.replace(/[^:]*$/, "<none>"), stacks }];
}

/** After a removal, names the images that the managers have kept without a name for a task that has not stopped. */
export async function noteKeptImages(
  context: CommandContext,
  removed: readonly ListedImage[],
): Promise<void> {
  for (const { id, name } of await listImages(context)) {
    if (!name.endsWith("<none>") || !removed.some((image) => image.id === id)) continue;
    const until = "until its last task has stopped, or that task's node is removed";
    context.report({
      kind: "note",
      text: `image ${shortenDigest(id)} stays on the managers ${until}`,
    });
  }
}

export async function loadStackRecords(client: ControlClient): Promise<StackRecords> {
  return new Map((await listRecords(client, stackRecords)).map(({ key, record }) => [key, record]));
}
