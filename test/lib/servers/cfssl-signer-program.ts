// An external CA that imitates the cfssl server: HTTPS with mutual TLS, signing for managers only.
// Usage: cfssl-signer-program.ts DIRECTORY PORT, where the directory holds root.crt and root.key.
import {
  createHash,
  createPublicKey,
  type KeyObject,
  createPrivateKey as readKey,
  sign,
} from "node:crypto";
import { readFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { createServer } from "node:https";
import { join } from "node:path";
import type { TLSSocket } from "node:tls";
import { oids, readIssuer } from "../../../packages/swarmd/src/shell/tls/certificate-fields.ts";
import * as der from "../../../packages/swarmd/src/shell/tls/der.ts";
import {
  createPrivateKey,
  issueLeaf,
  readCertificateRequest,
} from "../../../packages/swarmd/src/shell/tls/x509.ts";

/** The fields of cfssl's SignRequest that are used here. */
interface SignRequest {
  readonly certificate_request: string;
  readonly subject: {
    readonly CN: string;
    readonly names: readonly { readonly O?: string; readonly OU?: string }[];
  };
  readonly profile: string;
  readonly extensions: readonly { readonly id: string; readonly value: string }[];
}

const yearMs = 365 * 24 * 3_600_000;
const [directory = "", port = ""] = process.argv.slice(2);
const read = (name: string): string => readFileSync(join(directory, name), "utf8");
const authority = { certificatePem: read("root.crt"), key: readKey(read("root.key")) };

/** Issues a node certificate or the server's own certificate. */
function issue(publicKey: KeyObject, nodeId: string, names: { O?: string; OU?: string }): string {
  const subject = { nodeId, organization: names.O ?? "", role: names.OU ?? "" };
  return issueLeaf({ authority, publicKey, subject, nowMs: Date.now(), validityMs: yearMs });
}

/** Issues a CA certificate. Like those that Go creates, it has no authority key identifier. */
function issueAuthority(publicKey: KeyObject, { extensions, subject }: SignRequest): string {
  const spki = publicKey.export({ type: "spki", format: "der" });
  const algorithm = der.sequence(der.objectIdentifier(oids.ecdsaWithSha256));
  const name = der.sequence(
    der.set(der.sequence(der.objectIdentifier(oids.commonName), der.printableString(subject.CN))),
  );
  const bits = der.contentOf(der.childrenOf(der.decodeDer(spki))[1]).subarray(1);
  const keyId = der.octetString(createHash("sha1").update(bits).digest());
  const all = [
    { id: oids.keyUsage, value: der.encodeDer(der.bitString(Uint8Array.of(0x06), 1)) },
    { id: oids.subjectKeyIdentifier, value: der.encodeDer(keyId) },
    ...extensions.map(({ id, value }) => ({ id, value: Buffer.from(value, "hex") })),
  ];
  const content = der.sequence(
    der.contextTag(0, [der.integer(Uint8Array.of(2))]),
    der.integer(Uint8Array.of(7)),
    algorithm,
    readIssuer(authority.certificatePem).name,
    der.sequence(der.time(Date.now() - 60_000), der.time(Date.now() + yearMs)),
    name,
    der.decodeDer(spki),
    der.contextTag(3, [
      der.sequence(
        ...all.map(({ id, value }) => {
          const critical = id === oids.subjectKeyIdentifier ? [] : [der.boolean(true)];
          return der.sequence(der.objectIdentifier(id), ...critical, der.octetString(value));
        }),
      ),
    ]),
  );
  const key = { key: authority.key, dsaEncoding: "der" } as const;
  const signature = der.bitString(sign("sha256", der.encodeDer(content), key));
  return der.toPem("CERTIFICATE", der.encodeDer(der.sequence(content, algorithm, signature)));
}

function answer(request: SignRequest, role: string): unknown {
  const publicKey = readCertificateRequest(request.certificate_request);
  if (role !== "swarm-manager" || publicKey === undefined) {
    const message = publicKey === undefined ? "no CSR" : `not for a ${role}`;
    return { success: false, result: null, errors: [{ code: 1, message }], messages: [] };
  }
  const certificate =
    request.profile === "CA"
      ? issueAuthority(publicKey, request)
      : issue(publicKey, request.subject.CN, request.subject.names[0] ?? {});
  return { success: true, result: { certificate }, errors: [], messages: [] };
}

async function readBody(request: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of request) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks).toString("utf8");
}

const ownKey = createPrivateKey();
const server = createServer(
  {
    cert: issue(createPublicKey(ownKey), "localhost", { OU: "signer" }),
    key: ownKey.export({ type: "pkcs8", format: "pem" }),
    ca: authority.certificatePem,
    requestCert: true,
  },
  async (request, response) => {
    const { subject } = (request.socket as TLSSocket).getPeerCertificate();
    const signed = answer(JSON.parse(await readBody(request)) as SignRequest, String(subject.OU));
    response.setHeader("content-type", "application/json").end(JSON.stringify(signed));
  },
);
server.listen(Number(port), "127.0.0.1", () => process.stdout.write("ready\n"));
