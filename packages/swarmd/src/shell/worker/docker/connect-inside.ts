// Opens a TCP connection inside a network namespace. Node cannot enter a namespace, so a child process connects, passes
// the socket back and exits. No data goes through the child.
import { spawn } from "node:child_process";
import { Socket } from "node:net";
import { text } from "node:stream/consumers";
import { wireTexts } from "@swarmkit/spec/text";
import type { Millis } from "../../../core/lib/time.ts";
import { messageOf } from "../../base/message-of.ts";
import { locateSandbox } from "../network/namespace-paths.ts";

const connectTimeoutMs: Millis = 5000;
const childTimeoutMs: Millis = 20_000;

/** The socket is paused, because the child must not consume the greeting of a server that speaks first. */
const program = `
const [, port, ...hosts] = process.argv;
if (!process.connected) process.exit(1);
process.on("disconnect", () => process.exit(1));
const fail = (why) => process.send(why);
const attempt = () => {
  const socket = require("node:net").connect(Number(port), hosts.shift()).pause();
  socket.on("connect", () => { clearTimeout(timer); process.send("", socket); });
  socket.on("error", () => (hosts.length > 0 ? attempt() : fail("${wireTexts.connectionFailed.format("refused")}")));
};
const timer = setTimeout(fail, ${connectTimeoutMs}, "${wireTexts.connectionFailed.format("timed out")}");
attempt();
`;

export interface InsideAddress {
  /** The path of the network namespace. */
  readonly namespace: string;
  /** IP addresses, which are tried in order. */
  readonly hosts: readonly string[];
  readonly port: number;
}

/** Returns the socket, or the reason that the connection failed. The caller must handle the socket's errors. */
export async function connectInside(
  { hosts, namespace, port }: InsideAddress,
  signal: AbortSignal,
): Promise<Socket | string> {
  signal.throwIfAborted();
  const node = [process.execPath, "-e", program, String(port), ...hosts];
  const child = spawn("nsenter", [`--net=${locateSandbox(namespace)}`, "--", ...node], {
    stdio: ["ignore", "ignore", "pipe", "ipc"],
    timeout: childTimeoutMs,
  });
  const { promise, resolve } = Promise.withResolvers<Socket | string>();
  const cannotEnter = (why: string): void =>
    resolve(
      `cannot enter the container's network namespace (${why}), which requires that swarmd runs as root on the engine's host`,
    );
  child.on("error", (error) => cannotEnter(messageOf(error)));
  child.once("message", (why, socket) => {
    if (!(socket instanceof Socket)) return resolve(String(why));
    socket.allowHalfOpen = true;
    resolve(socket.setNoDelay());
  });
  const stderr = child.stderr ? text(child.stderr).catch(messageOf) : Promise.resolve("");
  child.once("close", async () => cannotEnter((await stderr).split("\n")[0] || "timed out"));
  try {
    return await promise;
  } finally {
    child.kill("SIGKILL");
  }
}
