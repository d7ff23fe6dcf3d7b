import { expect, test } from "vitest";
import { parseListeners, readListeners } from "./port-users.ts";

const output = `udp   UNCONN 0      0            0.0.0.0:4789       0.0.0.0:*
tcp   LISTEN 0      128          0.0.0.0:22         0.0.0.0:*    users:(("sshd",pid=718,fd=3))
tcp   LISTEN 0      128             [::]:22            [::]:*    users:(("sshd",pid=718,fd=4))
tcp   LISTEN 0      511                *:4242             *:*    users:(("MainThread",pid=${process.pid},fd=20))
tcp   LISTEN 0      4096   127.0.0.53%lo:53         0.0.0.0:*    users:(("systemd-resolve",pid=9,fd=14))
`;

test("programs that hold ports are identified by name where possible", () => {
  const ports = new Set(["22/tcp", "22/udp", "4789/udp", "4242/tcp", "53/tcp", "8080/tcp"]);
  expect([...readListeners(output, ports)]).toEqual([
    ["4789/udp", ""],
    ["22/tcp", "sshd"],
    ["4242/tcp", "swarmd"],
    ["53/tcp", "systemd-resolve"],
  ]);
});

test("each listener has a plain address, and is listed once", () => {
  const java = 'tcp LISTEN 0 50 [::ffff:127.0.0.1]:80 *:* users:(("java",pid=7,fd=3))\n';
  const ports = new Set(["22/tcp", "4242/tcp", "53/tcp", "80/tcp"]);
  const addresses = parseListeners(output + java + java, ports).map(({ address }) => address);
  expect(addresses).toEqual(["0.0.0.0", "::", "*", "127.0.0.53", "127.0.0.1"]);
});
