import { createSecureServer } from "node:http2";
import { type AddressInfo, createServer, type Server } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { testCertificate, testKey } from "../testing/test-certificate.ts";
import { ShellHost } from "./shell-host.ts";

const host = new ShellHost(new AbortController().signal);

async function listen(server: Server): Promise<string> {
  onTestFinished(() => void server.close());
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test("the host's shell runs a script that starts a background process", async () => {
  expect(await host.runScript("echo one; sleep 30 & echo two; kill $!; exit 3")).toBe("one\ntwo\n");
});

test("probing a manager returns its clock without authentication", async () => {
  const server = createSecureServer({ cert: testCertificate, key: testKey });
  server.on("stream", (stream) => {
    stream.on("error", () => undefined);
    stream.respond({ ":status": 200, date: "Sun, 01 Mar 2026 12:00:00 GMT" }, { endStream: true });
  });
  const address = await listen(server);
  const clockMs = Date.UTC(2026, 2, 1, 12);
  expect(await host.probeManager(address)).toEqual({ isReached: true, clockMs });
});

test("probing reports a closed port, and a port that is not a manager's", async () => {
  const closed = createServer();
  const address = await listen(closed);
  await new Promise((resolve) => closed.close(resolve));
  expect(await host.probeManager(address)).toMatchObject({
    isReached: false,
    why: expect.stringContaining("ECONNREFUSED"),
  });
  const rude = createServer((socket) => socket.destroy());
  expect(await host.probeManager(await listen(rude))).toMatchObject({ isReached: false });
  expect(await host.probeManager("no address")).toMatchObject({ isReached: false });
});
