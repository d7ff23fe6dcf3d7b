// The shop of the tutorial, backed up to MinIO and then destroyed, and fresh hosts on which it can be recovered.
import { copyFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { formatShellLine } from "../../../packages/spec/src/parse/index.ts";
import { Minio, minioCredentials } from "../../../scripts/lib/hosts/minio.ts";
import { buildPostgresImage } from "../../../scripts/lib/images/postgres-image.ts";
import { importImage } from "../../../scripts/lib/images/test-image.ts";
import { buildTraefikImage } from "../../../scripts/lib/images/traefik-image.ts";
import { installEngine } from "../hosts/debian-engine-host.ts";
import type { DebianHost } from "../hosts/debian-host.ts";
import { buildRedisImage } from "./shop-images.ts";
import { ShopLab } from "./shop-lab.ts";
import { readTutorialStep } from "./shop-tutorial.ts";

/** MinIO keeps this address in the network of the new hosts. */
export const bucketHost = { number: 100, address: "192.0.2.100" } as const;

export interface LostShop {
  /** The certificate chain that the gateway served. */
  readonly certificate: string;
  readonly password: string;
}

/** Leaves `recovery-kit.txt`, MinIO's `bucket` and the CA's `root.pem` in the directory. The shop has two orders. */
export async function loseShop(directory: string): Promise<LostShop> {
  const lab = await ShopLab.start();
  const { address } = bucketHost;
  const launcher = await lab.hosts.launcherOutside();
  const minio = new Minio({ launcher, address, directory: join(directory, "bucket") });
  try {
    await lab.hosts.runOutside("ip", "address", "add", `${address}/24`, "dev", "eth0");
    await Promise.all([minio.start(), lab.startWorkstation()]);
    await lab.deploy([]);
    await lab.untilServing();
    await lab.runStep(readTutorialStep("Send requests"));
    await lab.runStep(readTutorialStep("Dump the database"));
    // The nightly dump lacks this order.
    await lab.runStep(readTutorialStep("Send requests"));
    const pebble = await lab.startPebble();
    await lab.runStep(readTutorialStep("Serve the shop over HTTPS"));
    const read = (): Promise<string> =>
      pebble.readCertificate(lab.hosts.engine("host-1").address, "shop.example.com");
    const certificate = await lab.hosts.until("the certificate", read, /END CERT/);
    const variables = Object.entries(minioCredentials).map((entry) => entry.join("="));
    const step = readTutorialStep("Back up the shop").replace(/s3:\S+/, minio.locate("shop"));
    await lab.runStep(`export ${formatShellLine(variables)}\n${step}`);
    copyFileSync(join(lab.directory, "recovery-kit.txt"), join(directory, "recovery-kit.txt"));
    copyFileSync(pebble.path("root.pem"), join(directory, "root.pem"));
    return { certificate, password: readFileSync(join(lab.directory, "db-password.txt"), "utf8") };
  } finally {
    await minio.kill();
    await lab.destroy();
  }
}

/** Installs an engine with the images that a real host would pull. The shop's own image is not among them. */
export async function prepareNewHost(host: DebianHost, hasDatabase: boolean): Promise<void> {
  await installEngine(host);
  const builders = [
    buildRedisImage,
    buildTraefikImage,
    ...(hasDatabase ? [buildPostgresImage] : []),
  ];
  for (const build of builders) await importImage(host.pathOf("/run/docker.sock"), await build());
}
