// Records the README's animation: the built swarmctl runs in a pseudo-terminal, on the only host of a real swarm. Only
// the typing and the length of pauses are artificial. The image is written only if every step has its expected outcome.
// Debian's termtosvg renders it. Requires root, and installs missing packages.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { buildPrograms } from "./build.ts";
import { runOrThrow, say } from "./lib/base/run.ts";
import { searchPath } from "./lib/base/search-path.ts";
import { ensurePrograms, installPackages } from "./lib/debian/debian-packages.ts";
import { findMissingPackages, hostPrograms } from "./lib/debian/test-programs.ts";
import { ContainerHosts } from "./lib/hosts/container-hosts.ts";
import { subnet } from "./lib/hosts/network-lab.ts";
import { buildProgramImage } from "./lib/images/program-image.ts";
import { importImage } from "./lib/images/test-image.ts";

const imagePath = "docs/images/demo.svg";
const imageBytesMax = 400_000;
const screen = { width: 100, height: 22 };
const stepTimeoutMs = 180_000;
const keyMs = 50;
const readingMs = 2000;
/** A slower command's pauses are shortened, all by the same factor. */
const commandMsMax = 4000;
const lastFrameMs = 7000;
/** The prompt and the typed command are blue. */
const prompt = "\x1b[34m$ ";
const enter = "\x1b[0m\r\n";

const host = "host-1";
const nginxConfig = "daemon off; user root; events {} http { access_log off; include site.conf; }";
const project = {
  "compose.yaml": `services:
  web:
    image: localhost/nginx
    pull_policy: never
    ports: ["8080:80"]
    configs: [{ source: site, target: /etc/nginx/site.conf }]
    healthcheck: { test: curl -f 127.0.0.1, interval: 1s }
    deploy: { replicas: 2 }
configs:
  site: { file: site.conf }
`,
  "site.conf": 'server { return 200 "The shop is open\\n"; }\n',
};

interface Step {
  readonly command: string;
  readonly status: number;
  readonly shows: RegExp;
}

const request: Step = {
  command: `curl http://${subnet}.1:8080`,
  status: 0,
  shows: /^The shop is open\s*$/,
};
const steps: readonly Step[] = [
  { command: "cat compose.yaml", status: 0, shows: /^services:/ },
  { command: "swarmctl deploy", status: 0, shows: /Deployed shop/ },
  request,
  { command: "sed -i s/return/retrun/ site.conf   # break the release", status: 0, shows: /^$/ },
  { command: "swarmctl deploy", status: 8, shows: /rolled back.*unknown directive "retrun"/s },
  request,
];

/** Text for the terminal, after a pause. */
type Output = readonly [pauseMs: number, text: string];

async function prepare(hosts: ContainerHosts): Promise<void> {
  await hosts.local.manager.waitUntilReady();
  await hosts.local.mustCtl("cluster", "update", "--defaults", "safe");
  const image = await buildProgramImage({
    name: "localhost/nginx:latest",
    programs: { "/usr/bin/curl": "/usr/bin/curl", "/usr/sbin/nginx": "/usr/sbin/nginx" },
    entries: [
      { type: "file", path: "etc/nginx/nginx.conf", data: Buffer.from(nginxConfig) },
      { type: "directory", path: "var/lib/nginx" },
    ],
  });
  await importImage(hosts.engine(host).socketPath, { ...image, changes: ['CMD ["nginx"]'] });
  const { directory } = hosts.local;
  symlinkSync(resolve("packages/swarmctl/dist/swarmctl.cjs"), join(directory, "swarmctl"));
  mkdirSync(join(directory, "shop"));
  for (const [name, text] of Object.entries(project)) {
    writeFileSync(join(directory, "shop", name), text);
  }
}

/** Runs a step on the host, and returns its output. Throws unless it has the expected outcome. */
async function record(hosts: ContainerHosts, step: Step): Promise<readonly Output[]> {
  const { directory, manager } = hosts.local;
  // In a private /run, the control socket has its default path, as on an installed host.
  const shell = `mount -t tmpfs tmpfs /run && ln -s "${manager.controlSocket}" /run/swarmd.sock &&
    stty cols ${screen.width} rows ${screen.height} && ${step.command}`;
  const terminal = ["script", "--quiet", "--return", "--command", shell, "/dev/null"];
  const child = spawn("unshare", ["--mount", ...hosts.engine(host).launcher, ...terminal], {
    cwd: join(directory, "shop"),
    env: {
      HOME: directory,
      LANG: "C.UTF-8",
      NODE_COMPILE_CACHE: resolve("node_modules/.cache/swarmctl"),
      PATH: `${directory}:${dirname(process.execPath)}:${searchPath}`,
      TERM: "xterm-256color",
    },
    stdio: ["pipe", "pipe", "inherit"],
    timeout: stepTimeoutMs,
  });
  const outputs: Output[] = [];
  const startMs = performance.now();
  let lastMs = startMs;
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    outputs.push([performance.now() - lastMs, text]);
    lastMs = performance.now();
  });
  const [status] = await once(child, "close");
  const text = stripVTControlCharacters(outputs.map(([, text]) => text).join(""));
  say(`$ ${step.command}\n${text}`);
  assert.equal(status, step.status, `${step.command} exited with ${status}`);
  assert.match(text, step.shows);
  for (const path of [directory, process.cwd()]) assert(!text.includes(path), `it shows ${path}`);
  const factor = Math.min(1, commandMsMax / (lastMs - startMs));
  return outputs.map(([pauseMs, text]) => [pauseMs * factor, text]);
}

/** Converts the outputs to an asciicast v2 file, and that to an animated SVG. */
async function render(outputs: readonly Output[], directory: string): Promise<Buffer> {
  let elapsedMs = 0;
  const events = outputs.map(([pauseMs, text]) => {
    elapsedMs += pauseMs;
    return [elapsedMs / 1000, "o", text];
  });
  const [cast, svg] = [join(directory, "demo.cast"), join(directory, "demo.svg")];
  const lines = [{ version: 2, ...screen }, ...events].map((line) => JSON.stringify(line));
  writeFileSync(cast, lines.join("\n"));
  const flags = `--template window_frame --min-frame-duration 90 --loop-delay ${lastFrameMs}`;
  await runOrThrow("termtosvg", ["render", cast, svg, ...flags.split(" ")]);
  return readFileSync(svg);
}

async function recordDemo(): Promise<void> {
  assert.equal(process.getuid?.(), 0, "the host's namespaces need root; run this with sudo");
  const missing = findMissingPackages([...hostPrograms, "nginx", "script"]);
  if (missing.length > 0) await installPackages(missing);
  await ensurePrograms({ termtosvg: "termtosvg" });
  await buildPrograms();
  await using cleanup = new AsyncDisposableStack();
  const hosts = cleanup.adopt(await ContainerHosts.start("rec", [host]), (it) => it.destroy());
  await prepare(hosts);
  const outputs: Output[] = [[0, prompt]];
  for (const [index, step] of steps.entries()) {
    const keys = [...step.command, enter].map((key): Output => [keyMs, key]);
    const pause: Output = [index === 0 ? 0 : readingMs, ""];
    outputs.push(pause, ...keys, ...(await record(hosts, step)), [0, prompt]);
  }
  const image = await render(outputs, hosts.local.directory);
  assert(image.length <= imageBytesMax, `the image has ${image.length} bytes`);
  writeFileSync(imagePath, image);
  say(`Wrote ${imagePath} (${Math.round(image.length / 1024)} KiB)`);
}

await recordDemo();
