// The wire format of an authoritative server: header checks, EDNS (RFC 6891) and truncation.
import {
  AUTHORITATIVE_ANSWER,
  encode,
  type OptAnswer,
  RECURSION_DESIRED,
  TRUNCATED_RESPONSE,
} from "dns-packet";
import type { ZoneAnswer, ZoneQuestion } from "../../core/zone/authority.ts";
import {
  flagsOf,
  headerBytes,
  isResponse,
  plainBytesMax,
  readQuery,
  responseCodes,
  responseFlag,
  rotate,
  type Transport,
  writeRecord,
} from "./dns-message.ts";

/** Fits the minimum IPv6 MTU, so that responses are never fragmented. Longer queries are not parsed. */
const ednsBytesMax = 1232;
const recordsMax = 100;
const labelBytesMax = 63;
const typeAndClassBytes = 4;
const opcodeMask = 0x7800;

interface Sections {
  readonly question?: Buffer;
  readonly answers?: readonly Buffer[];
  readonly authority?: Buffer | undefined;
  readonly edns?: Buffer | undefined;
}

/** Returns undefined for a message that must not be answered. */
export function respondFromZone(
  bytes: Buffer,
  transport: Transport,
  ask: (question: ZoneQuestion) => ZoneAnswer,
): Buffer | undefined {
  if (bytes.length < headerBytes || isResponse(bytes)) return undefined;
  if ((flagsOf(bytes) & opcodeMask) !== 0) return write(bytes, responseCodes.notImplemented, {});
  const query = bytes.length > ednsBytesMax ? undefined : readQuery(bytes);
  const [asked, ...moreQuestions] = query?.questions ?? [];
  const [option, ...moreOptions] = query?.additionals?.filter((it) => it.type === "OPT") ?? [];
  const raw = asked && readQuestion(bytes);
  if (asked === undefined || raw === undefined || moreQuestions.length + moreOptions.length > 0)
    return write(bytes, responseCodes.formatError, {});
  const isBadVersion = option !== undefined && option.ednsVersion !== 0;
  const echo = { question: raw.question, edns: option && writeOption(isBadVersion) };
  if (isBadVersion) return write(bytes, 0, echo);
  const answer = ask({ ...asked, name: raw.name });
  if (!("records" in answer)) return write(bytes, responseCodes[answer.code], echo);
  const flags = AUTHORITATIVE_ANSWER | responseCodes[answer.code];
  const answers = rotate(answer.records).slice(0, recordsMax).map(writeRecord);
  const authority =
    answers.length > 0 ? undefined : encode({ answers: [answer.soa] }).subarray(headerBytes);
  const whole = write(bytes, flags, { ...echo, answers, authority });
  const bytesMax = Math.min(Math.max(plainBytesMax, option?.udpPayloadSize ?? 0), ednsBytesMax);
  if (transport === "tcp" || whole.length <= bytesMax) return whole;
  // Clients that never retry over TCP can still use the records that fit.
  for (let size = whole.length; size > bytesMax;) size -= answers.pop()?.length ?? size;
  return write(bytes, flags | TRUNCATED_RESPONSE, { ...echo, answers });
}

/** A response must repeat the question exactly, but dns-packet alters labels that contain dots or are not UTF-8. */
function readQuestion(
  bytes: Buffer,
): { readonly name: string; readonly question: Buffer } | undefined {
  const labels: string[] = [];
  let start = headerBytes + 1;
  for (let length = bytes[start - 1]; length; length = bytes[start - 1]) {
    if (length > labelBytesMax) return undefined;
    labels.push(bytes.toString("latin1", start, start + length).replaceAll(".", "\\046"));
    start += length + 1;
  }
  return {
    name: labels.join("."),
    question: bytes.subarray(headerBytes, start + typeAndClassBytes),
  };
}

function writeOption(isBadVersion: boolean): Buffer {
  const option: OptAnswer = {
    type: "OPT",
    name: ".",
    udpPayloadSize: ednsBytesMax,
    extendedRcode: isBadVersion ? 1 : 0,
    ednsVersion: 0,
    flags: 0,
    flag_do: false,
    options: [],
  };
  return encode({ additionals: [option] }).subarray(headerBytes);
}

function write(
  query: Buffer,
  flags: number,
  { answers, authority, edns, question }: Sections,
): Buffer {
  const sections = [question, answers, authority, edns].map((section) => [section ?? []].flat());
  const allFlags = responseFlag | (flagsOf(query) & (opcodeMask | RECURSION_DESIRED)) | flags;
  const fields = [query.readUInt16BE(), allFlags, ...sections.map(({ length }) => length)];
  const header = Buffer.alloc(headerBytes);
  for (const [position, field] of fields.entries()) header.writeUInt16BE(field, 2 * position);
  return Buffer.concat([header, ...sections.flat()]);
}
