// The search against registries that paginate, fail or exceed a limit. test/integration/cosign-verdicts.test.ts compares
// it with real cosign.
import { generateKeyPairSync } from "node:crypto";
import { parseImageName } from "@swarmkit/spec";
import { describe, expect, onTestFinished, test } from "vitest";
import { RegistryClient } from "./registry-client.ts";
import { type MockAnswers, startMockServer } from "./testing/mock-registry.ts";
import { indexType, SignedRepository, toIndex, toPublicKey } from "./testing/signed-repository.ts";

const newKey = (namedCurve = "P-256") => generateKeyPairSync("ec", { namedCurve }).privateKey;
const [ours, second, theirs] = [newKey(), newKey(), newKey()];
const client = new RegistryClient({ directory: "/nonexistent" });
const credentials = { username: "u", password: "p", identityToken: "", registryToken: "" };

interface Options {
  keys?: (typeof ours)[];
  signal?: AbortSignal;
  /** Takes precedence over the repository. */
  answer?: (path: string, request: Parameters<MockAnswers>[0]) => ReturnType<MockAnswers> | false;
}

/** Returns the number of keys that have signed, "unsigned", "others", or the error's message. */
async function search(repository: SignedRepository, options: Options = {}) {
  const { keys = [ours], signal = new AbortController().signal, answer } = options;
  const { files, image, tags } = repository;
  const server = await startMockServer((request, url) => {
    const path = url.slice("/v2/app/".length);
    const body = files.get(path) ?? tags.get(path);
    return answer?.(path, request) || (body === undefined ? { status: 404 } : { body });
  });
  onTestFinished(server.close);
  const name = parseImageName(`${server.host}/app@${image.digest}`);
  if (name === undefined) throw new Error("the image name is invalid");
  return await client.findSignatures(name, keys.map(toPublicKey), { credentials, signal }).then(
    ({ valid, hasAny }) => valid.length || (hasAny ? "others" : "unsigned"),
    (error) => error.message,
  );
}

function withAttestations(count: number, annotation = "") {
  const repository = new SignedRepository();
  for (let index = 0; index < count; index += 1) repository.attest(ours, { annotation });
  return repository;
}

/** Serves the referrers API with two entries on a page, and no fallback tag. */
const paginate =
  ({ referrers, image }: SignedRepository, toLink: (target: string) => string) =>
  (path: string) => {
    if (path.startsWith("manifests/sha256-")) return { status: 404 };
    if (!path.startsWith("referrers/")) return false;
    const at = Number(path.split("?at=")[1] ?? 0);
    const link = toLink(`/v2/app/referrers/${image.digest}?at=${at + 2}`);
    const headers = { "content-type": indexType, ...(at + 2 < referrers.length && { link }) };
    return { headers, body: toIndex(referrers.slice(at, at + 2)) };
  };

test.each([0, 20, 40])("a signature is found at position %i among 40 attestations", async (at) => {
  const repository = withAttestations(40);
  repository.signBundle(ours);
  repository.referrers.splice(at, 0, ...repository.referrers.splice(-1));
  expect(await search(repository)).toBe(1);
});

test("a signature is found among many in the old format, with one request for their payload", async () => {
  const repository = new SignedRepository();
  for (let index = 0; index < 80; index += 1) repository.signSimple(index === 40 ? ours : theirs);
  const paths: string[] = [];
  const answer = (path: string) => void paths.push(path) ?? false;
  expect([await search(repository, { answer }), paths.length]).toEqual([1, 2]);
});

test("an attestation, another key's signature and another image's signature do not count", async () => {
  expect(await search(new SignedRepository())).toBe("unsigned");
  const repository = withAttestations(1);
  for (const method of ["signSimple", "signBundle"] as const) {
    repository[method](theirs);
    repository[method](ours, { digest: `sha256:${"0".repeat(64)}` });
  }
  expect(await search(repository)).toBe("others");
});

test("each key's signature is found, because a node may trust only one of them", async () => {
  const repository = withAttestations(10);
  repository.signSimple(ours);
  repository.signBundle(second, { paddingBytes: 50_000, annotation: "https://wrong" });
  expect(await search(repository, { keys: [ours, theirs, second] })).toBe(2);
});

test("layers that are large or annotated as attestations are not read before a signature", async () => {
  const repository = withAttestations(10, "https://spdx.dev/Document");
  repository.attest(ours, { paddingBytes: 50_000 });
  const { digest } = repository.signBundle(ours);
  const paths: string[] = [];
  await search(repository, { answer: (path) => void paths.push(path) ?? false });
  expect(paths.filter((path) => path.startsWith("blobs/"))).toEqual([`blobs/${digest}`]);
});

test.each([
  (target: string) => `<${target}>; rel="next"`,
  (target: string) => `</first>; rel="prev", <${target.replace(/.*\?/, "?")}>;rel=next`,
  (target: string) => `<${target}>`,
])("a signature is found on the last page of the referrers API (%#)", async (toLink) => {
  const repository = withAttestations(4);
  repository.signBundle(ours);
  expect(await search(repository, { answer: paginate(repository, toLink) })).toBe(1);
});

test.each([
  { status: 400 },
  { status: 405 },
  { status: 404, headers: { "content-type": "text/html" } },
  { headers: { "content-type": "text/html" }, body: "<html>" },
  { body: toIndex([]) },
])("the fallback tag decides if the referrers API returns %j", async (response) => {
  const repository = new SignedRepository();
  const answer = (path: string) => path.startsWith("referrers/") && response;
  expect(await search(repository, { answer })).toBe("unsigned");
  repository.signBundle(ours);
  expect(await search(repository, { answer })).toBe(1);
});

test("concurrent requests all answer a challenge", async () => {
  const repository = withAttestations(5);
  repository.signBundle(ours);
  const challenge = { status: 401, headers: { "www-authenticate": 'Basic realm="r"' } };
  const answer: Options["answer"] = (path, { headers }) =>
    path.startsWith("blobs/") && headers.authorization === undefined && challenge;
  expect(await search(repository, { answer })).toBe(1);
});

describe("an entry that cannot be read hides no signature, and the image is not called unsigned", () => {
  test.each([
    ["the old format's tag", { status: 500 }, "HTTP status 500"],
    ["the old format's tag", { status: 403 }, "credentials"],
    ["the referrers API", { status: 429 }, "HTTP status 429"],
    ["a manifest", { status: 404 }, "is missing"],
    ["a manifest", { body: "{" }, "not valid JSON"],
    ["a layer", { status: 404 }, "is missing"],
    ["a layer", { body: "{" }, "not valid JSON"],
    ["a layer", { body: "x".repeat(1024 * 1024 + 1) }, "larger than 1048576 bytes"],
  ] as const)("%s (%#)", async (what, response, message) => {
    const repository = new SignedRepository();
    const layer = repository.attest(ours);
    const part = {
      "the old format's tag": ".sig",
      "the referrers API": "referrers/",
      "a manifest": `manifests/${repository.referrers[0]?.digest}`,
      "a layer": layer.digest,
    }[what];
    const answer = (path: string) => path.includes(part) && response;
    expect(await search(repository, { answer })).toContain(message);
    repository.signBundle(ours);
    expect(await search(repository, { answer })).toBe(1);
  });

  test("a layer above the size limit", async () => {
    const repository = new SignedRepository();
    const layer = repository.attest(ours);
    repository.addReferrer({ ...layer, size: 100_000_000 });
    expect(await search(repository)).toMatch(/limit of 1048576 bytes; .*'cosign sign --key'/);
    repository.signBundle(ours);
    expect(await search(repository)).toBe(1);
  });
});

test("a search past the limit on signatures names it", async () => {
  const repository = new SignedRepository();
  const layer = repository.signSimple(theirs);
  repository.simpleLayers.push(...Array(10_000).fill(layer));
  expect(await search(repository)).toContain("limit of 10000 signatures");
});

test("an endless list of referrers is reported with the page limit", async () => {
  const page = { headers: { link: '<?again>; rel="next"' }, body: toIndex([]) };
  const answer = (path: string) => path.startsWith("referrers/") && page;
  expect(await search(new SignedRepository(), { answer })).toContain("limit of 1000 pages");
});

test("a search that runs out of time keeps what it has found, and otherwise fails", async () => {
  const repository = withAttestations(1);
  repository.signSimple(ours);
  const interrupt = (keys: (typeof ours)[]) => {
    const timer = new AbortController();
    const answer = (path: string) => path.startsWith("referrers/") && (timer.abort() ?? false);
    return search(repository, { keys, signal: timer.signal, answer });
  };
  expect(await interrupt([ours, second])).toBe(1);
  expect(await interrupt([second])).toContain("aborted");
});
