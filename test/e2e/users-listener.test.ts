// Tests the users' listener and swarmctl's TLS client with real managers.
import { once } from "node:events";
import { readFileSync, statSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { connect, createServer } from "node:tls";
import { expect, onTestFinished, test } from "vitest";
import {
  connectOverTls,
  fetchRoot,
  hashRoot,
} from "../../packages/swarmctl/src/client/tls/connect-over-tls.ts";
import { formatCredential } from "../../packages/swarmctl/src/client/tls/credential.ts";
import { createUserKey, findKeyId } from "../../packages/swarmctl/src/client/tls/user-key.ts";
import { waitUntil } from "../../scripts/lib/base/run.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-swarm.ts";
import { UserSwarm } from "../lib/swarm/user-swarm.ts";

const limits = { timeoutMs: 30_000, signal: new AbortController().signal };

test("revocation and expiry end a stream on a follower, and leave other users' streams", async () => {
  const swarm = await UserSwarm.start(2);
  const follower = swarm.local.managers[1] as LocalNode;
  const [ann, bob] = [await swarm.addAdmin("ann", follower), await swarm.addAdmin("bob", follower)];
  const [annEvents, bobEvents] = [ann, bob].map((who) => swarm.follow(who, "events --since 0"));
  const created = await swarm.ctl(ann, "secret create first -", "value");
  expect(created).toMatchObject({ status: 0, stderr: "" });
  await annEvents?.untilPrinted("first");
  await bobEvents?.untilPrinted("first");

  await swarm.local.api.use((client) => client.call("RevokeUser", { name: "ann" }));
  expect(await annEvents?.ended).toEqual({
    status: 4,
    stderr: expect.stringMatching(/revoked\n {2}Fix: run [^;]+\n$/),
  });
  expect(await swarm.ctl(ann, "node ls")).toMatchObject({ status: 4, stdout: "" });

  const { addresses, ...brief } = await swarm.addAdmin("brief", follower, Date.now() + 4000);
  const client = connectOverTls(
    { address: swarm.addressOf(swarm.local.manager), ...brief },
    limits,
  );
  onTestFinished(client.close);
  const watch = client.watch({ entries: [{ kind: "config", action: 1 }] })[Symbol.asyncIterator]();
  await watch.next();
  await expect(watch.next()).rejects.toThrow("lost the connection");
  await expect(client.call("ListNodes", {})).rejects.toThrow("the key of brief has expired");

  await swarm.ctl(bob, "secret create second -", "value");
  await bobEvents?.untilPrinted("second");
});

test("a guest can only log in, and its connection gets the key's rights once it is known", async () => {
  const swarm = await UserSwarm.start(1);
  const { ca, addresses, key: adminKey } = await swarm.addAdmin("ann", swarm.local.manager);
  const [address = "", key = createUserKey()] = addresses;
  const [guest, admin] = [key, adminKey].map((key) => connectOverTls({ address, ca, key }, limits));
  if (guest === undefined || admin === undefined) throw new Error("two clients were created");
  onTestFinished(() => [guest, admin].forEach((client) => void client.close()));
  const spec = { annotations: { name: "large" }, data: new Uint8Array(400_000) };
  await expect(guest.call("CreateSecret", { spec })).rejects.toThrow("lost the connection");
  await expect(guest.call("ListManagers", {})).rejects.toThrow("the key is unknown");
  await expect(guest.call("GetRootCACertificate", {})).rejects.toThrow("the key is unknown");
  await expect(admin.call("IssueNodeCertificate", {})).rejects.toThrow("only nodes");
  await admin.call("AddUserKey", { name: "ann", keyId: findKeyId(key) });
  await guest.call("CreateSecret", { spec });
  // The response arrives although the call closes its own connection.
  await admin.call("RevokeUser", { name: "ann" });
});

test("a context follows a dead, a frozen and a demoted manager, and so does a stream", async () => {
  const swarm = await UserSwarm.start(3);
  const [first] = swarm.local.managers as [LocalNode];
  const credential = await swarm.addAdmin("ann", first);
  const line = `${formatCredential(credential)}\n`;
  await swarm.ctl("", "context create shop --credential-file -", line);
  expect(await swarm.ctl("shop", "node ls -q")).toMatchObject({ status: 0, stderr: "" });
  expect(statSync(swarm.contextFile("shop")).mode & 0o777).toBe(0o600);
  for (const command of ["context inspect shop", "context ls"]) {
    const { stdout } = await swarm.ctl("", `${command} --format json`);
    expect(stdout.match(/tcp:/g)).toHaveLength(4);
    expect(stdout).not.toContain("KEY");
  }
  const inUse = (): LocalNode => {
    const { preferred } = JSON.parse(readFileSync(swarm.contextFile("shop"), "utf8"));
    return swarm.local.nodes.find((node) => preferred.endsWith(swarm.addressOf(node))) as LocalNode;
  };
  const events = swarm.follow("shop", "events --since 0");
  const write = async (name: string): Promise<void> => {
    await swarm.ctl("shop", "node ls");
    expect(await swarm.ctl("shop", `secret create ${name} -`, "x")).toMatchObject({ status: 0 });
    await events.untilPrinted(name);
  };
  await write("before");

  await first.stop("SIGKILL");
  await write("after-kill");
  expect(inUse()).not.toBe(first);
  await swarm.startNode(first);
  await swarm.local.waitUntilReachable();

  const frozen = inUse();
  frozen.pause();
  await write("after-freeze");
  expect(inUse()).not.toBe(frozen);
  frozen.resume();
  await swarm.local.waitUntilReachable();

  const demoted = inUse();
  await swarm.local.mustCtl("node", "demote", demoted.name);
  const target = { ...credential, address: swarm.addressOf(demoted) };
  const untilAnswer = (text: string): Promise<true> => {
    const check = async (): Promise<true | undefined> => {
      const answer = await fetchRoot(target.address, undefined, limits).then(() => "root", String);
      return answer.includes(text) || undefined;
    };
    return waitUntil(check, { what: `the port to answer: ${text}`, timeoutMs: 30_000 });
  };
  await untilAnswer("the connection was refused");
  await write("after-demotion");
  await swarm.local.mustCtl("node", "promote", demoted.name);
  await untilAnswer("root");
}, 180_000);

test("an old credential and an old CA hash outlast two CA rotations", async () => {
  const swarm = await UserSwarm.start(1);
  const credential = await swarm.addAdmin("ann", swarm.local.manager);
  const address = swarm.addressOf(swarm.local.manager);
  await swarm.ctl("", "context create shop --credential-file -", formatCredential(credential));
  let root = credential.ca;
  for (let count = 0; count < 2; count += 1) {
    const rotation = await swarm.ctl(credential, "cluster update default --rotate-ca");
    expect(rotation).toMatchObject({ status: 0 });
    root = await swarm.local.api.watch("the rotation to complete", async (client) => {
      const { rootCertificate } = await client.call("ListManagers", {});
      return rootCertificate === root ? undefined : rootCertificate;
    });
  }
  expect(await swarm.ctl(credential, "node ls")).toMatchObject({ status: 0, stderr: "" });
  expect(await swarm.ctl("shop", "node ls")).toMatchObject({ status: 0, stderr: "" });
  expect(JSON.parse(readFileSync(swarm.contextFile("shop"), "utf8")).ca).toBe(root);

  const [, , tokenHash] = (await swarm.local.joinToken("worker")).split("-");
  expect((await fetchRoot(address, tokenHash, limits)).ca).toBe(root);
  expect((await fetchRoot(address, hashRoot(credential.ca), limits)).ca).toBe(credential.ca);
  await expect(fetchRoot(address, hashRoot("other"), limits)).rejects.toThrow(
    /cannot trust.*restored from a backup/s,
  );

  // OpenSSL verifies the name as well, as curl does.
  const port = Number(address.split(":")[1]);
  for (const name of [{}, { servername: "swarm.example.com" }]) {
    const socket = connect({ host: "127.0.0.1", port, ca: credential.ca, ...name });
    await once(socket, "secureConnect");
    socket.destroy();
  }
}, 120_000);

test("swarmctl sends nothing to a server with a worker's certificate", async () => {
  const swarm = await UserSwarm.start(1);
  const credential = await swarm.addAdmin("ann", swarm.local.manager);
  const worker = await swarm.local.startWorker("worker");
  await worker.waitUntilReady();
  const [cert, key] = ["crt", "key"].map((suffix) =>
    readFileSync(join(worker.stateDirectory, `certificates/swarm-node.${suffix}`), "utf8")
      // OpenSSL does not accept SwarmKit's PEM headers.
      .replace(/^(?:.+: .*)?\n/gm, ""),
  );
  let received = "";
  const server = createServer({ cert, key, ALPNProtocols: ["h2"] }, (socket) => {
    socket.on("error", () => {}).on("data", (chunk) => (received += chunk));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const addresses = [`127.0.0.1:${(server.address() as AddressInfo).port}`];
  const result = await swarm.ctl({ ...credential, addresses }, "node ls");
  await once(server.close(), "close");
  expect(result).toMatchObject({ status: 4, stderr: expect.stringContaining("not a manager's") });
  expect(received).toBe("");
});
