import { once } from "node:events";
import { connect, createServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { services } from "@swarmkit/proto";
import { expect, onTestFinished, test } from "vitest";
import { ForwardingSessions } from "./forwarding-sessions.ts";

async function startRequest(path: string) {
  const sessions = new ForwardingSessions();
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const client = connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  onTestFinished(() => {
    client.destroy();
    server.close();
  });
  const request = client.request({ ":path": path });
  const [stream] = await once(server, "stream");
  sessions.observe(stream.session, path);
  return { sessions, client, request: request.resume(), stream };
}

test("a forwarded write is answered before the drain ends", async () => {
  const { sessions, client, request, stream } = await startRequest(
    services.Control.CreateService.path,
  );
  const steps: string[] = [];
  const drained = sessions.drain(60_000).then(() => steps.push("drained"));
  await once(client, "goaway");
  steps.push("answered");
  stream.respond({ ":status": 200 }, { endStream: true });
  const [headers] = await once(request, "response");
  await drained;
  expect([headers[":status"], ...steps]).toEqual([200, "answered", "drained"]);
});

test("a request that never finishes delays the drain only until the timeout", async () => {
  const { sessions, stream } = await startRequest(services.Control.ListTasks.path);
  await sessions.drain(1);
  expect(stream.closed).toBe(false);
});

test("the sessions of agents are left open", async () => {
  const { sessions, stream } = await startRequest(services.Dispatcher.Session.path);
  await sessions.drain(60_000);
  expect(stream.session.closed).toBe(false);
});
