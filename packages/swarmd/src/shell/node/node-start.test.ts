// Startup errors of a complete node. Each says what failed, why, and what to do.
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { TestNodes } from "./testing/test-node.ts";

const nodes = new TestNodes();
const manager = await nodes.start("manager");
afterAll(() => nodes.destroy());

test.each(["file", "file/below"])(
  "the state directory %s fails if a file is in the way",
  async (name) => {
    writeFileSync(nodes.path("file"), "something else");
    const path = nodes.path(name);
    expect(await nodes.create("blocked", "--state-dir", path).fail()).toBe(
      `cannot use the state directory ${path}: a file exists where a directory is required; ` +
        "choose another --state-dir [state-dir-unwritable]",
    );
    expect(readFileSync(nodes.path("file"), "utf8")).toBe("something else");
  },
);

test("two nodes cannot share a state directory", async () => {
  const path = nodes.path("manager");
  expect(await nodes.create("second", "--state-dir", path).fail()).toBe(
    `the state directory ${path} is in use by another swarmd: stop that process, ` +
      "or use a different --state-dir [state-dir-locked]",
  );
});

test("two nodes cannot share a control socket, and the first keeps serving it", async () => {
  const path = nodes.path("manager.sock");
  expect(await nodes.create("taken", "--listen-control-api", path).fail()).toBe(
    `the control socket ${path} is in use by another program; stop that program, ` +
      "or choose another --listen-control-api [address-in-use]",
  );
  expect(await manager.listNodes()).toHaveLength(1);
});

test("the directory of the control socket must exist", async () => {
  const path = nodes.path("nowhere/x.sock");
  expect(await nodes.create("no-directory", "--listen-control-api", path).fail()).toBe(
    `cannot listen on the control socket ${path}: its directory does not exist; create it, ` +
      "or choose another --listen-control-api [listen-failed]",
  );
});

test("the control socket does not replace a regular file", async () => {
  const path = nodes.path("precious");
  writeFileSync(path, "do not remove");
  expect(await nodes.create("regular", "--listen-control-api", path).fail()).toBe(
    `cannot listen on the control socket ${path}: the path exists and is not a socket; ` +
      "choose another --listen-control-api [listen-failed]",
  );
  expect(readFileSync(path, "utf8")).toBe("do not remove");
});

test("a first start fails if the remote port is in use, and the next start initializes the swarm", async () => {
  const holder = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => void holder.close());
  await once(holder, "listening");
  const address = `127.0.0.1:${(holder.address() as AddressInfo).port}`;
  expect(await nodes.create("port", "--listen-remote-api", address).fail()).toBe(
    `cannot listen on ${address}: the address is already in use; stop the program that is using it, ` +
      "or choose another --listen-remote-api [address-in-use]",
  );
  expect(await (await nodes.start("port")).listNodes()).toHaveLength(1);
});

test("an engine that was requested explicitly must be reachable", async () => {
  const path = nodes.path("no-engine.sock");
  expect(await nodes.create("engine", "--executor", "docker").fail()).toBe(
    `cannot reach the Docker Engine at unix://${path}: the Docker Engine at ${path} cannot be ` +
      `reached: connect ENOENT ${path}; start it, correct --engine-addr, or run tasks ` +
      "with --executor process [engine-unreachable]",
  );
});
