// Follows the README on empty Debian hosts, from a checkout and from a served release. `pnpm first-run release` runs
// only one of them. The lab stands in for the internet: it relays Debian's mirror and the npm registry, serves
// Traefik's image, and runs the CA.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import type { RequestListener } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { write } from "../../scripts/debian-hosts/debian-engine-host.ts";
import type { DebianHost } from "../../scripts/debian-hosts/debian-host.ts";
import { DebianHosts } from "../../scripts/debian-hosts/debian-hosts.ts";
import { suite } from "../../scripts/debian-hosts/debian-root.ts";
import { makeThrowawayKey } from "../../scripts/debian-hosts/signed-release.ts";
import { runOrThrow, say, waitUntil } from "../../scripts/lib/base/run.ts";
import { findProgram } from "../../scripts/lib/base/search-path.ts";
import { readMirror } from "../../scripts/lib/debian/debian-packages.ts";
import { packImage } from "../../scripts/lib/images/test-image.ts";
import { buildTraefikImage } from "../../scripts/lib/images/traefik-image.ts";
import { ownArchitecture } from "../../scripts/release/pinned-node.ts";
import { startPebble } from "../lib/apps/debian-pebble.ts";
import type { Pebble } from "../lib/apps/pebble.ts";
import { sendFile, serveHosts } from "../lib/hosts/lab-web-server.ts";

interface Lab {
  readonly hosts: DebianHosts;
  readonly dir: string;
  readonly url: string;
}

const timeoutMs = 20 * 60_000;
const site = "app.example.com";
/** No engine looks this name up in a public registry. */
const traefik = "localhost/traefik:v3.7";

const project = {
  Dockerfile: `FROM scratch
COPY busybox index.html /
CMD ["/busybox", "httpd", "-f", "-p", "8080"]
`,
  "index.html": "hello\n",
  "compose.yaml": `services:
  web:
    build: .
    init: true
    deploy:
      labels:
        swarmkit.ts.routes: ${site}:8080
`,
};

/** Each source prepares the lab, and returns the README's first command. */
const sources: Readonly<Record<string, (lab: Lab) => Promise<string>>> = {
  async checkout({ hosts, url }) {
    const copy = `git ls-files -z --cached --others --exclude-standard | tar --null -T - -cf "$1"`;
    await runOrThrow("sh", ["-c", copy, "sh", hosts.host("one").pathOf("/srv/source.tar")]);
    await runAsUser(hosts, "mkdir swarmkit; tar -xf /srv/source.tar -C swarmkit");
    return `cd swarmkit; sudo npm_config_registry=${url}/npm ./install.sh`;
  },
  async release({ dir, hosts, url }) {
    await using key = await makeThrowawayKey();
    const flags = `--only deb --arch ${ownArchitecture()} --url ${url} --signing-key ${key.name}`;
    const words = [...process.execArgv, "scripts/release.ts", ...flags.split(" "), "--output", dir];
    const environment = { ...process.env, GNUPGHOME: key.home };
    await runOrThrow(process.execPath, words, { environment, timeoutMs });
    // Debian's installer and its cloud images provide wget.
    await runAsUser(
      hosts,
      "sudo apt-get -qq update; sudo apt-get -qq install wget >/dev/null 2>&1",
    );
    return `wget -qO- ${url}/install.sh | sudo sh`;
  },
};

/** Runs a script in one login shell of the sudo user on the first host, and shows its commands and output. */
async function runAsUser(hosts: DebianHosts, script: string): Promise<void> {
  const words = ["debian@one", `PS4='[\\t] $ '; set -exo pipefail\n${script}`];
  const child = spawn(join(hosts.sshDir, "ssh"), words, {
    stdio: ["ignore", "inherit", "inherit"],
    timeout: timeoutMs,
  });
  const [status] = await once(child, "exit");
  assert.equal(status, 0, "the last command failed");
}

async function makeHandler(dir: string): Promise<RequestListener> {
  const registry = (await runOrThrow("npm", ["config", "get", "registry"])).stdout.trim();
  const mirrors = new Map([
    ["debian", readMirror()],
    ["npm", registry],
  ]);
  return async ({ headers: { accept = "*/*" }, url = "" }, response) => {
    const [, name = "", ...path] = url.split("/");
    const mirror = mirrors.get(name)?.replace(/\/$/, "");
    if (mirror === undefined) return sendFile(response, dir, url);
    try {
      const answer = await fetch(`${mirror}/${path.join("/")}`, { headers: { accept } });
      const body = await answer.bytes();
      response.writeHead(answer.status, { "content-length": body.length }).end(body);
    } catch (error) {
      response.writeHead(502).end(String(error));
    }
  };
}

/** Removes the packages that the test image has beyond a minimal server, and points apt at the lab. */
async function emptyHost(host: DebianHost, url: string): Promise<void> {
  await host.run("dpkg", "--purge", "libatomic1", "nftables", "conntrack", "wireguard-tools");
  write(host, "/etc/apt/sources.list", `deb ${url}/debian ${suite} main\n`);
  write(host, "/etc/resolv.conf", "");
}

async function prepareUser(hosts: DebianHosts, pebble: Pebble): Promise<void> {
  const files = {
    ...Object.fromEntries(Object.entries(project).map(([name, text]) => [`app/${name}`, text])),
    "app/busybox": readFileSync(findProgram("busybox") ?? "busybox"),
    "pebble.pem": readFileSync(pebble.path("pebble.pem")),
    ".ssh/id_ed25519": readFileSync(join(hosts.sshDir, "key")),
    ".ssh/known_hosts": readFileSync(join(hosts.sshDir, "known_hosts")),
  };
  const home = (await hosts.host("one").run("sh", "-c", "echo ~debian")).trim();
  for (const [path, data] of Object.entries(files)) {
    write(hosts.host("one"), join(home, path), data, 0o700);
  }
  await hosts.host("one").run("chown", "-R", "debian:", home);
}

async function follow(prepare: (lab: Lab) => Promise<string>): Promise<void> {
  await using cleanup = new AsyncDisposableStack();
  const dir = mkdtempSync(join(tmpdir(), "swarmkit-first-run-"));
  cleanup.defer(() => rmSync(dir, { recursive: true }));
  const names = ["one", "two", "three"];
  const hosts = cleanup.adopt(await DebianHosts.start(names), (it) => it.destroy());
  const { url } = cleanup.use(await serveHosts(hosts, await makeHandler(dir)));
  const pebble = cleanup.adopt(await startPebble(hosts, "one", dir), (it) => it.stop());
  const image = await buildTraefikImage();
  writeFileSync(join(dir, "traefik.tar"), Buffer.concat(packImage(image)));
  await Promise.all(names.map((name) => emptyHost(hosts.host(name), url)));
  await prepareUser(hosts, pebble);
  const changes = image.changes?.map((change) => `--change '${change}'`).join(" ");
  const flags = pebble.gatewayFlags.join(" ").replace(pebble.path("pebble.pem"), "~/pebble.pem");
  const [first = "", ...others] = names.map((name) => hosts.host(name).address);
  await runAsUser(
    hosts,
    `${await prepare({ hosts, dir, url })}
docker import ${changes} ${url}/traefik.tar ${traefik} >/dev/null
swarmctl gateway enable --email ops@example.com --image ${traefik} ${flags}
cd ~/app; swarmctl deploy
test -z "$(find ~ ! -user debian)"`,
  );
  const ask = () => pebble.curl(first, `https://${site}/`).catch(() => undefined);
  await waitUntil(async () => (await ask()) === "hello" || undefined, { what: site, timeoutMs });
  say(`https://${site}/ responds with a certificate from Pebble`);
  await runAsUser(
    hosts,
    `swarmctl up ${others.join(" ")} --prepare-hosts
test "$(swarmctl node ls | grep -c READY)" = ${names.length}`,
  );
}

const chosen = process.argv.slice(2).filter((argument) => argument !== "--");
for (const name of chosen.length > 0 ? chosen : Object.keys(sources)) {
  const prepare = sources[name];
  assert(prepare, `there is no source ${name}; choose from ${Object.keys(sources).join(", ")}`);
  await follow(prepare);
  say(`${name}: passed`);
}
