import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import type { UserPrincipal } from "../../../core/model/principal.ts";
import { UserConnections } from "./user-connections.ts";

function aUser(keyId: string, stacks: readonly string[] = []): UserPrincipal {
  const grant = {
    role: "deployer",
    stacks,
    exec: false,
    routes: [],
    ports: [],
    workersOnly: false,
  };
  return { kind: "user", name: keyId, keyId, expiresAt: Infinity, ...grant };
}

/** `open` returns the server's end of a new connection. Without a key ID, its handshake never finishes. */
async function start(users: ReadonlyMap<string, UserPrincipal>) {
  const connections = new UserConnections((keyId) => users.get(keyId));
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    connections.close();
    server.close();
  });
  const open = async (keyId?: string, handshakeMs = 60_000): Promise<Socket> => {
    connect((server.address() as AddressInfo).port, "127.0.0.1").on("error", () => {});
    const [socket] = await once(server, "connection");
    expect(connections.add(socket, handshakeMs)).toBe(true);
    if (keyId !== undefined) connections.identify(socket, keyId);
    return socket;
  };
  return { connections, open };
}

test("only the connections of a key that lost or changed its rights are closed", async () => {
  const users = new Map(["same", "changed", "revoked"].map((keyId) => [keyId, aUser(keyId)]));
  const { connections, open } = await start(users);
  const sockets: Socket[] = [];
  for (const keyId of [...users.keys(), "guest"]) sockets.push(await open(keyId));
  users.set("same", aUser("same")).set("changed", aUser("changed", ["shop"]));
  users.delete("revoked");
  connections.review();
  expect(sockets.map(({ destroyed }) => destroyed)).toEqual([false, true, true, false]);
});

test.each(["guest", "busy"])(
  "many connections of %s do not displace another user",
  async (keyId) => {
    const { open } = await start(new Map(["ann", "busy"].map((name) => [name, aUser(name)])));
    const own = await open("ann");
    const sockets: Socket[] = [];
    for (let count = 0; count < 200; count += 1) sockets.push(await open(keyId));
    expect(sockets.filter(({ destroyed }) => !destroyed).length).toBeLessThanOrEqual(128);
    expect([own.destroyed, sockets.at(-1)?.destroyed]).toEqual([false, false]);
  },
);

test("a connection that does not finish its handshake is closed", async () => {
  const { connections, open } = await start(new Map());
  await once(await open(undefined, 1), "close");
  expect(connections.count).toBe(0);
});
