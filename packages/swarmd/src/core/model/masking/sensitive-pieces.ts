// Decides which parts of secrets and environment variables are worth masking. docs/reference/sensitive-data.md states the rules.
import { fromBytes, fromText } from "../../lib/byte-text.ts";
import { decodePercents } from "./text-views.ts";

const passwordBytesMin = 4;
/** Shorter environment values, such as `80` or `true`, occur in errors by coincidence. */
const valueBytesMin = 6;

const sensitiveName = /pass|pw|secret|token|key|cred|auth|(?<![a-z])pin(?![a-z])/i;
const trivialValue = /^(?:true|false|none|null)$/i;
/** Each pattern captures a password. They are matched separately, because their matches can overlap. */
const embeddedPasswords = [
  // A URL.
  /:\/\/[^\t\n\r /@:]*:([^\t\n\r /@]+)@/g,
  // A setting such as `password=VALUE` or `"token": "VALUE"`.
  /(?:pass(?:word|wd)?|pwd|secret|token|key)["']? ?[=:] ?["']?([^\t\n\r "',;&]+)/gi,
  // The DSN of Go's MySQL driver, which escapes nothing. The length limit keeps the search linear.
  /\w:(?!\/\/)([^\t\n\r "]{1,128}?)@(?:tcp[46]?\(|unix\(|\/)/g,
  // An Authorization header.
  /bearer ([\w.~+/=-]+)/gi,
];
/** Control characters, which tools escape in many ways, and template actions, which only a node can expand. */
const separator = /[^ -~\x80-\xff]+|\{\{[^{}]*\}\}/;

/** Binary strings to search for. */
export interface Pieces {
  /** Secrets, their lines, and the passwords inside secrets and variables. */
  readonly secrets: readonly string[];
  /** Secrets that are too short to be masked inside other words. */
  readonly words: readonly string[];
  /** Environment values and their lines. */
  readonly values: readonly string[];
}

/** `variables` have the form `NAME=VALUE`. */
export function toPieces(data: readonly Uint8Array[], variables: readonly string[]): Pieces {
  const secrets = data.map((bytes) => trim(fromBytes(bytes)));
  const values = variables.flatMap((variable) => {
    const equals = variable.indexOf("=");
    const value = equals < 0 ? "" : trim(fromText(variable.slice(equals + 1)));
    if (value.length < passwordBytesMin) return [];
    const isPassword = sensitiveName.test(variable.slice(0, equals)) && !trivialValue.test(value);
    return [{ value, bytesMin: isPassword ? passwordBytesMin : valueBytesMin }];
  });
  const passwords = [...secrets, ...values.map(({ value }) => value)].flatMap(findPasswords);
  return {
    secrets: [...secrets.flatMap((secret) => withLines(secret, passwordBytesMin)), ...passwords],
    words: secrets.filter(({ length }) => length > 0 && length < passwordBytesMin),
    values: values.flatMap(({ value, bytesMin }) => withLines(value, bytesMin)),
  };
}

function withLines(value: string, bytesMin: number): readonly string[] {
  const lines = value.split(separator);
  const pieces = lines.length === 1 ? lines : [value, ...lines.map(trim)];
  return pieces.filter(({ length }) => length >= bytesMin);
}

function findPasswords(value: string): readonly string[] {
  return embeddedPasswords
    .flatMap((pattern) => [...value.matchAll(pattern)])
    .flatMap(([, password = ""]) => [password, decodePercents(password)])
    .filter((password) => password.length >= passwordBytesMin && !trivialValue.test(password));
}

/** `String.trim` would also remove the byte 0xA0, which can be part of a UTF-8 character. */
function trim(bytes: string): string {
  let [start, end] = [0, bytes.length];
  while (start < end && bytes.charAt(start) <= " ") start += 1;
  while (start < end && bytes.charAt(end - 1) <= " ") end -= 1;
  return bytes.slice(start, end);
}
