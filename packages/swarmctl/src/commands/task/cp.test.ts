import { expect, test } from "vitest";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import type { Handlers } from "../../testing/fake-client.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { fakeLocalFiles } from "../../testing/fake-files.ts";
import { runSwarmctl } from "../../testing/run-swarmctl.ts";

const cluster = fakeCluster({
  nodes: [aNode("a")],
  services: [aService("db")],
  tasks: [aTask("db", 1, { status: { state: "RUNNING", container: { containerId: "c1" } } })],
});

/** The container's files, with the modes that an engine reports. */
const modes: Record<string, number> = {
  "/run/.": 0x8000_01ed,
  "/run/file": 0x1a4,
  "/run/device": 0x0420_01b6,
  "/run/pipe": 0x0200_01a4,
  "/run/socket": 0x0100_01ed,
};

async function copy(words: string) {
  const steps: string[] = [];
  const callEngine: Handlers["callEngine"] = ({ method, path }) => {
    if (method === "PUT") steps.push("upload");
    if (method !== "HEAD") return {};
    const mode = modes[decodeURIComponent(path.split("path=")[1] ?? "")];
    const headers = { "x-docker-container-path-stat": btoa(JSON.stringify({ mode })) };
    return mode === undefined ? { status: 404 } : { headers };
  };
  const files = fakeLocalFiles(new Map());
  const { exitCode } = await runSwarmctl(`task cp ${words}`, {
    handlers: { ...cluster, callEngine },
    world: {
      dir: "/shop/web",
      openLocalFiles: async () => ({
        ...files,
        pack: (path, name) => files.pack(path, name).finally(() => steps.push(`pack ${name}`)),
        unpack: async (_archive, _destination, layout) => void steps.push(`unpack ${layout}`),
      }),
    },
  });
  return { exitCode, steps };
}

test.each(["f db:/run/device", "f db:/run/pipe", "f db:/run/socket", "./pipe db:/run"])(
  "'task cp %s' does not replace the container's special file",
  async (words) => expect(await copy(words)).toEqual({ exitCode: 1, steps: [] }),
);

test.each([
  ["f db:/run/file", ["pack file", "upload"]],
  ["f db:/run", ["pack f", "upload"]],
  [".. db:/run", ["pack shop", "upload"]],
  ["db:/run out", ["unpack entry"]],
  ["db:/run/. out", ["unpack contents"]],
  ["db:/ out", ["unpack contents"]],
])("'task cp %s' takes the steps %j", async (words, steps) => {
  expect(await copy(words)).toEqual({ exitCode: 0, steps });
});
