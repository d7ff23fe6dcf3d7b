// A real sshd behind a distant link, on a loopback address.
import { randomInt } from "node:crypto";
import { mkdirSync } from "node:fs";
import { run, waitUntil } from "../../lib/base/run.ts";
import { sshPort, startSshServer } from "../../lib/hosts/own-ssh.ts";
import { startDelayingRelay } from "./relays.ts";

export const roundTripMs = 50;

export interface SshLink {
  readonly url: string;
  /** Makes `ssh` know the server. */
  readonly path: string;
  close(): void;
}

/** Docker's CLI runs `docker` on the server, which finds the engine through the session's variables. */
export async function openSshLink(dir: string, engineSocket: string): Promise<SshLink> {
  mkdirSync(dir);
  const address = `127.${randomInt(1, 255)}.${randomInt(256)}.${randomInt(1, 255)}`;
  const settings = [`SetEnv DOCKER_HOST=unix://${engineSocket} "PATH=${process.env["PATH"]}"`];
  const sshd = await startSshServer(dir, { address, launcher: [] }, settings);
  const { port, server } = await startDelayingRelay({ host: address, port: sshPort }, roundTripMs);
  const close = (): void => {
    server.close();
    sshd.kill();
  };
  const greet = async (): Promise<true | undefined> =>
    (await run(`${dir}/bin/ssh`, ["target", "true"])).status === 0 || undefined;
  await waitUntil(greet, { what: "sshd", timeoutMs: 30_000 }).catch((error: unknown) => {
    close();
    throw error;
  });
  return { url: `ssh://target:${port}`, path: `${dir}/bin:${process.env["PATH"]}`, close };
}
