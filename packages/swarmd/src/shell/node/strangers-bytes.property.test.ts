// The parsers that strangers reach: whatever comes, they answer, with the error that their callers expect.

import { FrameDecoder, FrameError, HpackError } from "@swarmkit/proto";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseJoinToken } from "../../core/ca/join-token.ts";
import { AuthorityRepair, rewriteAuthority } from "../grpc/listen/authority-repair.ts";
import { isIssuedUnder } from "../tls/certificate-chain.ts";
import { fromPem, toPem } from "../tls/der.ts";
import { createCertificateRequest, createPrivateKey, readCertificateRequest } from "../tls/x509.ts";

const runs = { numRuns: 1000 };
const request = createCertificateRequest(createPrivateKey());
const requestDer = Buffer.from(fromPem("CERTIFICATE REQUEST", request) ?? []);
/** ":method POST, :scheme https, :path /, :authority a" (RFC 7541 §6). */
const headers = Buffer.from("\x83\x87\x84\x41\x01a", "latin1");

/** Some bytes of it are others, or it ends early. */
function damaged(original: Buffer): fc.Arbitrary<Buffer> {
  const change = fc.tuple(fc.nat(original.length - 1), fc.nat(255));
  return fc
    .tuple(fc.array(change, { minLength: 1, maxLength: 4 }), fc.nat(original.length))
    .map(([changes, cut]) => {
      const bytes = Buffer.from(original);
      for (const [at, byte] of changes) bytes[at] = byte;
      return cut % 3 === 0 ? bytes.subarray(0, cut) : bytes;
    });
}

const anyBytes = fc.uint8Array({ maxLength: 300 }).map((bytes) => Buffer.from(bytes));

test("a corrupted CSR is rejected, or still proves possession of its key", async () => {
  const bytes = fc.oneof(damaged(requestDer), anyBytes);
  await fc.assert(
    fc.property(bytes, (der) => {
      // Nobody else's signature holds: only changes outside of what is signed leave it valid.
      const key = readCertificateRequest(toPem("CERTIFICATE REQUEST", der));
      const own = readCertificateRequest(request);
      return key === undefined || (own !== undefined && key.equals(own));
    }),
    runs,
  );
});

test("non-PEM text is neither a CSR nor a certificate", async () => {
  await fc.assert(
    fc.property(fc.oneof(fc.string(), damaged(Buffer.from(request)).map(String)), (text) => {
      readCertificateRequest(text);
      expect(isIssuedUnder(text, text)).toBe(false);
    }),
    runs,
  );
});

test("a join token is parsed only if it is intact", async () => {
  const token = `SWMTKN-1-${"0".repeat(50)}-${"a".repeat(25)}`;
  const text = fc.oneof(fc.string(), damaged(Buffer.from(token)).map(String));
  await fc.assert(
    fc.property(text, (candidate) => {
      const parsed = parseJoinToken(candidate);
      return parsed === undefined || candidate.endsWith(`-${parsed.digest}-${parsed.secret}`);
    }),
    runs,
  );
});

test("header blocks and frames are parsed, or rejected with their own error types", async () => {
  const bytes = fc.oneof(damaged(headers), anyBytes);
  await fc.assert(
    fc.property(bytes, (block) => {
      expectOnly(HpackError, () => rewriteAuthority(block, (value) => value));
      expectOnly(FrameError, () => new FrameDecoder({ messageBytesMax: 1000 }).push(block));
    }),
    runs,
  );
});

test("a connection with invalid frames closes with an error, without throwing", async () => {
  const preface = Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
  const frame = Buffer.concat([Buffer.from([0, 0, headers.length, 1, 4, 0, 0, 0, 1]), headers]);
  await fc.assert(
    fc.property(fc.array(fc.oneof(damaged(frame), anyBytes)), async (chunks) => {
      const repair = new AuthorityRepair().on("error", () => undefined).resume();
      for (const chunk of [preface, ...chunks]) repair.write(chunk);
      const closed = new Promise((resolve) => repair.once("close", resolve));
      repair.end();
      await closed;
    }),
    { numRuns: 300 },
  );
});

function expectOnly(kind: abstract new (...args: never[]) => Error, run: () => unknown): void {
  try {
    run();
  } catch (error) {
    expect(error).toBeInstanceOf(kind);
  }
}
