// Writes a restic key file whose password takes no time to check. restic's own key files cost every command half a
// second of CPU time. The format is described in restic's design document.
import { createCipheriv, randomBytes, scryptSync } from "node:crypto";

const cost = { N: 2, r: 1, p: 1 } as const;

/** `masterKey` is the output of `restic cat masterkey`. */
export function toQuickKey(masterKey: string, password: string): string {
  const [salt, nonce] = [randomBytes(64), randomBytes(16)];
  const key = scryptSync(password, salt, 64, cost);
  const secret = createCipheriv("aes-256-ctr", key.subarray(0, 32), nonce).update(masterKey);
  const pad = createCipheriv("aes-128-ecb", key.subarray(32, 48), null).update(nonce);
  const data = Buffer.concat([nonce, secret, poly1305(secret, key.subarray(48), pad)]);
  const encoded = { salt: salt.toString("base64"), data: data.toString("base64") };
  return JSON.stringify({ kdf: "scrypt", ...cost, ...encoded });
}

/** RFC 8439, section 2.5. Node.js offers it only together with ChaCha20. */
function poly1305(message: Buffer, key: Buffer, pad: Buffer): Buffer {
  const factor = readLittleEndian(key) & 0x0ffffffc0ffffffc0ffffffc0fffffffn;
  let sum = 0n;
  for (let offset = 0; offset < message.length; offset += 16) {
    const block = readLittleEndian([...message.subarray(offset, offset + 16), 1]);
    sum = ((sum + block) * factor) % (2n ** 130n - 5n);
  }
  const tag = BigInt.asUintN(128, sum + readLittleEndian(pad));
  return Buffer.from(tag.toString(16).padStart(32, "0"), "hex").reverse();
}

function readLittleEndian(bytes: Iterable<number>): bigint {
  return [...bytes].reduceRight((value, byte) => (value << 8n) | BigInt(byte), 0n);
}
