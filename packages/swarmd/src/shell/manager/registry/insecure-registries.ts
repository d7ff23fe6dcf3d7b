// Finds the registries that this host's Docker Engine accepts with any certificate or over plain HTTP.
import { lookup } from "node:dns/promises";
import { BlockList, isIPv6 } from "node:net";
import { join } from "node:path";
import { readBoundedFile } from "../../base/bounded-file.ts";
import { fieldOf, parseObject } from "../../base/json-fields.ts";
import { httpGet } from "../../base/net/http-request.ts";

/** An unresponsive engine must not use up the timeout of a lookup. */
const engineTimeoutMs = 2000;
const engineInfoBytesMax = 1024 * 1024;
const loopbackBlocks: readonly string[] = ["127.0.0.0/8", "::1/128"];

export interface EngineSettings {
  /** Whether to leave out the engine's client certificates. */
  readonly isAnonymous?: boolean;
  /** The directory that contains `daemon.json` and `certs.d`. */
  readonly directory: string;
  /** Undefined on a node that does not use Docker Engine. */
  readonly socketPath?: string | undefined;
}

/** Entries are `host`, `host:port` or CIDR blocks. Unreadable sources are ignored. */
export async function readInsecureRegistries(engine: EngineSettings): Promise<readonly string[]> {
  const lists = await Promise.all([
    readFromFile(join(engine.directory, "daemon.json")).catch(() => []),
    engine.socketPath === undefined ? [] : readFromEngine(engine.socketPath).catch(() => []),
  ]);
  return lists
    .flat()
    .filter((entry) => typeof entry === "string")
    .map(withoutScheme);
}

/** Whether `host` (with its port, if any) is listed, is in a listed block, or is a loopback address. */
export async function isInsecureHost(host: string, entries: readonly string[]): Promise<boolean> {
  if (entries.includes(host)) return true;
  const blocks = new BlockList();
  for (const entry of [...loopbackBlocks, ...entries]) addBlock(blocks, entry);
  const name = new URL(`https://${host}`).hostname.replace(/^\[|\]$/g, "");
  const addresses = await lookup(name, { all: true }).catch(() => []);
  return addresses.some(({ address, family }) =>
    blocks.check(address, family === 6 ? "ipv6" : "ipv4"),
  );
}

async function readFromFile(path: string): Promise<readonly unknown[]> {
  return toList(fieldOf(parseObject(await readBoundedFile(path)), "insecure-registries"));
}

/** Only the running engine knows the settings from its command line or from another configuration file. */
async function readFromEngine(socketPath: string): Promise<readonly unknown[]> {
  const { body } = await httpGet(
    { url: new URL("http://engine/info"), headers: {}, answerBytesMax: engineInfoBytesMax },
    { socketPath, agent: false, signal: AbortSignal.timeout(engineTimeoutMs) },
  );
  const settings = fieldOf(parseObject(body), "RegistryConfig");
  const names = Object.entries(fieldOf(settings, "IndexConfigs") ?? {})
    .filter(([, registry]) => fieldOf(registry, "Secure") === false)
    .map(([name]) => name);
  return [...names, ...toList(fieldOf(settings, "InsecureRegistryCIDRs"))];
}

function toList(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

/** The engine accepts entries that are written as URLs. */
function withoutScheme(entry: string): string {
  return entry.replace(/^https?:\/\//i, "").replace(/\/$/, "");
}

function addBlock(blocks: BlockList, entry: string): void {
  const [address = "", bits = ""] = entry.split("/");
  if (!/^\d+$/.test(bits)) return;
  try {
    blocks.addSubnet(address, Number(bits), isIPv6(address) ? "ipv6" : "ipv4");
  } catch {
    // Not a CIDR block. Docker Engine refuses to start with such an entry.
  }
}
