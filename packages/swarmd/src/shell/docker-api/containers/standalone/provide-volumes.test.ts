import { expect, test } from "vitest";
import { aNode } from "../../../../testing/builders.ts";
import { ApiProblem } from "../../http/api-problem.ts";
import { provideVolumes } from "./provide-volumes.ts";

const plain = { Driver: "local", Options: null };
const share = (o: string) => ({ Driver: "local", Options: { type: "cifs", device: "//s/x", o } });
const smb = { ...share("user=me,password=hush"), Labels: { tier: "back" } };
const plugin = { Driver: "disks:latest", Options: { token: "hush" }, Labels: {} };
const silent = new ApiProblem(503, "it does not answer");
const toNode = (id: string) => aNode({ id, description: { hostname: id } });

/** Provides `share` on the node `new`. Each engine has one volume or an error. Returns what was created, or the error. */
async function provide(
  volumes: Record<string, object>,
  { host = { Binds: ["share:/d"] }, created }: { host?: object; created?: object } = {},
) {
  const requests: object[] = [];
  const engines = {
    tryAll: async () => ({
      answers: Object.entries(volumes)
        .filter(([, value]) => !(value instanceof Error))
        .map(([id, value]) => ({ node: toNode(id), value })),
      problems: Object.values(volumes).filter((value) => value instanceof Error),
    }),
    command: async ({ id }: { id: string }, _method: string, _path: string, body: string) => {
      if (created instanceof Error) throw created;
      const { DriverOpts: Options, ...rest } = JSON.parse(body);
      requests.push({ on: id, ...rest, Options });
      return created ?? { ...rest, Options };
    },
  } as unknown as Parameters<typeof provideVolumes>[0];
  return await provideVolumes(engines, toNode("new"), host).then(
    () => requests,
    ({ status, message }) => `${status} ${message}`,
  );
}

test.each([
  ["a share", { a: smb, b: share("password=hush,user=me") }, smb],
  ["a share that is plain on a third node", { a: plain, b: smb }, smb],
  ["a share while a third node does not answer", { a: silent, b: smb }, smb],
  ["a plugin's volume", { a: { Driver: "disks" }, b: plugin }, plugin],
])("the node gets the definition of %s", async (_, volumes, definition) => {
  expect(await provide(volumes)).toEqual([{ on: "new", Name: "share", ...definition }]);
});

test("only named volumes are provided, in either syntax", async () => {
  const Mounts = [
    { Type: "volume", Source: "share", VolumeOptions: { DriverConfig: { Name: "disks" } } },
    { Type: "volume" },
    { Type: "bind", Source: "/srv" },
  ];
  const host = { Mounts, Binds: ["/srv:/srv", "/anonymous"] };
  expect(await provide({ a: plugin }, { host })).toMatchObject([{ Name: "share" }]);
});

test.each([
  ["is new", {}],
  ["is plain", { a: plain }],
  ["is plain, and another node does not answer", { a: silent, new: plain }],
  ["is already defined there", { a: smb, b: plain, new: { ...smb, Labels: null } }],
  ["is known to the node's plugin", { a: plugin, new: { Driver: "disks:latest" } }],
])("nothing is created for a volume that %s", async (_, volumes) => {
  expect(await provide(volumes)).toEqual([]);
});

test.each([
  [/^409 .* options on nodes a and b/, { a: smb, b: share("password=hush2") }, undefined],
  [/^409 .* options on nodes a and new/, { a: smb, new: plugin }, undefined],
  [/^409 .* plain local volume on node new.*rm new\/share/, { a: smb, new: plain }, undefined],
  [/^409 .* plain local volume on node new/, { a: smb }, plain],
  [/^503 cannot locate volume share/, { a: silent }, undefined],
  [/^500 .* driver disks:latest/, { a: plugin }, new ApiProblem(404, "bad token hush")],
])("the refusal %s has no option values", async (pattern, volumes, created) => {
  const result = await provide(volumes, { ...(created && { created }) });
  expect(result).toMatch(pattern);
  expect(result).not.toContain("hush");
});
