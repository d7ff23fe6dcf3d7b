// Asks containerd where it keeps the layers of images and containers. Docker Engine does not report that directory.
import { Client, credentials, Metadata } from "@grpc/grpc-js";
import { getCodec } from "@swarmkit/proto";
import type { Millis } from "../../core/lib/time.ts";

const timeoutMs: Millis = 5000;

/** Rejects if containerd does not answer. */
export function readSnapshotterRoot(
  socketPath: string,
  snapshotter: string,
): Promise<string | undefined> {
  const client = new Client(`unix:${socketPath}`, credentials.createInsecure());
  const filters = [`type==io.containerd.snapshotter.v1,id==${snapshotter}`];
  return new Promise<string | undefined>((resolve, reject) => {
    client.makeUnaryRequest(
      "/containerd.services.introspection.v1.Introspection/Plugins",
      (message: Uint8Array) => Buffer.from(message),
      (bytes: Buffer) => getCodec("ContainerdPluginsResponse").decode(bytes),
      getCodec("ContainerdPluginsRequest").encode({ filters }),
      new Metadata(),
      { deadline: Date.now() + timeoutMs },
      (error, answer) => (error ? reject(error) : resolve(answer?.plugins[0]?.exports["root"])),
    );
  }).finally(() => client.close());
}
