import { createHash } from "node:crypto";
import { getCodec } from "@swarmkit/proto";
import { imageRecords } from "@swarmkit/spec/images";
import { expect, test } from "vitest";
import { aCluster } from "../../../testing/builders.ts";
import { writeBackup } from "../snapshots/backup-writer.ts";
import { imagesFile, stateFile } from "./job-context.ts";
import { verifyImages } from "./restore-images.ts";

test("a saved layer passes only if it matches its digest", async () => {
  const name = createHash("sha256").update("layer").digest("hex");
  const annotations = { name: "image", labels: { blobs: `sha256:${name}=5` } };
  const resources = [{ id: "image", kind: imageRecords.kind, annotations }];
  const store = getCodec("StoreSnapshot").create({ clusters: [aCluster()], resources });
  const state = { store, clusterId: aCluster().id, index: 1, term: 1, createdAtMs: 1 };
  const verify = (layer: string) => {
    const read = ({ path }) => (path === `/${name}` ? [layer] : writeBackup(state));
    const files = [{ path: stateFile }, { path: imagesFile }];
    return verifyImages({ paths: { blobs: "/blobs" }, restic: { read } }, { files });
  };
  await verify("layer");
  await expect(verify("later")).rejects.toThrow(`delete /blobs/${name}`);
});
