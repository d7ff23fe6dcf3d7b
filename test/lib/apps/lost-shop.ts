// The tutorial's shop on one Debian host, backed up to MinIO and then destroyed. The database and its dump job are
// those of examples/shop. A static page replaces the web application, whose image takes long to push and to back up.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { formatShellLine } from "../../../packages/spec/src/parse/index.ts";
import {
  installEngine,
  installLargeImage,
} from "../../../scripts/debian-hosts/debian-engine-host.ts";
import type { DebianHost } from "../../../scripts/debian-hosts/debian-host.ts";
import { type Minio, minioCredentials } from "../../../scripts/lib/hosts/minio.ts";
import { buildPostgresImage } from "../../../scripts/lib/images/postgres-image.ts";
import { buildTraefikImage } from "../../../scripts/lib/images/traefik-image.ts";
import type { Operator } from "../hosts/operator.ts";
import { offerRestic } from "../hosts/package-source.ts";
import type { Pebble } from "./pebble.ts";
import { readTutorialStep } from "./shop-tutorial.ts";

const compose = `name: shop
services:
  web:
    image: shop-web
    build: web
    pull_policy: build
    environment: [PORT=8000]
    secrets: [db-password]
    deploy: {replicas: 2}
  db: {extends: {file: example.yaml, service: db}}
  dump: {extends: {file: example.yaml, service: dump}}
networks: {backend: {internal: true}}
volumes: {db-data: {}, db-dumps: {}}
secrets: {db-password: {file: db-password.txt}}
`;

/** A swarmctl command that takes an SQL statement. */
export const psql = "task exec shop_db.1 psql -qAt --username shop -c";

export interface LostShop {
  /** The certificate chain that the gateway served. */
  readonly certificate: string;
  readonly password: string;
  readonly kitPath: string;
}

/** The host must have the name of the tutorial's database host. The shop has two orders, and its page says `shop`. */
export async function loseShop(
  host: DebianHost,
  operator: Operator,
  { minio, pebble }: { readonly minio: Minio; readonly pebble: Pebble },
): Promise<LostShop> {
  const directory = join(operator.temporaryDirectory, "shop");
  writeProject(directory);
  const variables = {
    ...minioCredentials,
    DOCKER_HOST: `unix://${host.pathOf("/run/docker.sock")}`,
  };
  const { status, stderr } = await operator.runScript(`cd ${directory}
export ${formatShellLine(Object.entries(variables).map((entry) => entry.join("=")))}
swarmctl up ${host.name} --defaults safe
swarmctl() {
  [ "$1 $2" != "stack deploy" ] || set -- "$@" --resolve-image never
  command swarmctl --host ssh://${host.name} --timeout 3m "$@"
}
${readTutorialStep("Create the database password")}
${readTutorialStep("Choose a node for the database")}
swarmctl gateway enable --email ops@example.com ${formatShellLine(pebble.gatewayFlags)}
SHOP_HOST=shop.example.com swarmctl stack deploy -f compose.yaml -f https.yaml shop
swarmctl ${psql} 'CREATE TABLE orders AS SELECT 1 AS id'
swarmctl job run shop_dump
# The nightly dump lacks this order.
swarmctl ${psql} 'INSERT INTO orders VALUES (2)'
timeout 120 sh -c 'until swarmctl --host ssh://${host.name} route ls | grep -qw valid; do sleep 1; done'
${readTutorialStep("Back up the shop").replace(/s3:\S+/, minio.locate("shop"))}`);
  expect(status, stderr).toBe(0);
  const certificate = await pebble.readCertificate(host.address, "shop.example.com");
  await host.cutPower();
  const password = readFileSync(join(directory, "db-password.txt"), "utf8");
  return { certificate, password, kitPath: join(directory, "recovery-kit.txt") };
}

/** Installs an engine with the images that a real host would pull. The shop's own image is not among them. */
export async function prepareHost(host: DebianHost, hasDatabase: boolean): Promise<void> {
  await installEngine(host);
  await offerRestic(host);
  for (const build of [buildTraefikImage, ...(hasDatabase ? [buildPostgresImage] : [])]) {
    await installLargeImage(host, await build());
  }
}

function writeProject(directory: string): void {
  cpSync("examples/shop", directory, { recursive: true });
  cpSync("examples/shop/compose.yaml", join(directory, "example.yaml"));
  writeFileSync(join(directory, "compose.yaml"), compose);
  writeFileSync(join(directory, "web/index.html"), "shop\n");
  writeFileSync(join(directory, "web/Dockerfile"), "FROM swarmkit-test\nCOPY index.html /www/\n");
}
