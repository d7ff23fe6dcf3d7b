// TLS contexts for registries. They are cached, because parsing CA certificates blocks the thread that also runs Raft.
import { once } from "node:events";
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { createSecureContext, type SecureContext } from "node:tls";
import { Worker } from "node:worker_threads";
import { RefusalError } from "../../base/refusal-error.ts";

/** Each context holds its own copy of the CA certificates, about 1 MiB. */
const contextsMax = 16;

/**
 * Lists the CA certificates of Node.js and of the system (Node.js 22.15 and later), without duplicates. Reading the
 * system's is synchronous and takes 70 ms or more, so this runs in a worker thread.
 */
const listAuthoritiesScript = `
  const { getCACertificates: list, rootCertificates } = process.getBuiltinModule("node:tls");
  const all = list === undefined ? rootCertificates : [...list("default"), ...list("system")];
  const distinct = new Map(all.map((pem) => [pem.replace(/\\s/g, ""), pem]));
  process.getBuiltinModule("node:worker_threads").parentPort.postMessage([...distinct.values()]);
`;

/** The PEM files of a registry's directory in `certs.d`. */
interface RegistryFiles {
  readonly authorities: readonly string[];
  readonly client: { readonly cert: string; readonly key: string } | undefined;
}

export class TlsContexts {
  /** Keyed by file contents, so that registries without files share one context and changed files take effect. */
  readonly #contexts = new Map<string, SecureContext>();
  #authorities: Promise<readonly string[]> | undefined;

  /**
   * `directory` is the registry's directory in `certs.d`, and may be missing. Throws a `RefusalError` for an invalid
   * key pair.
   */
  async contextFor(directory: string): Promise<SecureContext> {
    this.#authorities ??= listAuthorities().catch((error: unknown) => {
      this.#authorities = undefined;
      throw error;
    });
    const [common, files] = await Promise.all([this.#authorities, readFiles(directory)]);
    const key = JSON.stringify(files);
    const known = this.#contexts.get(key);
    if (known !== undefined) return known;
    if (this.#contexts.size >= contextsMax) this.#contexts.clear();
    try {
      const context = createSecureContext({
        ca: [...common, ...files.authorities],
        ...files.client,
      });
      this.#contexts.set(key, context);
      return context;
    } catch (error) {
      const message = `the client certificate in ${directory} is invalid or does not match its key`;
      throw new RefusalError("unavailable", message, { cause: error });
    }
  }
}

async function listAuthorities(): Promise<readonly string[]> {
  const [authorities] = await once(new Worker(listAuthoritiesScript, { eval: true }), "message");
  return authorities;
}

/** Follows Docker Engine's naming: `*.crt` files are CAs, and `NAME.cert` with `NAME.key` is a client certificate. */
async function readFiles(directory: string): Promise<RegistryFiles> {
  const names = (await readdir(directory).catch(() => [])).sort();
  const read = (name: string): Promise<string> =>
    readFile(join(directory, name), "utf8").catch(() => "");
  const authorities = await Promise.all(names.filter((name) => name.endsWith(".crt")).map(read));
  for (const name of names.filter((candidate) => candidate.endsWith(".cert"))) {
    const [cert, key] = await Promise.all([read(name), read(name.replace(/cert$/, "key"))]);
    if (cert !== "" && key !== "") return { authorities, client: { cert, key } };
  }
  return { authorities, client: undefined };
}
