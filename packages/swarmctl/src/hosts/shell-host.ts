// Runs scripts in the local host's shell, and probes managers from this host.

import { spawn } from "node:child_process";
import { readlink } from "node:fs/promises";
import { type ClientHttp2Session, connect } from "node:http2";
import { hostname, networkInterfaces } from "node:os";
import { CliError } from "../base/errors.ts";
import type { ManagerProbe, ThisHost } from "../operations/command/world.ts";

/** After this timeout, the script's partial output is used. */
const scriptMsMax = 60_000;
const outputBytesMax = 4 * 1024 * 1024;
const managerMsMax = 5000;

export class ShellHost implements ThisHost {
  readonly #signal: AbortSignal;

  /** `signal` aborts any running script. */
  constructor(signal: AbortSignal) {
    this.#signal = signal;
  }

  identify(): ReturnType<ThisHost["identify"]> {
    const addresses = Object.values(networkInterfaces()).flatMap((all = []) =>
      all.map((it) => it.address),
    );
    return { hostname: hostname(), addresses };
  }

  readLink(path: string): Promise<string | undefined> {
    return readlink(path).catch(() => undefined);
  }

  runScript(script: string): Promise<string> {
    return new Promise((resolve, reject) => {
      const child = spawn("sh", ["-s"], {
        stdio: ["pipe", "pipe", "ignore"],
        timeout: scriptMsMax,
        signal: this.#signal,
      });
      let output = "";
      child.stdout.setEncoding("utf8");
      child.stdout.on("data", (piece: string) => {
        output += piece;
        if (output.length > outputBytesMax) child.kill();
      });
      child.once("error", (error) => reject(noShell(error)));
      // Do not wait for stdout to close, because a leftover child process may keep it open.
      child.once("exit", () => setImmediate(resolve, output));
      child.once("close", () => resolve(output));
      // The shell may exit before it has read the whole script.
      child.stdin.on("error", () => undefined);
      child.stdin.end(script);
    });
  }

  /**
   * Managers accept an unauthenticated request, and any response has a Date header. Nothing in the response is trusted.
   */
  async probeManager(address: string): Promise<ManagerProbe> {
    if (!URL.canParse(`https://${address}`))
      return { isReached: false, why: "the address is invalid" };
    return await new Promise((resolve) => {
      const session = openSession(address);
      const finish = (probe: ManagerProbe): void => {
        clearTimeout(timer);
        session.destroy();
        resolve(probe);
      };
      const timer = setTimeout(() => {
        finish({ isReached: false, why: `no response within ${managerMsMax / 1000} s` });
      }, managerMsMax);
      let hasSpoken = false;
      session.once("remoteSettings", () => {
        hasSpoken = true;
      });
      const fail = (why: string): void =>
        finish(hasSpoken ? { isReached: true } : { isReached: false, why });
      session.on("error", (error) => fail(error.message));
      session.once("close", () => fail("it closed the connection"));
      const request = session.request(unauthenticatedRequest);
      // If the request never started, the underlying reason is in `cause`.
      request.on("error", ({ cause, message }) => {
        fail(cause instanceof Error ? cause.message : message);
      });
      request.once("response", ({ date }) => {
        const clockMs = Date.parse(date ?? "");
        finish({ isReached: true, ...(Number.isFinite(clockMs) && { clockMs }) });
      });
      request.end();
    });
  }
}

/** The RPC that a machine without a certificate calls. */
const unauthenticatedRequest = {
  ":method": "POST",
  ":path": "/docker.swarmkit.v1.CA/GetRootCACertificate",
  "content-type": "application/grpc",
  te: "trailers",
} as const;

function openSession(address: string): ClientHttp2Session {
  return connect(`https://${address}`, {
    rejectUnauthorized: false,
    servername: "swarm-manager",
    // Nothing is verified, so skip the milliseconds that parsing Node's CA list takes.
    ca: [],
  });
}

function noShell(error: Error): CliError {
  const parts = {
    what: "cannot check this host",
    why: `the shell failed to start (${error.message})`,
    remedy: "make sure that 'sh' is in $PATH",
  };
  return new CliError("failed", parts, { cause: error });
}
