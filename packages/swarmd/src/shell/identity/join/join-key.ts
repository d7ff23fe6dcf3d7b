// The key of a join with a token. It is stored until the node has its certificate, because after a crash only the same
// request can claim the node for which a single-use token was spent.
import { createPrivateKey as readPrivateKey } from "node:crypto";
import { atomicWrite, readFileIfAny } from "../../base/atomic-file.ts";
import { fieldOf, parseObject } from "../../base/json-fields.ts";
import { createRequestKey, type RequestKey } from "./request-certificate.ts";

const secretFileMode = 0o600;

/** The key is encrypted with the token, so another token starts a new request. */
export async function openJoinKey(path: string, token: string): Promise<RequestKey> {
  const bytes = await readFileIfAny(path);
  const saved = bytes && decrypt(bytes, token);
  if (saved !== undefined) return saved;
  const { csr, key } = createRequestKey();
  const keyPem = key.export({
    type: "pkcs8",
    format: "pem",
    cipher: "aes-256-cbc",
    passphrase: token,
  });
  await atomicWrite(path, JSON.stringify({ keyPem, csr }), secretFileMode);
  return { csr, key };
}

function decrypt(bytes: Uint8Array, passphrase: string): RequestKey | undefined {
  const saved = parseObject(Buffer.from(bytes));
  const [csr, key] = [fieldOf(saved, "csr"), fieldOf(saved, "keyPem")];
  if (typeof csr !== "string" || typeof key !== "string") return undefined;
  try {
    return { csr, key: readPrivateKey({ key, passphrase }) };
  } catch {
    return undefined;
  }
}
