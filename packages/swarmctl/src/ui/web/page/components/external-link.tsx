import type { ReactNode } from "react";
import { isWebUrl } from "../../../../view-model/web-url.ts";

/** Opens a site in a new tab. Any other address, such as a database's `HOST:PORT`, stays text. */
export function ExternalLink({ url, children }: { url: string; children?: ReactNode }) {
  if (!isWebUrl(url)) return <span title={url}>{children ?? url}</span>;
  return (
    <a className="external" href={url} title={url} target="_blank" rel="noopener noreferrer">
      {children ?? url.replace(/^https:\/\//, "")}
    </a>
  );
}
