// Lists the manifests that refer to an image, with the referrers API of the OCI distribution specification.
import { parseObject } from "../../base/json-fields.ts";
import { type RepositoryReader, StatusError } from "./repository-reader.ts";

const indexType = "application/vnd.oci.image.index.v1+json";
const pagesMax = 1000;
/** How registries without the API respond. Any other failure may hide a signature. */
const unsupportedStatuses: ReadonlySet<number> = new Set([400, 404, 405, 406, 501]);

/** Yields one index for each page, and nothing if the registry lacks the API. Throws if the list is incomplete. */
export async function* listReferrers(
  reader: RepositoryReader,
  digest: string,
): AsyncGenerator<object, void, undefined> {
  let page = await reader.read(`referrers/${digest}`, indexType).catch((error: unknown) => {
    if (error instanceof StatusError && unsupportedStatuses.has(error.status)) return undefined;
    throw error;
  });
  for (let count = 1; page !== undefined; count += 1) {
    const index = parseObject(page.body);
    if (index === undefined) {
      // Some web servers respond to every unknown path with a page of their own.
      if (count === 1 && !page.headers["content-type"]?.startsWith(indexType)) return;
      throw new Error("the list of referrers is not valid JSON");
    }
    yield index;
    const next = findNextLink(String(page.headers["link"] ?? ""));
    if (next === undefined) return;
    if (count === pagesMax)
      throw new Error(`the list of referrers exceeds the limit of ${pagesMax} pages`);
    page = await reader.readLink(page, next, indexType);
  }
}

/** As in cosign, a link without a relation also leads to the next page. */
function findNextLink(header: string): string | undefined {
  return [...header.matchAll(/<([^<>]*)>([^<]*)/g)].find(([, , parameters = ""]) => {
    const relations = /;\s*rel\s*=\s*"?([^";,]*)/i.exec(parameters)?.[1] ?? "next";
    return relations.toLowerCase().split(" ").includes("next");
  })?.[1];
}
