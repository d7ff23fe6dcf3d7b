import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { listMounted } from "./data.ts";

test.each([
  ["data-{{.Node.Hostname}}", { kind: "volume", name: "data-{{.Node.Hostname}}" }],
  ["data-{{.Task.ID}}", { kind: "anonymous", name: "db.1:/data" }],
])("the volume %s is the data %o", (source, data) => {
  const spec = { container: { mounts: [{ type: "VOLUME", source, target: "/data" }] } };
  const task = getCodec("Task").create({ serviceAnnotations: { name: "db" }, slot: 1, spec });
  expect(listMounted(task)).toMatchObject([data]);
});
