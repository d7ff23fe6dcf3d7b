// Installs this machine's Docker Engine and the built release on a Debian host, both as systemd units.
import { copyFileSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { runOrThrow } from "../lib/base/run.ts";
import { findProgram } from "../lib/base/search-path.ts";
import type { UnpackedEngine } from "../lib/debian/debian-engine.ts";
import { installImage } from "../lib/images/install-image.ts";
import { ensureTestImage, type ImportOptions } from "../lib/images/test-image.ts";
import type { DebianHost } from "./debian-host.ts";
import { readSmallTree } from "./small-release.ts";

const programs = [
  ...["docker", "dockerd", "docker-proxy", "docker-init"],
  ...["containerd", "containerd-shim-runc-v2", "runc"],
];

/** The units start and stop in the same order as those of Docker's packages. */
const files: Readonly<Record<string, string>> = {
  "/etc/systemd/system/docker.socket": `[Socket]
ListenStream=/run/docker.sock
`,
  "/etc/systemd/system/docker.service": `[Unit]
Requires=docker.socket
After=docker.socket

[Service]
Type=notify
ExecStart=dockerd --host fd:// --data-root /var/lib/docker --exec-root /run/docker
Delegate=yes
KillMode=process

[Install]
WantedBy=multi-user.target
`,
  "/etc/resolv.conf": "",
};

/** Installs and starts the engine, and imports the test image. */
export async function installEngine(host: DebianHost, engine?: UnpackedEngine): Promise<void> {
  for (const program of programs) {
    const unpacked = engine?.path
      .split(":")
      .map((dir) => join(dir, program))
      .find(existsSync);
    const path = unpacked ?? findProgram(program) ?? program;
    copyFileSync(path, host.pathOf(`/usr/bin/${program}`));
    // The newest engine's dockerd is a script that runs this file.
    const binary = join(path, "../../libexec", program);
    if (existsSync(binary)) copyFileSync(binary, host.pathOf(`/usr/libexec/${program}`));
  }
  for (const [path, text] of Object.entries(files)) write(host, path, text);
  await host.run("systemctl", "daemon-reload");
  await host.run("systemctl", "enable", "--now", "docker");
  await ensureTestImage(host.pathOf("/run/docker.sock"));
}

export async function installLargeImage(host: DebianHost, image: ImportOptions): Promise<void> {
  const engine = { path: host.pathOf("/var/lib"), socketPath: host.pathOf("/run/docker.sock") };
  await installImage(engine, image);
}

export function installRsync(host: DebianHost): Promise<void> {
  return installProgram(host, "/usr/bin/rsync");
}

/** Copies a program of this machine, with the libraries that the host lacks. */
export async function installProgram(host: DebianHost, program: string): Promise<void> {
  const { stdout } = await runOrThrow("ldd", [program]);
  for (const path of [program, ...(stdout.match(/(?<==> )\S+/g) ?? [])]) {
    if (!existsSync(host.pathOf(path))) copyFileSync(path, host.pathOf(path));
  }
}

/** Installs the engine and swarmd, and starts a node with the test image. Without `settings`, it initializes a swarm. */
export async function installSwarm(host: DebianHost, settings = ""): Promise<void> {
  await installEngine(host);
  const tree = await readSmallTree();
  for (const { path, data, mode } of tree) write(host, `/usr/${path}`, data, mode);
  const config = `listen-remote-api = ${host.address}:4242\n${settings}`;
  write(host, "/etc/swarmkit/swarmd.conf", config, 0o600);
  await host.run("systemctl", "daemon-reload");
  await host.run("systemctl", "enable", "--now", "swarmd");
}

export function write(
  host: DebianHost,
  path: string,
  data: string | Uint8Array,
  mode = 0o644,
): void {
  mkdirSync(dirname(host.pathOf(path)), { recursive: true });
  writeFileSync(host.pathOf(path), data, { mode });
}
