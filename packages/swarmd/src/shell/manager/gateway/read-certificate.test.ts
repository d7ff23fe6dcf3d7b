import { createPublicKey, generateKeyPairSync } from "node:crypto";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { testEpoch } from "../../../testing/builders.ts";
import { exportKey } from "../../tls/export-key.ts";
import { createPrivateKey, createRootAuthority, issueLeaf } from "../../tls/x509.ts";
import { readCertificate } from "./read-certificate.ts";

const authority = createRootAuthority(testEpoch);
const key = createPrivateKey();
const subject = { nodeId: "shop.example.com", role: "web", organization: "shop" };
const publicKey = createPublicKey(key);
const leaf = issueLeaf({ authority, publicKey, subject, nowMs: testEpoch, validityMs: 3_600_000 });
const clean = { chainPem: leaf + authority.certificatePem, keyPem: exportKey(key) };
const read = (change: Partial<typeof clean>, now = testEpoch) =>
  readCertificate({ ...clean, ...change }, now);

test.each([
  ["CRLF", { chainPem: clean.chainPem.replaceAll("\n", "\r\n") }],
  ["a reversed chain", { chainPem: authority.certificatePem + leaf }],
  ["other text", { chainPem: `{{ env "HOME" }}\n${clean.chainPem}` }],
  ["one file for both", { chainPem: clean.keyPem + clean.chainPem, keyPem: leaf + clean.keyPem }],
  ["a SEC 1 key", { keyPem: key.export({ type: "sec1", format: "pem" }).toString() }],
])("%s gives the same result as clean files", (_, change) => {
  expect(read(change)).toEqual(read({}));
  expect(read(change)).toMatchObject({ value: { certificate: { hosts: "web,shop.example.com" } } });
});

test.each([
  ["does not belong", { keyPem: exportKey(createPrivateKey()) }],
  ["not supported", { keyPem: exportKey(generateKeyPairSync("ed25519").privateKey) }],
  ["no PEM certificate", { chainPem: "" }],
  ["larger than 64 KiB", { chainPem: leaf.repeat(200) }],
])("refuses with: %s", (why, change) => {
  expect(read(change)).toMatchObject({ message: expect.stringContaining(why) });
});

test("refuses an expired certificate", () => {
  expect(read({}, testEpoch + 7_200_000)).toMatchObject({
    message: expect.stringContaining("expired"),
  });
});

test("a damaged file is accepted or refused, and no message quotes the key", async () => {
  const edits = [
    fc.constantFrom("chainPem", "keyPem"),
    fc.nat(1200),
    fc.string({ maxLength: 3 }),
  ] as const;
  const property = fc.property(...edits, (field, at, text) => {
    const result = read({
      [field]: clean[field].slice(0, at) + text + clean[field].slice(at + text.length),
    });
    if (!result.ok) expect(result.message).not.toMatch(/[\w+/]{30}/);
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});
