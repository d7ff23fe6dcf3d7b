// Compares the leader's verdict on an image with that of real `cosign verify`, in a real registry and without a swarm.
import { generateKeyPairSync, type KeyObject } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { parseImageName } from "../../packages/spec/src/image-name.ts";
import { parsePublicKeys } from "../../packages/spec/src/policies/index.ts";
import { RegistryClient } from "../../packages/swarmd/src/shell/manager/registry/registry-client.ts";
import {
  SignedRepository,
  type SigningOptions,
} from "../../packages/swarmd/src/shell/manager/registry/testing/signed-repository.ts";
import { findUnsigned } from "../../packages/swarmd/src/shell/worker/docker/images/check-signature.ts";
import { hasCondaProgramsFor } from "../../scripts/lib/debian/conda-programs.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { Cosign, signingFlags } from "../lib/servers/cosign.ts";
import {
  account,
  type DockerRegistry,
  startDockerRegistry,
} from "../lib/servers/docker-registry.ts";
import { Random } from "../sim/engine/random.ts";

const title = "cosign's verdicts";
const isPossible =
  hasProgramsFor(title, ["docker-registry"]) && hasCondaProgramsFor(title, ["cosign"]);
const seedCount = 6;
const client = new RegistryClient({ directory: "/nonexistent" });
const newKey = (namedCurve: string) => generateKeyPairSync("ec", { namedCurve }).privateKey;
const keys = {
  p256: newKey("P-256"),
  p384: newKey("P-384"),
  p521: newKey("P-521"),
  rsa: generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey,
  ed25519: generateKeyPairSync("ed25519").privateKey,
};
type KeyName = keyof typeof keys;
const theirs = newKey("P-256");

let registry: DockerRegistry;
let cosign: Cosign;
let repositoryCount = 0;
const pathOf = (file: string) => join(registry.loginDir, file);

beforeAll(async () => {
  if (!isPossible) return;
  // A private registry would check a password hash for each of many requests. signed-images.test.ts uses one.
  registry = await startDockerRegistry({ isPublic: true });
  cosign = await Cosign.prepare(registry.loginDir);
  for (const [name, key] of Object.entries(keys)) {
    writeFileSync(pathOf(`${name}.pem`), key.export({ type: "pkcs8", format: "pem" }));
    await cosign.mustRun("import-key-pair", "--key", `${name}.pem`, "--output-key-prefix", name);
  }
  return () => registry.stop();
});

/** Returns the image's reference. */
async function upload({ files, image, tags }: SignedRepository, missing: string[] = []) {
  repositoryCount += 1;
  const name = `app-${repositoryCount}`;
  for (const [path, content] of [...files, ...tags]) await registry.upload(name, path, content);
  for (const path of missing) await registry.remove(name, path);
  return `${registry.address}/${name}@${image.digest}`;
}

/** Whether cosign verifies a signature, as opposed to only attestations. It reads only one format in a run. */
async function askCosign(image: string, key: KeyName, ...flags: string[]) {
  for (const format of ["--new-bundle-format=true", "--new-bundle-format=false"]) {
    const offline = ["--insecure-ignore-tlog", format, ...flags];
    const { status, stdout } = await cosign.run("verify", "--key", `${key}.pub`, ...offline, image);
    const types = status === 0 ? JSON.parse(stdout).map(({ critical }) => critical.type) : [];
    if (types.some((type: string) => type !== "https://spdx.dev/Document")) return true;
  }
  return false;
}

/** Whether the leader accepts the image, and a node with the same key then accepts the leader's label. */
async function askSwarm(image: string, key: KeyName) {
  const [parsed, name] = [
    parsePublicKeys(readFileSync(pathOf(`${key}.pub`), "utf8")),
    parseImageName(image),
  ];
  if (!parsed.ok || name === undefined) throw new Error(`cannot use ${key} for ${image}`);
  const credentials = { ...account, identityToken: "", registryToken: "" };
  const { valid } = await client
    .findSignatures(name, parsed.value, { credentials, signal: new AbortController().signal })
    .catch((error) => {
      expect(error.message).toMatch(/exceeds the limit|is missing|not valid JSON/);
      return { valid: [] };
    });
  const labels = { "swarmkit.ts.signatures": JSON.stringify(valid) };
  expect(findUnsigned({ image, labels }, parsed.value) === undefined).toBe(valid.length > 0);
  return valid.length > 0;
}

async function compare(image: string, key: KeyName, ...flags: string[]) {
  return { swarm: await askSwarm(image, key), cosign: await askCosign(image, key, ...flags) };
}

/** Adds everything but a valid signature by the key. Returns the paths to delete from the registry. */
function addNoise(repository: SignedRepository, key: KeyObject, random: Random) {
  const repeat = (counts: number[], add: () => unknown) =>
    Array.from({ length: random.pick(counts) }, add);
  const annotation = random.pick(["", "https://sigstore.dev/cosign/sign/v1", "https://other"]);
  const digest = `sha256:${"0".repeat(64)}`;
  repeat([0, 0, 3, 45], () => repository.attest(random.pick([key, theirs]), { annotation }));
  repeat([0, 0, 1], () =>
    repository.attest(key, { annotation, paddingBytes: random.pick([200_000, 3_500_000]) }),
  );
  repeat([0, 0, 2], () => repository.signBundle(theirs));
  repeat([0, 2, 100], () => repository.signSimple(theirs, { paddingBytes: random.whole(0, 3) }));
  repeat([0, 1], () =>
    repository[random.pick(["signSimple", "signBundle"] as const)](key, { digest }),
  );
  repeat([0, 1], () => repository.addReferrer(repository.addBlob("text/plain", "a license")));
  repeat([0, 0, 1], () =>
    repository.addReferrer(
      repository.addBlob("application/vnd.dev.sigstore.bundle.v0.3+json", "{"),
    ),
  );
  return repeat([0, 0, 1], () => {
    const layer = repository.attest(theirs);
    return random.pick([
      `blobs/${layer.digest}`,
      `manifests/${repository.referrers.at(-1)?.digest}`,
    ]);
  }) as string[];
}

describe.runIf(isPossible)("the swarm and cosign agree", () => {
  test.each(Array.from({ length: seedCount }, (_, seed) => seed))("on seed %i", async (seed) => {
    const random = new Random(seed, "signatures");
    const repository = new SignedRepository();
    const key = random.pick(Object.keys(keys) as KeyName[]);
    const missing = addNoise(repository, keys[key], random);
    const method = (["signBundle", "signSimple", undefined] as const)[seed % 3];
    if (method !== undefined) {
      repository[method](keys[key], { paddingBytes: random.pick([0, 0, 50_000]) });
      for (const list of [repository.referrers, repository.simpleLayers])
        list.splice(random.whole(0, list.length), 0, ...list.splice(-1));
    }
    const isSigned = method !== undefined;
    expect(await compare(await upload(repository, missing), key)).toEqual({
      swarm: isSigned,
      cosign: isSigned,
    });
  });

  test.each(Object.keys(signingFlags))(
    "on what cosign signs and attests in the %s format",
    async (format) => {
      const repository = new SignedRepository();
      repository.attest(keys.p256);
      const image = await upload(repository);
      const flags = ["--yes", "--key", "p256.key", ...signingFlags[format], image];
      writeFileSync(pathOf("sbom.json"), JSON.stringify({ name: "x".repeat(3_500_000) }));
      await cosign.mustRun("attest", "--type", "spdxjson", "--predicate", "sbom.json", ...flags);
      expect(await compare(image, "p256")).toEqual({ swarm: false, cosign: false });
      await cosign.mustRun("sign", ...flags);
      expect(await compare(image, "p256")).toEqual({ swarm: true, cosign: true });
    },
  );

  test.each(
    (["p384", "p521", "rsa"] as const).flatMap((key) =>
      Object.keys(signingFlags).map((format) => [key, format] as const),
    ),
  )("on what cosign signs with a %s key in the %s format", async (key, format) => {
    const image = await upload(new SignedRepository());
    await cosign.mustRun("sign", "--yes", "--key", `${key}.key`, ...signingFlags[format], image);
    const hash = `--signature-digest-algorithm=${{ p384: "sha384", p521: "sha512", rsa: "sha256" }[key]}`;
    expect(await compare(image, key, hash)).toEqual({ swarm: true, cosign: true });
  });

  const replace = (from: string | RegExp, to: string) => ({
    rewrite: (payload: string) => payload.replace(from, to),
  });
  test.each<[string, "signSimple" | "signBundle", KeyName, SigningOptions]>([
    ["an Ed25519 key", "signSimple", "ed25519", {}],
    ["an Ed25519 key", "signBundle", "ed25519", {}],
    ["an RSA key with SHA-512", "signSimple", "rsa", { hash: "sha512" }],
    ["ECDSA without DER", "signSimple", "p256", { dsaEncoding: "ieee-p1363" }],
    ["ECDSA without DER", "signBundle", "p521", { dsaEncoding: "ieee-p1363" }],
    [
      "another type of payload",
      "signSimple",
      "p256",
      replace("cosign container image", "atomic container"),
    ],
    ["capitalized fields", "signSimple", "p256", replace('"critical"', '"Critical"')],
    ["snake case", "signBundle", "p256", replace("predicateType", "predicate_type")],
    ["a second subject", "signBundle", "p256", replace('"subject":[', '$&{"name":"other"},')],
  ])("on %s (%s)", async (_, method, key, options) => {
    const repository = new SignedRepository();
    repository[method](keys[key], options);
    const hash = `--signature-digest-algorithm=${options.hash ?? "sha256"}`;
    expect(await compare(await upload(repository), key, hash)).toEqual({
      swarm: true,
      cosign: true,
    });
  });
});

test.runIf(isPossible)(
  "unlike cosign, the swarm does not accept an attestation as a signature",
  async () => {
    const repository = new SignedRepository();
    repository.attest(keys.p256);
    const image = await upload(repository);
    await cosign.mustRun("verify", "--key", "p256.pub", "--insecure-ignore-tlog", image);
    expect(await askSwarm(image, "p256")).toBe(false);
  },
);
