import { createHash, X509Certificate } from "node:crypto";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { formatCredential, parseCredential } from "./credential.ts";
import { createKeyCertificate, createUserKey, findKeyId } from "./user-key.ts";

const credential = { key: createUserKey(), addresses: ["a.example:4243", "[fd00::1]:1"], ca: "ca" };
const line = formatCredential(credential);
const position = fc.nat(line.length - 1);

test("a credential is one word, and survives whitespace anywhere", async () => {
  expect(line).toMatch(/^SWMCRED-1-[\w-]+$/);
  await fc.assert(
    fc.property(position, fc.constantFrom(" ", "\n", "\r\n", "\t"), (at, space) => {
      const wrapped = `${space}${line.slice(0, at)}${space}${line.slice(at)}${space}`;
      expect(parseCredential(wrapped)).toEqual({ ok: true, value: credential });
    }),
  );
});

test("truncated or arbitrary input is refused in words that do not depend on it", async () => {
  const encode = (json: string): string => `SWMCRED-1-${Buffer.from(json).toString("base64url")}`;
  const texts = fc.oneof(
    position.map((at) => line.slice(0, at)),
    fc.string(),
    fc.json().map(encode),
    fc
      .jsonValue()
      .map((address) => encode(JSON.stringify({ ...credential, addresses: [[address]] }))),
  );
  const why = expect.stringMatching(
    /^it (?:does not start with SWMCRED-1-|is incomplete or damaged)$/,
  );
  await fc.assert(
    fc.property(texts, (text) => {
      expect(parseCredential(text)).toMatchObject({ ok: false, why });
    }),
  );
});

test("OpenSSL reads a key's certificate, whatever the length of its signature", () => {
  for (let count = 0; count < 50; count += 1) {
    const key = createUserKey();
    const certificate = new X509Certificate(createKeyCertificate(key));
    expect(certificate.verify(certificate.publicKey)).toBe(true);
    const spki = certificate.publicKey.export({ type: "spki", format: "der" });
    expect(createHash("sha256").update(spki).digest("hex")).toBe(findKeyId(key));
  }
});
