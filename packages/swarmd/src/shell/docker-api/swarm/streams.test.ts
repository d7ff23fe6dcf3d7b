// Answers that go on: output of tasks, and events.
import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { getCodec } from "@swarmkit/proto";
import type { LogMessage } from "@swarmkit/proto/types";
import { afterEach, beforeEach, expect, test } from "vitest";
import { aService } from "../../../testing/builders.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { DockerApiWorld } from "../testing/docker-api-world.ts";

let world: DockerApiWorld;

beforeEach(async () => {
  world = new DockerApiWorld();
  await world.open();
  const ContainerSpec = { Image: "x" };
  for (const [Name, TTY] of [
    ["plain", false],
    ["terminal", true],
  ] as const) {
    const body = { Name, TaskTemplate: { ContainerSpec: { ...ContainerSpec, TTY } } };
    await world.ask({ method: "POST", path: "/services/create", body });
  }
  world.output = async function* () {
    yield { messages: [aLine("one\n"), aLine("two\n")] };
    throw new RefusalError("unknown", "some output is missing");
  };
});
afterEach(() => world.close());

function aLine(text: string): LogMessage {
  return getCodec("LogMessage").create({ data: Buffer.from(text), stream: "LOG_STREAM_STDOUT" });
}

test("logs and errors are sent as multiplexed frames", async () => {
  const { headers, text } = await world.ask({ path: "/services/plain/logs?stdout=1" });
  expect(headers["content-type"]).toBe("application/vnd.docker.multiplexed-stream");
  const failure = "Error grabbing logs: some output is missing";
  expect(text).toBe(
    `\x01\0\0\0\0\0\0\x04one\n\x01\0\0\0\0\0\0\x04two\n\x03\0\0\0\0\0\0\x2b${failure}`,
  );
});

test("clients before API 1.42 do not get the multiplexed content type", async () => {
  const { headers } = await world.ask({ path: "/v1.41/services/plain/logs?stdout=1" });
  expect(headers["content-type"]).toBe("application/vnd.docker.raw-stream");
});

test("TTY output is raw", async () => {
  world.output = async function* () {
    yield { messages: [aLine("one\r\n")] };
  };
  const { headers, text } = await world.ask({ path: "/services/terminal/logs?stderr=1" });
  expect([headers["content-type"], text]).toEqual(["application/vnd.docker.raw-stream", "one\r\n"]);
});

test.each([
  ["", 400, "must specify at least one of 'stdout' or 'stderr'"],
  ["?stdout=1&tail=-3", 500, 'tail value must be a positive integer or "all"'],
  ["?stdout=1&since=now", 400, "invalid value for since: now"],
])("the logs query %j returns %i %s", async (query, status, message) => {
  const answer = await world.ask({ path: `/services/plain/logs${query}` });
  expect([answer.status, JSON.parse(answer.text).message]).toEqual([status, message]);
});

test("an event stream whose until is in the past ends immediately", async () => {
  const { headers, status, text } = await world.ask({ path: "/events?since=0&until=1.5" });
  expect([status, text, headers["content-type"]]).toEqual([200, "", "application/json"]);
  expect((await world.ask({ path: "/events?since=yesterday" })).status).toBe(400);
  const backwards = await world.ask({ path: "/events?since=2&until=1" });
  expect(JSON.parse(backwards.text).message).toBe(
    "`since` time (2) cannot be after `until` time (1)",
  );
});

test("many clients can stream events concurrently and disconnect", async () => {
  const listeners = await Promise.all(
    Array.from({ length: 300 }, async () => {
      const outgoing = request({ socketPath: world.socketPath, path: "/events", agent: false });
      outgoing.end();
      // Headers come before anything has happened.
      const [response]: IncomingMessage[] = await once(outgoing, "response");
      return response as IncomingMessage;
    }),
  );
  const heard = Promise.all(listeners.map((response) => once(response, "data")));
  const object = { service: aService({ spec: { annotations: { name: "web" } } }) };
  const events = [{ action: "WATCH_ACTION_CREATE" as const, object }];
  world.tell(getCodec("WatchMessage").create({ events }));
  const names = (await heard).map(([line]) => JSON.parse(line).Actor.Attributes.name);
  expect(new Set(names)).toEqual(new Set(["web"]));
  for (const response of listeners) response.destroy();
  await expect.poll(() => world.connectionCount).toBe(0);
});
