import { expect, test } from "vitest";
import { aTask } from "../../../testing/builders.ts";
import { dnsNamesOf } from "./task-dns-names.ts";

const namesOf = (hostname: string, status = {}) =>
  dnsNamesOf(
    aTask({
      slot: 2,
      serviceAnnotations: { name: "mq" },
      spec: { container: { hostname } },
      status,
    }),
    { hostname: "alpha" },
  );

test("a task has its slot's name and its expanded hostname", () => {
  expect(namesOf("mq-{{.Node.Hostname}}-{{.Task.Slot}}")).toEqual(["mq.2", "mq-alpha-2"]);
});

test("a started task has its container's short id", () => {
  const container = { containerId: "0123456789abcdef" };
  expect(namesOf("", { container })).toEqual(["mq.2", "0123456789ab"]);
});

test("an invalid template gives no name", () => {
  expect(namesOf("{{.Nothing}}")).toEqual(["mq.2"]);
});
