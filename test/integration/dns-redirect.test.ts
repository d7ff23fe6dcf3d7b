// Tests the DNS redirect rules in a network namespace that stands in for a container's.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import {
  findResolverPorts,
  redirectQueries,
} from "../../packages/swarmd/src/shell/worker/network/dns/sandbox.ts";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";

/** Listens as the engine's resolver does, and keeps opening and closing sockets as DNS clients do. */
const container = `
const { createSocket } = require("node:dgram");
const churn = () => { const socket = createSocket("udp4").bind(0, () => setImmediate(() => socket.close(churn))); };
require("node:net").createServer().listen(4002, "127.0.0.11", () =>
  createSocket("udp4").bind(4001, "127.0.0.11", () => {
    for (let count = 0; count < 64; count++) churn();
    console.log("listening");
  }));
`;

test.runIf(hasNetworkLabFor("the DNS redirect"))(
  "finds the engine's resolver while the container opens and closes many sockets",
  async () => {
    const script = 'ip link set lo up && exec "$@"';
    const child = spawn("unshare", [
      // As with userns-remap.
      "--map-root-user",
      "--net",
      "sh",
      "-c",
      script,
      "sh",
      process.execPath,
      "-e",
      container,
    ]);
    onTestFinished(() => void child.kill());
    await once(child.stdout, "data");
    const path = `/proc/${child.pid}/ns/net`;
    const ports = { udp: 4001, tcp: 4002 };
    for (let count = 0; count < 40; count++) expect(await findResolverPorts(path)).toEqual(ports);
    const redirect = { containerAddress: "10.0.0.2", serverAddress: "10.0.0.3", ports };
    await redirectQueries(redirect, { sandbox: path, hasVersion4: true, isTrusted: true });
    const { stdout } = await runOrThrow("nsenter", [`--net=${path}`, "nft", "list", "ruleset"]);
    expect(stdout).toMatch(/udp .* dnat to 127.0.0.11:4001.*tcp .* dnat to 127.0.0.11:4002/s);
  },
);
