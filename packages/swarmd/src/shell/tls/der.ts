// Helpers over node-forge for the ASN.1 structures used in certificates.
import forge from "node-forge";

declare module "node-forge" {
  namespace asn1 {
    /** The library accepts options that its published types omit. */
    function fromDer(
      bytes: Bytes,
      options: { readonly strict: boolean; readonly decodeBitStrings: boolean },
    ): Asn1;
  }
}

const { asn1 } = forge;
const { Class, Type } = asn1;

/** A node of an ASN.1 tree. */
export type Asn1 = forge.asn1.Asn1;

export function sequence(...items: readonly Asn1[]): Asn1 {
  return asn1.create(Class.UNIVERSAL, Type.SEQUENCE, true, [...items]);
}

export function set(...items: readonly Asn1[]): Asn1 {
  return asn1.create(Class.UNIVERSAL, Type.SET, true, [...items]);
}

export function objectIdentifier(dotted: string): Asn1 {
  return asn1.create(Class.UNIVERSAL, Type.OID, false, asn1.oidToDer(dotted).getBytes());
}

/** Returns the dotted form of an object identifier, such as `1.2.840...`. */
export function toDotted(node: Asn1 | undefined): string {
  return asn1.derToOid(toBinary(contentOf(node)));
}

export function asNull(): Asn1 {
  return asn1.create(Class.UNIVERSAL, Type.NULL, false, "");
}

/** A positive integer from its big-endian bytes. */
export function integer(bytes: Uint8Array): Asn1 {
  const first = bytes.findIndex((byte) => byte !== 0);
  const minimal = first === -1 ? Uint8Array.of(0) : bytes.subarray(first);
  const isNegative = (minimal[0] ?? 0) >= 0x80;
  const content = isNegative ? Uint8Array.of(0, ...minimal) : minimal;
  return asn1.create(Class.UNIVERSAL, Type.INTEGER, false, toBinary(content));
}

export function boolean(value: boolean): Asn1 {
  return asn1.create(Class.UNIVERSAL, Type.BOOLEAN, false, value ? "\xff" : "\x00");
}

export function octetString(bytes: Uint8Array): Asn1 {
  return asn1.create(Class.UNIVERSAL, Type.OCTETSTRING, false, toBinary(bytes));
}

/** A bit string from bytes, of which the last `unusedBits` bits are padding. */
export function bitString(bytes: Uint8Array, unusedBits = 0): Asn1 {
  const content = String.fromCharCode(unusedBits) + toBinary(bytes);
  return asn1.create(Class.UNIVERSAL, Type.BITSTRING, false, content);
}

export function printableString(text: string): Asn1 {
  return asn1.create(Class.UNIVERSAL, Type.PRINTABLESTRING, false, text);
}

/** A context-specific tag `[number]`. `content` is raw bytes, or nested nodes for a constructed value. */
export function contextTag(number: number, content: Uint8Array | readonly Asn1[]): Asn1 {
  const isPrimitive = content instanceof Uint8Array;
  const value = isPrimitive ? toBinary(content) : [...content];
  return asn1.create(Class.CONTEXT_SPECIFIC, number, !isPrimitive, value);
}

export function isContextTag(node: Asn1, number: number): boolean {
  return node.tagClass === Class.CONTEXT_SPECIFIC && (node.type as number) === number;
}

/** UTCTime through 2049, GeneralizedTime afterwards (RFC 5280 §4.1.2.5), truncated to seconds. */
export function time(instantMs: number): Asn1 {
  const date = new Date(Math.floor(instantMs / 1000) * 1000);
  return date.getUTCFullYear() < 2050
    ? asn1.create(Class.UNIVERSAL, Type.UTCTIME, false, asn1.dateToUtcTime(date))
    : asn1.create(Class.UNIVERSAL, Type.GENERALIZEDTIME, false, asn1.dateToGeneralizedTime(date));
}

/** Parses exactly one DER structure; throws on anything else. */
export function decodeDer(der: Uint8Array): Asn1 {
  // Do not decode bit strings, which may happen to contain DER (a key or a signature).
  return asn1.fromDer(toBinary(der), { decodeBitStrings: false, strict: true });
}

export function encodeDer(node: Asn1): Uint8Array {
  return Buffer.from(asn1.toDer(node).getBytes(), "latin1");
}

/** Returns the children of a constructed node; throws for any other node. */
export function childrenOf(node: Asn1 | undefined): readonly Asn1[] {
  if (node === undefined || !Array.isArray(node.value)) throw new Error("not a constructed value");
  return node.value;
}

/** Returns the raw content of a primitive node; throws for any other node. */
export function contentOf(node: Asn1 | undefined): Uint8Array {
  if (node === undefined || typeof node.value !== "string")
    throw new Error("not a primitive value");
  return Buffer.from(node.value, "latin1");
}

/** Wraps DER in PEM with 64 columns and a trailing newline, as Go does. */
export function toPem(label: string, der: Uint8Array): string {
  const lines =
    Buffer.from(der)
      .toString("base64")
      .match(/.{1,64}/g) ?? [];
  return `-----BEGIN ${label}-----\n${lines.join("\n")}\n-----END ${label}-----\n`;
}

/** Returns the DER of the first PEM block with this label, or undefined if there is none. */
export function fromPem(label: string, pem: string): Uint8Array | undefined {
  const pattern = new RegExp(`-----BEGIN ${label}-----([^-]*)-----END ${label}-----`);
  const body = pattern.exec(pem)?.[1];
  return body === undefined ? undefined : Buffer.from(body.replace(/\s/g, ""), "base64");
}

function toBinary(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("latin1");
}
