// A registry that serves one image to one user. Local engines may use plain HTTP because it has a loopback address.
import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { gzipSync } from "node:zlib";
import { packTar } from "../../../packages/swarmctl/src/local/tar.ts";

const manifestType = "application/vnd.docker.distribution.manifest.v2+json";
const configType = "application/vnd.docker.container.image.v1+json";
const layerType = "application/vnd.docker.image.rootfs.diff.tar.gzip";

interface Blob {
  readonly data: Buffer;
  readonly type: string;
  readonly digest: string;
}

export class PrivateRegistry {
  /** The image reference. It can be pulled only by digest. */
  readonly image: string;
  /** The encoded registry credentials for a service spec. */
  readonly credentials: string;
  readonly #server: Server;

  private constructor(server: Server, digest: string, account: object) {
    const { port } = server.address() as AddressInfo;
    this.#server = server;
    this.image = `127.0.0.1:${port}/private@${digest}`;
    // Encode as the Docker CLI does: base64url with padding, which Node.js's base64url encoding omits.
    const text = Buffer.from(JSON.stringify(account)).toString("base64");
    this.credentials = text.replaceAll("+", "-").replaceAll("/", "_");
  }

  static async start(): Promise<PrivateRegistry> {
    const account = { username: "puller", password: "of-the-registry" };
    const expected = Buffer.from(`${account.username}:${account.password}`).toString("base64");
    const [manifest, ...parts] = makeImage();
    const blobs = new Map([manifest, ...parts].map((blob) => [blob.digest, blob]));
    const server = createServer((request, response) => {
      if (request.headers.authorization !== `Basic ${expected}`) {
        response.writeHead(401, { "www-authenticate": 'Basic realm="private"' }).end();
        return;
      }
      const name = request.url?.split("/").at(-1) ?? "";
      const blob = blobs.get(name);
      if (blob === undefined) {
        response.writeHead(name === "" ? 200 : 404).end();
        return;
      }
      const { data, type, digest } = blob;
      const headers = { "content-type": type, "docker-content-digest": digest };
      response.writeHead(200, { ...headers, "content-length": data.length });
      response.end(request.method === "HEAD" ? undefined : data);
    });
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    return new PrivateRegistry(server, manifest.digest, account);
  }

  async stop(): Promise<void> {
    const closed = once(this.#server, "close");
    this.#server.close();
    this.#server.closeAllConnections();
    await closed;
  }
}

/** Returns the manifest, followed by the configuration and layer that it references. */
function makeImage(): [Blob, Blob, Blob] {
  const tar = Buffer.concat(packTar([{ type: "file", path: "private", data: Buffer.from("x") }]));
  const layer = toBlob(gzipSync(tar), layerType);
  const configuration = {
    architecture: process.arch === "x64" ? "amd64" : process.arch,
    os: "linux",
    config: { Cmd: ["/private"] },
    rootfs: { type: "layers", diff_ids: [digestOf(tar)] },
  };
  const config = toBlob(Buffer.from(JSON.stringify(configuration)), configType);
  const manifest = {
    schemaVersion: 2,
    mediaType: manifestType,
    config: describeBlob(config),
    layers: [describeBlob(layer)],
  };
  return [toBlob(Buffer.from(JSON.stringify(manifest)), manifestType), config, layer];
}

function toBlob(data: Buffer, type: string): Blob {
  return { data, type, digest: digestOf(data) };
}

function describeBlob({ type, data, digest }: Blob): object {
  return { mediaType: type, size: data.length, digest };
}

function digestOf(data: Buffer): string {
  return `sha256:${createHash("sha256").update(data).digest("hex")}`;
}
