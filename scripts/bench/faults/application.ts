// The application under test: `web` with one replica per host, and `proxy` on the bystander.
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { TarEntry } from "../../../packages/swarmctl/src/local/tar.ts";
import { waitUntil } from "../../lib/base/run.ts";
import type { GoEngine } from "../../lib/hosts/go-engine.ts";
import { listContainerProcesses } from "../../lib/hosts/host-processes.ts";
import { importImage, listTestImageFiles } from "../../lib/images/test-image.ts";
import type { Lab } from "./lab.ts";
import type { Service } from "./orchestrator.ts";

export const meshPort = 8080;
export const proxyPort = 8081;
const deployTimeoutMs = 120_000;

/** Each script responds with "ok" if its requests succeed. */
const scripts = {
  fetch: 'wget -qO /dev/null "http://$QUERY_STRING" && echo ok',
  // Requests every address that service discovery returns, so that the result does not depend on a random choice.
  every: `if [ -e /local/upstream ]; then read -r all < /local/upstream
else all=$(nslookup -type=a tasks.web. | sed -n 's/^Address: \\([0-9.]*\\)$/\\1/p'); fi
for one in $all; do [ "$(wget -qO- "http://$one/$QUERY_STRING")" = ok ] || exit; done
[ -n "$all" ] && echo ok`,
};

export interface Application {
  readonly image: string;
  readonly services: readonly Service[];
  /** The directory that `web` bind-mounts. */
  readonly shared: string;
}

export interface RunningTask {
  readonly pid: number;
  readonly host: GoEngine;
  readonly service: string;
  readonly revision: string;
}

export async function deployApplication(lab: Lab, signal: AbortSignal): Promise<Application> {
  const image = await distributeImage(lab);
  const shared = join(lab.hosts.local.directory, "shared");
  mkdirSync(shared);
  const services = [
    { ...toServer("web", image, lab.runners.length), meshPort, bind: shared },
    { ...toServer("proxy", image, 1), host: lab.bystander, hostPort: proxyPort, upstream: "web" },
  ];
  for (const service of services) await rollOut(lab, service, signal);
  const places = new Set(listTasks(lab).map(({ host, service }) => `${service} on ${host.name}`));
  if (places.size !== lab.runners.length + 1)
    throw new Error(`the tasks are not spread evenly: ${[...places].join(", ")}`);
  return { image, services, shared };
}

/** The server ignores its arguments, which identify the task in the process table. */
export function toServer(name: string, image: string, replicas: number, revision = 0): Service {
  return { name, image, replicas, command: ["/bin/web", name, String(revision)] };
}

/** Deploys a server, and waits until all replicas of this revision run. */
export async function rollOut(lab: Lab, server: Service, signal: AbortSignal): Promise<void> {
  const { name, command, replicas } = server;
  await lab.orchestrator.deploy(server);
  const isNew = ({ service, revision }: RunningTask): boolean =>
    service === name && revision === command.at(-1);
  const options = { what: `the tasks of ${name}`, timeoutMs: deployTimeoutMs, signal };
  await waitUntil(() => listTasks(lab).filter(isNew).length >= replicas || undefined, options);
}

/** The ground truth, which depends on neither the orchestrator nor the engine. */
export function listTasks({ runners }: Lab): readonly RunningTask[] {
  return runners.flatMap((host) =>
    listContainerProcesses(host).flatMap(
      ({ pid, command: [, script, service = "", revision = ""] }) =>
        script === "/bin/web" ? [{ pid, host, service, revision }] : [],
    ),
  );
}

/** Returns the image's ID. Importing the files on each host would give it a different ID on each. */
async function distributeImage({ leader, follower, bystander, worker }: Lab): Promise<string> {
  const name = "faults:latest";
  const toFile = (path: string, text: string): TarEntry => ({
    type: "file",
    path,
    data: Buffer.from(text),
    mode: 0o755,
  });
  const head = "#!/bin/sh\nexec 2> /dev/null\nprintf 'Content-Type: text/plain\\r\\n\\r\\n'";
  const entries = [
    ...(await listTestImageFiles(name)),
    toFile("www/ok", "ok\n"),
    ...Object.entries(scripts).map(([file, text]) =>
      toFile(`www/cgi-bin/${file}`, `${head}\n${text}\n`),
    ),
  ];
  const id = await importImage(leader.socketPath, { name, entries });
  const archive = join(leader.path, "image.tar");
  await leader.docker("save", "--output", archive, name);
  for (const host of [follower, bystander, worker]) await host.docker("load", "--input", archive);
  return id;
}
