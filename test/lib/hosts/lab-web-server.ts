// A web server on the network of the Debian hosts, whose requests this process handles.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createReadStream, statSync } from "node:fs";
import { createServer, type RequestListener, type ServerResponse } from "node:http";
import { basename, join } from "node:path";
import type { DebianHosts } from "../../../scripts/debian-hosts/debian-hosts.ts";

export interface LabWebServer extends Disposable {
  readonly url: string;
}

/** A socket stays in the network namespace where it was opened, so a child there opens it and hands it over. */
const listenProgram = `const server = require("net").createServer().listen(0, "0.0.0.0", () => {
  process.send(require("os").networkInterfaces().eth0[0].address + ":" + server.address().port, server);
  process.on("disconnect", () => process.exit());
});`;

export async function serveHosts(
  hosts: DebianHosts,
  handle: RequestListener,
): Promise<LabWebServer> {
  const [program = "", ...words] = [...hosts.launcher, process.execPath, "-e", listenProgram];
  const child = spawn(program, words, { stdio: ["ignore", "ignore", "inherit", "ipc"] });
  const [address, socket] = await once(child, "message");
  child.kill();
  await once(child, "exit");
  const server = createServer(handle).listen(socket);
  return {
    url: `http://${address}`,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}

/** Responds with the file of `dir` that has the last segment of `path` as its name. */
export function sendFile(response: ServerResponse, dir: string, path: string): void {
  const file = join(dir, basename(path));
  const found = statSync(file, { throwIfNoEntry: false });
  if (found?.isFile() !== true) return void response.writeHead(404).end();
  createReadStream(file).pipe(response.writeHead(200, { "content-length": found.size }));
}
