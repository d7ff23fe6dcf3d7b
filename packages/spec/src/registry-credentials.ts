// Registry credentials as stored in PullOptions: base64-encoded JSON, as in Docker's X-Registry-Auth header.
import { decodeBase64 } from "./base64.ts";
import { defaultRegistry, parseImageName } from "./image-name.ts";
import { decodeUtf8 } from "./template/utf8.ts";

/** Aliases that clients use when logging in to Docker Hub. */
const dockerHubNames: ReadonlySet<string> = new Set([
  "index.docker.io",
  "registry-1.docker.io",
  "registry.docker.io",
  "registry.hub.docker.com",
  "hub.docker.com",
]);

export interface RegistryCredentials {
  readonly username: string;
  readonly password: string;
  /** Exchanged for an access token, in place of a username and password. */
  readonly identityToken: string;
  /** Sent to the registry unchanged. */
  readonly registryToken: string;
}

/** Returns undefined if the text contains no credentials. */
export function readRegistryCredentials(text: string): RegistryCredentials | undefined {
  const fields = decodeFields(text);
  const [name, password] = splitAccount(textOf(fields, "auth"));
  const credentials = {
    username: textOf(fields, "username") || name,
    password: textOf(fields, "password") || password,
    identityToken: textOf(fields, "identitytoken"),
    registryToken: textOf(fields, "registrytoken"),
  };
  return Object.values(credentials).some((value) => value !== "") ? credentials : undefined;
}

/**
 * Returns the credentials, or an empty string if they are for a different registry than the image's. A service keeps
 * its credentials when its image moves to another registry, and Docker Engine would send them there.
 */
export function registryAuthFor(image: string, text: string): string {
  const address = textOf(decodeFields(text), "serveraddress");
  const registry = parseImageName(image)?.registry;
  if (address === "" || registry === undefined) return text;
  return toRegistry(address) === toRegistry(registry) ? text : "";
}

/** Returns the registry that the credentials name, or else that of the image with which they are stored. */
export function findRegistry(image: string, registryAuth = ""): string {
  const address = textOf(decodeFields(registryAuth), "serveraddress");
  return toRegistry(address || (parseImageName(image)?.registry ?? ""));
}

/** Clients use either base64 alphabet, with or without padding. */
function decodeText(text: string): string {
  return decodeUtf8(decodeBase64(text.replaceAll("-", "+").replaceAll("_", "/"))) ?? "";
}

type Fields = Readonly<Record<string, unknown>>;

/** The parser's error is dropped, because it could quote a token. */
export function decodeFields(text: string): Fields {
  try {
    return Object(JSON.parse(decodeText(text)));
  } catch {
    return {};
  }
}

function textOf(fields: Fields, name: string): string {
  return typeof fields[name] === "string" ? fields[name] : "";
}

/** Clients send either a host name or a URL with a path. */
function toRegistry(address: string): string {
  const [host = ""] = address
    .toLowerCase()
    .replace(/^https?:\/\//, "")
    .split("/");
  const name = host.replace(/:443$/, "");
  return dockerHubNames.has(name) ? defaultRegistry : name;
}

/** Some clients send `username:password` in one field. */
function splitAccount(auth: string): readonly [string, string] {
  const account = decodeText(auth);
  const colon = account.indexOf(":");
  return colon < 0 ? ["", ""] : [account.slice(0, colon), account.slice(colon + 1)];
}
