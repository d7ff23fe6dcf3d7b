// Fuzzes the parsers of manifests, records, image names, CDI specs and container policies.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { listCdiDevices, parseCdiSpec } from "../cdi/cdi-specs.ts";
import { parseImageName } from "../image-name.ts";
import {
  devicesPolicy,
  loopbackPortsPolicy,
  type Policy,
  parsePublicKeys,
} from "../policies/index.ts";
import {
  formatBlobs,
  formatManifest,
  parseBlobs,
  parseManifest,
  parsePlatform,
  toPushedName,
  toPushedReference,
} from "./index.ts";

const options = { seed: 1, numRuns: 500 };
const blob = fc.record({
  digest: fc.stringMatching(/^[0-9a-f]{64}$/).map((hex) => `sha256:${hex}`),
  size: fc.nat(1_000_000),
});
const layer = fc
  .tuple(blob, fc.constantFrom("none", "gzip", "zstd"))
  .map(([parts, compression]) => ({ ...parts, compression }));
const manifest = fc.record({ config: blob, layers: fc.array(layer) });
const textOf = (...pieces: string[]) =>
  fc.array(fc.constantFrom(...pieces), { maxLength: 8 }).map((all) => all.join(""));

test("a manifest and a list of blobs round-trip", async () => {
  const property = fc.property(manifest, fc.array(blob), (written, blobs) => {
    expect(parseManifest(formatManifest(written))).toEqual(written);
    const record = { name: "", os: "", architecture: "", pushedAt: 0, blobs: formatBlobs(blobs) };
    expect(parseBlobs(record)).toEqual(blobs);
  });
  await fc.assert(property, options);
});

test("a damaged manifest is rejected, unless it is exactly another manifest", async () => {
  const property = fc.property(
    manifest,
    fc.nat(),
    fc.string({ maxLength: 3 }),
    (written, at, junk) => {
      const text = formatManifest(written);
      const damaged = text.slice(0, at % text.length) + junk + text.slice((at % text.length) + 1);
      const parsed = parseManifest(damaged);
      expect(parsed === undefined || formatManifest(parsed) === damaged).toBe(true);
    },
  );
  await fc.assert(property, options);
});

test("arbitrary text is rejected without an exception", async () => {
  const property = fc.property(fc.oneof(fc.json(), fc.string()), (text) => {
    const results = [parseManifest(text), parsePlatform(text), parseCdiSpec(text)];
    expect([...results, parsePublicKeys(text).ok]).toEqual([
      undefined,
      undefined,
      undefined,
      false,
    ]);
  });
  await fc.assert(property, options);
});

test("every valid name has a valid and stable name in the swarm", async () => {
  const names = textOf(
    "a",
    "B",
    "1",
    ".",
    "/",
    ":",
    "-",
    "_",
    "[::1]",
    ":5000",
    "localhost",
    "docker.io/",
    "library/",
  );
  const property = fc.property(names, (text) => {
    const name = toPushedName(text);
    if (name === undefined) return;
    const reference = toPushedReference(name, `sha256:${"0".repeat(64)}`);
    expect(parseImageName(reference)).toBeDefined();
    expect([toPushedName(reference), toPushedName(name)]).toEqual([name, name]);
  });
  await fc.assert(property, { ...options, numRuns: 20_000 });
});

test.each<[Policy, fc.Arbitrary<string>]>([
  [devicesPolicy, textOf("/dev/a", "/b", ":", ",", "r", "wm", "a.b/c=", "0", " ")],
  [loopbackPortsPolicy, textOf("127.0.0.1", "[::1]", ":", ",", "80", "0", "/udp", "65536")],
])("a list policy parses what it formats (%#)", async ({ type }, texts) => {
  const property = fc.property(texts, (text) => {
    const parsed = type.parse(text);
    if (parsed.ok) expect(type.parse(type.format(parsed.value))).toEqual(parsed);
  });
  await fc.assert(property, { ...options, numRuns: 20_000 });
});

test("a device that a CDI spec lists under several names counts once", () => {
  const device = (name: string, ...paths: string[]) =>
    `- {name: ${name}, containerEdits: {deviceNodes: [${paths.map((path) => `{path: ${path}}`)}]}}`;
  const devices = [
    device("0", "/a"),
    device("GPU-ab", "/a"),
    device("1", "/b"),
    device("all", "/a", "/b"),
  ];
  const spec = parseCdiSpec(`kind: nvidia.com/gpu\r\ndevices:\r\n${devices.join("\r\n")}`);
  expect(listCdiDevices(spec === undefined ? [] : [spec])).toEqual([
    { kind: "gpu", value: "nvidia.com/gpu=1" },
    { kind: "gpu", value: "nvidia.com/gpu=GPU-ab" },
  ]);
});
