// The files of the page, which scripts/build.ts embeds in the server's bundle.

export interface PageAsset {
  readonly contentType: string;
  readonly body: string;
}

/** Files by URL path. The HTML document is at `/`. */
export type PageAssets = Readonly<Record<string, PageAsset>>;

declare const embeddedPage: PageAssets | undefined;

/** Undefined when swarmctl runs from source. */
export const pageAssets: PageAssets | undefined =
  typeof embeddedPage === "undefined" ? undefined : embeddedPage;
