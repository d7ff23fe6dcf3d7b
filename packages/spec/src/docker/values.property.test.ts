import { X509Certificate } from "node:crypto";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { decodeBase64, encodeBase64 } from "../base64.ts";
import { formatDuration } from "../parse/format-duration.ts";
import { readIssuer } from "./certificate-issuer.ts";
import { readPluginSpec } from "./plugin-spec.ts";
import { formatTime } from "./time.ts";
import { fileMode } from "./values.ts";

test.each([
  [0, 0, "0s"],
  [0, 1, "1ns"],
  [0, 1_500, "1.5µs"],
  [0, 20_000_000, "20ms"],
  [1, 500_000_000, "1.5s"],
  [90, 0, "1m30s"],
  [3600, 0, "1h0m0s"],
  [-60, -1, "-1m0.000000001s"],
])("%d s and %d ns are %s", (seconds, nanos, text) => {
  expect(formatDuration({ seconds, nanos })).toBe(text);
});

test.each([
  [0o444, "-r--r--r--"],
  [0o1777, "-rwxrwxrwx"],
  [0x8000_0000 + 0o750, "drwxr-x---"],
])("a file of mode %o is %s", (mode, text) => {
  expect(fileMode(mode).print()).toBe(text);
});

// A certificate with the version that may be left out, and one key that nobody has.
const certificate = `-----BEGIN CERTIFICATE-----
MIIBiDCCAS2gAwIBAgIUAq+B0codmLTqFOlNYbfWcZl8JRswCgYIKoZIzj0EAwIw
GDEWMBQGA1UEAwwNc3dhcm0tbWFuYWdlcjAgFw0yNjExMjExMDA1NTBaGA8yMTI2
MTAyODEwMDU1MFowGDEWMBQGA1UEAwwNc3dhcm0tbWFuYWdlcjBZMBMGByqGSM49
AgEGCCqGSM49AwEHA0IABBNUGvHwLTBZv31aExTcv5akCmicY1Pjmd2XlRhBBXoX
3MR7w/ZhPYdtECO7Fuu7VgMzbx/lbLjVAURoDn5z5CyjUzBRMB0GA1UdDgQWBBTw
kbB0DWbZWtP1sGCdqwxPwie6UDAfBgNVHSMEGDAWgBTwkbB0DWbZWtP1sGCdqwxP
wie6UDAPBgNVHRMBAf8EBTADAQH/MAoGCCqGSM49BAMCA0kAMEYCIQDKnKeamlx5
9iNvTx1UgTiqtQFBMNDzRw63PMflZyILxgIhAM5/5ha6mF9nIfAnCAJTUZWD7HAM
VZlEh3MjFPxciRll
-----END CERTIFICATE-----
`;

test("a CA certificate yields its subject and public key", () => {
  const { publicKey } = new X509Certificate(certificate);
  const issuer = readIssuer(certificate);
  expect(Buffer.from(issuer?.subject ?? []).toString("latin1")).toMatch(/^0.1.0.*swarm-manager$/s);
  expect(Buffer.from(issuer?.publicKey ?? [])).toEqual(
    publicKey.export({ type: "spki", format: "der" }),
  );
});

describe("for arbitrary values", () => {
  test("a timestamp is formatted as the correct date and time", async () => {
    const seconds = fc.integer({ min: -62_135_596_800, max: 253_402_300_799 });
    await fc.assert(
      fc.property(seconds, (at) => {
        const expected = new Date(at * 1000).toISOString().replace(".000", "");
        expect(formatTime({ seconds: at, nanos: 0 }, "T", "Z")).toBe(expected);
      }),
    );
  });

  test("base64 round-trips", async () => {
    await fc.assert(
      fc.property(fc.uint8Array(), (bytes) => {
        const text = encodeBase64(bytes);
        expect(text).toBe(Buffer.from(bytes).toString("base64"));
        expect(decodeBase64(text)).toEqual(bytes);
      }),
    );
  });

  test("corrupt certificates and plugin specs do not crash the parser", async () => {
    const damaged = fc.tuple(fc.nat({ max: 200 }), fc.uint8Array({ maxLength: 20 }));
    await fc.assert(
      fc.property(damaged, ([start, bytes]) => {
        const der = decodeBase64(certificate.replace(/-----[^-]+-----/g, ""));
        der.set(bytes, start);
        const pem = `-----BEGIN CERTIFICATE-----${encodeBase64(der)}-----END CERTIFICATE-----`;
        expect(() => readIssuer(pem)).not.toThrow();
        expect(() => readPluginSpec(der)).not.toThrow();
      }),
    );
  });
});
