// Pushes images with several platforms from a real engine with the containerd store. The manager is a fake, so that the
// nodes can have any platform.
import { createHash } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { beforeAll, describe, expect, test } from "vitest";
import { featureLabel } from "../../packages/spec/src/policies/index.ts";
import { localEngine } from "../../packages/swarmctl/src/local/local-engine.ts";
import { aNode } from "../../packages/swarmctl/src/testing/builders.ts";
import { runSwarmctl } from "../../packages/swarmctl/src/testing/run-swarmctl.ts";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { GoEngine, hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";

const isPossible = hasGoEngine("multi-platform-push.test.ts");
const oci = "application/vnd.oci.image";
const digestOf = (bytes) => `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
let engine: GoEngine;

/** Loads an image as Buildx or a pull would leave it: with an attestation, and without the blobs of `absent`. */
async function load(name: string, present: string[], absent: string[] = []) {
  const directory = join(engine.path, `layout-${name}`);
  mkdirSync(join(directory, "blobs/sha256"), { recursive: true });
  writeFileSync(join(directory, "oci-layout"), '{"imageLayoutVersion":"1.0.0"}');
  const add = (mediaType: string, content: string | Buffer, isPresent = true) => {
    const digest = digestOf(content);
    if (isPresent) writeFileSync(join(directory, "blobs", digest.replace(":", "/")), content);
    return { mediaType, digest, size: content.length };
  };
  const document = (type: string, fields: object, isPresent = true) => {
    const mediaType = `${oci}.${type}.v1+json`;
    return add(mediaType, JSON.stringify({ schemaVersion: 2, mediaType, ...fields }), isPresent);
  };
  const manifests = ["unknown", ...present, ...absent].map((architecture, index) => {
    const isPresent = !absent.includes(architecture);
    const platform = { os: architecture === "unknown" ? "unknown" : "linux", architecture };
    // Zeros are an empty tar archive, and the length makes each layer different.
    const tar = Buffer.alloc(1024 * (index + 1));
    const rootfs = { type: "layers", diff_ids: [digestOf(tar)] };
    const config = add(
      `${oci}.config.v1+json`,
      JSON.stringify({ ...platform, rootfs, author: name }),
      isPresent,
    );
    const layers = [add(`${oci}.layer.v1.tar+gzip`, gzipSync(tar), isPresent)];
    return { ...document("manifest", { config, layers }, isPresent), platform };
  });
  const annotations = { "io.containerd.image.name": `docker.io/library/${name}:1` };
  const index = { ...document("index", { manifests }), annotations };
  writeFileSync(
    join(directory, "index.json"),
    JSON.stringify({ schemaVersion: 2, manifests: [index] }),
  );
  await runOrThrow("tar", ["-C", directory, "-cf", `${directory}.tar`, "."]);
  await engine.docker("load", "--input", `${directory}.tar`);
}

/** Returns the architecture of the image that reached the manager, after checking that it is complete. */
async function push(words: string, ...machines: string[]) {
  const labels = { [featureLabel("pushed-images")]: "true" };
  const nodes = machines.map((architecture) =>
    aNode(architecture, {
      description: { platform: { os: "linux", architecture }, engine: { labels } },
    }),
  );
  const blobs = new Map<string, Buffer>();
  let architecture: string | undefined;
  const { stderr } = await runSwarmctl(`image push -q ${words}`, {
    world: { openLocalEngine: async () => localEngine },
    handlers: {
      ListNodes: () => ({ nodes }),
      FindBlobs: () => ({}),
      pushBlob: (_, data) => void blobs.set(digestOf(data), data),
      commitImage: ({ manifest }) => {
        const { config, layers } = JSON.parse(String(blobs.get(manifest.digest)));
        expect(layers.map(({ digest }) => blobs.has(digest))).toEqual([true]);
        ({ architecture } = JSON.parse(String(blobs.get(config.digest))));
      },
    },
  });
  return { architecture, stderr };
}

beforeAll(async () => {
  if (!isPossible) return;
  const files = { "daemon.json": JSON.stringify({ features: { "containerd-snapshotter": true } }) };
  engine = new GoEngine({ name: "workstation", files });
  await engine.start();
  process.env["DOCKER_HOST"] = `unix://${engine.socketPath}`;
  await load("multi", ["amd64", "arm64", "s390x"], ["riscv64"]);
  return () => engine.destroy();
});

describe.runIf(isPossible)("an image with several platforms", () => {
  test.each([
    ["x86_64", "amd64"],
    ["aarch64", "arm64"],
    ["s390x", "s390x"],
  ])("is pushed for nodes with %s", async (machine, architecture) => {
    expect(await push("multi:1", machine)).toEqual({ architecture, stderr: "" });
  });

  test("is rejected until the engine has pulled the nodes' platform", async () => {
    await load("partial", ["amd64", "arm64"], ["riscv64"]);
    expect(await push("partial:1", "riscv64")).toEqual({
      architecture: undefined,
      stderr: expect.stringContaining(
        "for linux/amd64 and linux/arm64, but the nodes run linux/riscv64",
      ),
    });
    await load("partial", ["amd64", "arm64", "riscv64"]);
    expect((await push("partial:1", "riscv64")).architecture).toBe("riscv64");
  });

  test("reaches nodes of two platforms with the commands in the note", async () => {
    const first = await push("multi:1", "x86_64", "aarch64");
    const [, tag = "", words = ""] =
      /'docker (.*)' and 'swarmctl image push (.*)'/.exec(first.stderr) ?? [];
    await engine.docker(...tag.split(" "));
    const second = await push(words, "x86_64", "aarch64");
    expect([first.architecture, second.architecture].sort()).toEqual(["amd64", "arm64"]);
  });
});
