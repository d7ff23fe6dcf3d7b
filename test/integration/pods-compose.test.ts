// Runs one Compose file with Docker Compose and on three of our hosts, and compares what its programs observe.
import { generateKeyPairSync } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { hasCondaProgramsFor } from "../../scripts/lib/debian/conda-programs.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { buildDebianImage } from "../../scripts/lib/images/debian-image.ts";
import { buildPostgresImage } from "../../scripts/lib/images/postgres-image.ts";
import { importImage } from "../../scripts/lib/images/test-image.ts";
import { openDockerShell } from "../lib/docker/docker-shell.ts";

const title = "pods compared with Docker Compose";
const isPossible =
  hasGoEngine(title) &&
  hasNetworkLabFor(title) &&
  hasCondaProgramsFor(title, ["docker", "docker-compose"]);

const [near, far] = [0, 1].map(() => {
  const { d, x } = generateKeyPairSync("x25519").privateKey.export({ format: "jwk" });
  const [secret, id] = [d, x].map((key) => Buffer.from(key, "base64url").toString("base64"));
  return { secret, id };
});

const tunnel = (own, address, peer) => `
    image: network-tools:1
    init: true
    cap_add: [NET_ADMIN]
    devices: [/dev/net/tun]
    command: wireguard-go -f wg0
    healthcheck: {test: ip link show wg0 up | grep -q wg0, interval: 1s, retries: 60}
    post_start:
      - command: sh -c 'until wg show wg0; do sleep 0.1; done'
      - command: sh -c 'echo $$KEY | wg set wg0 listen-port 51820 private-key /dev/stdin peer ${peer} allowed-ips 192.168.77.0/24'
        environment: {KEY: "${own.secret}"}
      - command: sh -c 'ip address add 192.168.77.${address}/24 dev wg0 && ip link set wg0 mtu 1280 up'`;
const on = (host) => `deploy: {placement: {constraints: [node.hostname==${host}]}}`;
const nginx = (main, config) => `
    image: network-tools:1
    command: nginx -c /${config}
    configs: [${config}]
    network_mode: service:${main}`;
const site = (rule) =>
  `"daemon off; user nobody nogroup; error_log stderr; events {} http { access_log off; server { listen 80; location / { ${rule}; } } }"`;

const file = `
services:
  server:
    image: swarmkit-test:latest
    init: true
    command: sh -c 'mkdir /w; echo hello > /w/index.html; exec httpd -f -p 127.0.0.1:8000 -h /w'
    ports: ["8080:80"]
    ${on("one")}
  nginx: ${nginx("server", "proxy")}
  office: ${tunnel(far, 1, near.id)}
    ${on("two")}
  intranet: ${nginx("office", "echo")}
  vpn: ${tunnel(near, 2, `${far.id} endpoint office:51820`)}
    depends_on: {office: {condition: service_healthy}, intranet: {condition: service_started}}
    ${on("three")}
  client:
    image: swarmkit-test:latest
    init: true
    command: sh -c 'ls /sys/class/net | grep wg > /at-start; exec sleep 9999'
    network_mode: service:vpn
    depends_on: {vpn: {condition: service_healthy}}
  db:
    image: postgres:17
    user: postgres
    cap_drop: [ALL]
    environment: {PGDATA: /data, PGHOST: /tmp}
    command: sh -c 'initdb --no-sync && exec postgres -k /tmp'
    healthcheck: {test: pg_isready, interval: 1s, retries: 60}
    volumes: [data:/data]
    pre_start:
      - {image: "swarmkit-test:latest", command: "chown 999:999 /data"}
    pre_stop:
      - command: psql -c "COPY (SELECT 'still up') TO '/data/last'"
    ${on("two")}
volumes: {data: {}}
configs:
  proxy: {content: ${site("proxy_pass http://127.0.0.1:8000")}}
  echo: {content: ${site("return 200 $$remote_addr")}}
`;

let hosts: ContainerHosts;

beforeAll(async () => {
  if (!isPossible) return;
  hosts = await ContainerHosts.start("pc", ["one", "two", "three"], {
    flags: ["--allow", "device"],
  });
  await hosts.startEngine("compose");
  const tools = await buildDebianImage({
    name: "network-tools:1",
    packages: ["nginx", "wireguard-go", "wireguard-tools", "iproute2", "grep"],
    setup: "mkdir -p /run /var/lib/nginx; ln -s /run /var/run",
    changes: [],
  });
  for (const { socketPath } of hosts.engines.values()) await importImage(socketPath, tools);
  const postgres = await buildPostgresImage();
  for (const name of ["two", "compose"]) await importImage(hosts.engine(name).socketPath, postgres);
  writeFileSync(join(hosts.local.directory, "compose.yaml"), file);
  return () => hosts.destroy();
}, 600_000);

async function observe(client, db, remove) {
  const run = async ([host, name], script) => {
    const engine = hosts.engine(host);
    return await engine.docker("exec", ...(await engine.findContainers(name)), "sh", "-c", script);
  };
  const url = `http://${hosts.engine(db[0]).address}:8080`;
  const seen = {
    throughNginx: await run(client, "wget -qO- server"),
    published: await hosts.runOutside("curl", "-s", "--noproxy", "*", url),
    loopbackPort: await run(client, "wget -qO- server:8000 || echo refused"),
    tunnelAtStart: await run(client, "cat /at-start"),
    sourceAddress: await run(client, "wget -qO- 192.168.77.1"),
    database: await run(db, "echo $(id -u) $(stat -c %u /data) $(psql -Atc 'SELECT 6 * 7')"),
  };
  await remove();
  const read = "run --rm --network none -v app_data:/data swarmkit-test:latest cat /data/last";
  const all = { ...seen, beforeStop: await hosts.engine(db[0]).docker(...read.split(" ")) };
  return Object.fromEntries(Object.entries(all).map(([key, text]) => [key, text.trim()]));
}

describe.runIf(isPossible)(title, () => {
  test("nginx, WireGuard and PostgreSQL behave alike", async () => {
    const { local } = hosts;
    const { sh } = await openDockerShell(hosts.engine("compose").socketPath, local.directory);
    await sh("compose up --wait --pull never");
    const theirs = await observe(["compose", "client"], ["compose", "app-db"], () =>
      sh("compose --file compose.yaml down"),
    );
    expect(theirs).toEqual({
      throughNginx: "hello",
      published: "hello",
      loopbackPort: "refused",
      tunnelAtStart: "wg0",
      sourceAddress: "192.168.77.2",
      database: "999 999 42",
      beforeStop: "still up",
    });
    const path = join(local.directory, "compose.yaml");
    await local.mustCtl("stack", "deploy", "app", "--no-resolve-image", "-c", path);
    const remove = () => local.mustCtl("stack", "rm", "app");
    expect(await observe(["three", "client"], ["two", "app_db"], remove)).toEqual(theirs);
  });
});
