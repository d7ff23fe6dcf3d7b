// TLS contexts for registries. They are cached, because parsing CA certificates blocks the thread that also runs Raft.
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { createSecureContext, type SecureContext } from "node:tls";
import { readBoundedFile } from "../../base/bounded-file.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { listSystemRoots } from "../../tls/system-roots.ts";

/** Each context holds its own copy of the CA certificates, about 1 MiB. */
const contextsMax = 16;

/** The PEM files of a registry's directory in `certs.d`. */
interface RegistryFiles {
  readonly authorities: readonly string[];
  readonly client: { readonly cert: string; readonly key: string } | undefined;
}

export class TlsContexts {
  /** Keyed by file contents, so that registries without files share one context and changed files take effect. */
  readonly #contexts = new Map<string, SecureContext>();

  /**
   * `directory` is the registry's directory in `certs.d`, and may be missing. Throws a `RefusalError` for an invalid
   * key pair.
   */
  async contextFor(directory: string, isAnonymous = false): Promise<SecureContext> {
    const [common, found] = await Promise.all([listSystemRoots(), readFiles(directory)]);
    const files = isAnonymous ? { ...found, client: undefined } : found;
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

/** Follows Docker Engine's naming: `*.crt` files are CAs, and `NAME.cert` with `NAME.key` is a client certificate. */
async function readFiles(directory: string): Promise<RegistryFiles> {
  const names = (await readdir(directory).catch(() => [])).sort();
  const read = (name: string): Promise<string> =>
    readBoundedFile(join(directory, name)).then(String, () => "");
  const authorities = await Promise.all(names.filter((name) => name.endsWith(".crt")).map(read));
  for (const name of names.filter((candidate) => candidate.endsWith(".cert"))) {
    const [cert, key] = await Promise.all([read(name), read(name.replace(/cert$/, "key"))]);
    if (cert !== "" && key !== "") return { authorities, client: { cert, key } };
  }
  return { authorities, client: undefined };
}
