import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { writeJson } from "../template/write-json.ts";
import { toDockerService } from "./service.ts";

const codec = getCodec("Service");

test("networks are in the task template, and also in the spec for API 1.24 clients", () => {
  const networks = [{ target: "n" }];
  const shown = [{ Target: "n" }];
  const old = codec.create({ spec: { task: { container: {} }, networks } });
  expect(JSON.parse(writeJson(toDockerService(old)))).toMatchObject({
    Spec: { TaskTemplate: { Networks: shown } },
  });
  expect(writeJson(toDockerService(old)).match(/"Networks"/g)).toHaveLength(1);
  const service = codec.create({ spec: { task: { container: {}, networks } } });
  expect(JSON.parse(writeJson(toDockerService(service, undefined, 24)))).toMatchObject({
    Spec: { Networks: shown, TaskTemplate: { Networks: shown } },
  });
});
