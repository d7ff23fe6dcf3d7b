import { createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { listen } from "./listen.ts";

test("a failed accept does not throw", async () => {
  const server = createServer();
  onTestFinished(() => void server.close());
  await listen(server, { host: "127.0.0.1", port: 0 });
  expect(() => server.emit("error", new Error("accept ENOBUFS"))).not.toThrow();
});
