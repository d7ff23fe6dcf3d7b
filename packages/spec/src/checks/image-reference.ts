// Docker's grammar of image references: [DOMAIN/]PATH[:TAG][@DIGEST] (distribution/reference).

/** Maximum length of a repository name, including the domain. */
const nameLengthMax = 255;

const domainPattern =
  /^(?:\[[a-fA-F0-9:]+\]|(?:[a-zA-Z0-9]|[a-zA-Z0-9][a-zA-Z0-9-]*[a-zA-Z0-9])(?:\.(?:[a-zA-Z0-9]|[a-zA-Z0-9][a-zA-Z0-9-]*[a-zA-Z0-9]))*)(?::[0-9]+)?$/;
const componentPattern = /^[a-z0-9]+(?:(?:\.|_{1,2}|-+)[a-z0-9]+)*$/;
const tagPattern = /^[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}$/;

/** Length in hex digits of each digest algorithm that Docker Engine supports. */
const digestLengths: Readonly<Record<string, number>> = { sha256: 64, sha384: 96, sha512: 128 };

/** Whether Docker Engine accepts the text as an image reference. */
export function isImageReference(text: string): boolean {
  const { name, tag, digest } = splitImageReference(text);
  if (tag !== undefined && !tagPattern.test(tag)) return false;
  if (digest !== undefined && !isDigest(digest)) return false;
  return isName(name) && !isBareId(text);
}

/** Explains why the text is not a valid image reference, if the cause can be identified. */
export function explainImageFault(text: string): string | undefined {
  if (/[\s\p{C}]/u.test(text)) return "it contains a space, a line break or an invisible character";
  const [, scheme = ""] = /^([a-z][a-z0-9+.-]*:\/\/)/i.exec(text) ?? [];
  if (scheme !== "") return `remove ${scheme}`;
  if (isBareId(text)) return "it is an image ID; use the image name";
  const { name } = splitImageReference(text);
  if (name.length > nameLengthMax) return `the name is longer than ${nameLengthMax} characters`;
  // Docker treats "Team" as a registry only because it has an uppercase letter. Treat it as part of the path.
  const path = name.replace(/^(?:localhost|[^/]*[.:][^/]*)\//, "");
  if (path === path.toLowerCase()) return undefined;
  const lower = text.replace(path, path.toLowerCase());
  return `image names must be lowercase${isImageReference(lower) ? `, as in ${lower}` : ""}`;
}

/** The parts of an image reference, not yet validated. */
export interface ImageReferenceParts {
  readonly name: string;
  readonly tag: string | undefined;
  readonly digest: string | undefined;
}

export function splitImageReference(text: string): ImageReferenceParts {
  const at = text.indexOf("@");
  const tagged = at < 0 ? text : text.slice(0, at);
  const digest = at < 0 ? undefined : text.slice(at + 1);
  // A colon before the last slash belongs to the domain's port.
  const colon = tagged.indexOf(":", tagged.lastIndexOf("/") + 1);
  if (colon < 0) return { name: tagged, tag: undefined, digest };
  return { name: tagged.slice(0, colon), tag: tagged.slice(colon + 1), digest };
}

function isName(name: string): boolean {
  if (name.length > nameLengthMax) return false;
  const slash = name.indexOf("/");
  const first = name.slice(0, Math.max(slash, 0));
  if (!isRegistryDomain(first)) return name.split("/").every(isComponent);
  if (!domainPattern.test(first)) return false;
  return name
    .slice(slash + 1)
    .split("/")
    .every(isComponent);
}

/** The first component is a registry domain only if it cannot be a path component on Docker Hub. */
export function isRegistryDomain(first: string): boolean {
  return /[.:]/.test(first) || first === "localhost" || first !== first.toLowerCase();
}

function isComponent(component: string): boolean {
  return componentPattern.test(component);
}

/** A bare image ID is rejected because it would be mistaken for a name. */
function isBareId(text: string): boolean {
  return /^[a-f0-9]{64}$/.test(text);
}

function isDigest(digest: string): boolean {
  const [algorithm = "", hex = "", ...rest] = digest.split(":");
  return rest.length === 0 && digestLengths[algorithm] === hex.length && /^[a-f0-9]+$/.test(hex);
}
