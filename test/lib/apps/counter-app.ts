// A realistic application built from Debian packages: nginx on a published port, application servers behind it, and
// Redis on an internal network with its password in a secret.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildProgramImage } from "../../../scripts/lib/images/program-image.ts";
import type { StackHosts } from "./stack-hosts.ts";

export const counterPort = 8080;

/** Each health check costs CPU, so they are frequent only until the first passes. */
const healthInterval = ["--health-start-period", "60s", "--health-start-interval", "1s"];

const images = [
  { name: "counter-web:1", programs: { "/usr/sbin/nginx": "/usr/sbin/nginx" } },
  { name: "counter-server:1", programs: { "/usr/local/bin/node": process.execPath } },
  { name: "counter-store:1", programs: { "/usr/bin/redis-server": "/usr/bin/redis-server" } },
];

const webSettings = `daemon off;
user nobody nogroup;
pid /run/nginx.pid;
error_log stderr;
events {}
http {
  access_log /dev/stdout;
  client_body_temp_path /tmp/body;
  proxy_temp_path /tmp/proxy;
  fastcgi_temp_path /tmp/fastcgi;
  uwsgi_temp_path /tmp/uwsgi;
  scgi_temp_path /tmp/scgi;
  upstream counter {
    server counter:8080;
    keepalive 8;
  }
  server {
    listen 80;
    location / {
      proxy_pass http://counter;
      proxy_http_version 1.1;
      proxy_set_header Connection "";
      proxy_set_header X-Forwarded-For $remote_addr;
    }
  }
}
`;

/** A config template into which the swarm inserts the secret. */
const storeSettings = `protected-mode no
save ""
requirepass {{ secret "store-password" }}
`;

const files = {
  "store-password": "correct-horse-battery",
  "store-settings": storeSettings,
  "web-settings": webSettings,
  "counter-program": readFileSync("test/lib/apps/counter-server.ts", "utf8"),
};

/** Deploys the application. The in-memory store runs on `storeHost`. */
export async function startCounterApp(world: StackHosts, storeHost: string): Promise<void> {
  const { hosts } = world;
  const ctl = (...words: readonly string[]) => hosts.local.mustCtl(...words);
  // The images are already on the hosts, so do not contact a registry.
  const create = (...words: readonly string[]) =>
    ctl("service", "create", "--no-resolve-image", "--name", ...words);
  for (const image of images) await world.install(await buildProgramImage(image));
  const pathOf = (name: string): string => join(hosts.local.directory, name);
  for (const [name, text] of Object.entries(files)) writeFileSync(pathOf(name), text);
  await ctl("network", "create", "front");
  await ctl("network", "create", "--internal", "back");
  await ctl("secret", "create", "store-password", pathOf("store-password"));
  await ctl(
    "config",
    "create",
    "--template-driver",
    "golang",
    "store-settings",
    pathOf("store-settings"),
  );
  for (const name of ["web-settings", "counter-program"])
    await ctl("config", "create", name, pathOf(name));
  await create(
    ...["store", "--network", "back", "--constraint", `node.hostname==${storeHost}`],
    ...["--secret", "store-password", "--config", "source=store-settings,target=/etc/redis.conf"],
    ...["counter-store:1", "redis-server", "/etc/redis.conf"],
  );
  await create(
    ...[
      "counter",
      "--network",
      "front",
      "--network",
      "back",
      "--replicas",
      "3",
      "--env",
      "VERSION=1",
    ],
    ...[
      "--secret",
      "store-password",
      "--config",
      "source=counter-program,target=/counter/server.mts",
    ],
    ...["--health-cmd", "test -e /run/ready", ...healthInterval],
    ...["--update-monitor", "1s", "counter-server:1", "node", "/counter/server.mts"],
  );
  await create(
    ...["web", "--mode", "global", "--network", "front", "--publish", `${counterPort}:80`],
    ...["--config", "source=web-settings,target=/etc/nginx/nginx.conf"],
    ...["--health-cmd", "test -s /run/nginx.pid", ...healthInterval],
    // nginx shuts down gracefully on SIGQUIT, but not on SIGTERM.
    ...["--stop-signal", "SIGQUIT", "counter-web:1", "nginx"],
  );
}
