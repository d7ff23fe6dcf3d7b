const host = /[\w-]+(?:\.[\w-]+)*|\[[\da-f:.]+\]/;
const pattern = new RegExp(`^https?://(?:${host.source})(?::\\d{1,5})?(?:/[!-[\\]-~]*)?$`, "i");

/** Users choose host names and paths, so a link may have no other scheme, no credentials, no wildcard and no hidden characters. */
export function isWebUrl(url: string): boolean {
  return pattern.test(url);
}
