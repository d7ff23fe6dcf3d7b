// A user's key: ECDSA P-256, held as PKCS #8 in PEM format. TLS can present a key only in a certificate, so each
// connection wraps it in a self-signed one, of which a manager reads nothing but the key.
import { createHash, createPublicKey, generateKeyPairSync, sign } from "node:crypto";

export function createUserKey(): string {
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  return privateKey.export({ type: "pkcs8", format: "pem" }).toString();
}

/** The ID under which a swarm knows the key. */
export function findKeyId(key: string): string {
  return createHash("sha256").update(encodePublicKey(key)).digest("hex");
}

export function isUserKey(key: string): boolean {
  try {
    const isP256 = createPublicKey(key).asymmetricKeyDetails?.namedCurve === "prime256v1";
    return isP256 && key.includes("PRIVATE KEY");
  } catch {
    return false;
  }
}

const tags = {
  integer: 2,
  bits: 3,
  oid: 6,
  text: 12,
  utcTime: 23,
  time: 24,
  sequence: 48,
  set: 49,
};

/** Returns an X.509 version 1 certificate without an expiry date (RFC 5280 §4.1.2.5), in PEM format. */
export function createKeyCertificate(key: string): string {
  const { bits, integer, oid, sequence, set, text, time, utcTime } = tags;
  const ecdsaWithSha256 = der(sequence, der(oid, Buffer.from("2a8648ce3d040302", "hex")));
  const commonName = [der(oid, Buffer.from("550403", "hex")), der(text, Buffer.from("swarm user"))];
  const name = der(sequence, der(set, der(sequence, ...commonName)));
  const validity = der(
    sequence,
    der(utcTime, Buffer.from("200101000000Z")),
    der(time, Buffer.from("99991231235959Z")),
  );
  const serial = der(integer, Buffer.of(1));
  const body = der(sequence, serial, ecdsaWithSha256, name, validity, name, encodePublicKey(key));
  const signature = der(bits, Buffer.of(0), sign("sha256", body, key));
  const base64 = der(sequence, body, ecdsaWithSha256, signature).toString("base64");
  return `-----BEGIN CERTIFICATE-----\n${base64.replace(/.{1,64}/g, "$&\n")}-----END CERTIFICATE-----\n`;
}

function encodePublicKey(key: string): Buffer {
  return createPublicKey(key).export({ type: "spki", format: "der" });
}

/** Encodes a value of less than 64 KiB. */
function der(tag: number, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const digits = length < 256 ? [length] : [length >> 8, length & 0xff];
  const prefix = length < 128 ? digits : [0x80 + digits.length, ...digits];
  return Buffer.concat([Buffer.of(tag, ...prefix), content]);
}
