import { otherMarkers } from "@swarmkit/spec/labels";
import { expect, test } from "vitest";
import { completeCopyUps } from "./deferred-copy-up.ts";

test("a task starts although its volume's subpath is mounted over a file of the image", async () => {
  const Target = "/etc/nginx/nginx.conf";
  const mount = { Type: "volume", Source: "conf", Target, VolumeOptions: { Subpath: "a.conf" } };
  const created = [];
  const engine = {
    findVolume: async () => ({ Driver: "local" }),
    listMounting: async () => [{ Names: ["/web.1"], Labels: {} }],
    createContainer: async ({ HostConfig }) => created.push(HostConfig.Mounts),
    removeContainer: async () => undefined,
    findArchive: async (_, path) => {
      throw new Error(`lstat ${path}: not a directory`);
    },
  };
  const info = {
    Config: { Labels: { [otherMarkers.deferredCopyUp]: JSON.stringify({ [Target]: "conf" }) } },
    HostConfig: { Mounts: [mount] },
    State: { StartedAt: "0001-01-01T00:00:00Z" },
  };
  await completeCopyUps(engine, [info], new AbortController().signal);
  expect(created.at(-1)).toMatchObject([{ Target, VolumeOptions: { NoCopy: false } }]);
});
