// The policies that say which of a service's mounts are data, and how strictly the swarm treats it.

import { accept, type Parsed, refuse } from "../parse/parsed.ts";
import { definePolicy, type Policy } from "./policy.ts";
import { booleanType, listType } from "./types.ts";

export const protectDataPolicy: Policy<boolean> = definePolicy({
  name: "protect-data",
  title: "Protect Data",
  summary: "treat every writable mount as data, and refuse changes that put it at risk",
  type: booleanType,
  default: false,
  overridesSwarm: true,
  leaderFeature: "safe-defaults",
});

/** `shared` data is meant to have several writers. `scratch` space is not worth keeping. */
export type MountRole = "shared" | "scratch";

export interface MarkedMount {
  /** The path in the container. */
  readonly target: string;
  readonly role: MountRole;
}

export const mountRolesPolicy: Policy<readonly MarkedMount[]> = definePolicy<
  readonly MarkedMount[]
>({
  name: "mounts",
  flag: "mountRole",
  title: "Mount Roles",
  summary: "mark the mount at a container path: /uploads=shared or /cache=scratch",
  type: listType("path=shared|scratch", parseMarkedMount, (it) => `${it.target}=${it.role}`),
  default: [],
});

export const dataPolicies: readonly Policy[] = [mountRolesPolicy, protectDataPolicy];

/** A list trims its items, so a path in one cannot end with a space. */
export function parseTarget(text: string): Parsed<string> {
  const path = normalizeTarget(text);
  return text.startsWith("/") && path === path.trimEnd()
    ? accept(path)
    : refuse(`${text} is not an absolute path`, "use a container path, as in /media");
}

function parseMarkedMount(text: string): Parsed<MarkedMount> {
  const [, path, word = ""] = /^(\/.*?)\s*=\s*(\w*)$/.exec(text) ?? [];
  if (path === undefined)
    return refuse(`${text} is not PATH=ROLE`, "use a container path, as in /cache=scratch");
  const role = word.toLowerCase();
  if (role !== "shared" && role !== "scratch")
    return refuse(`${JSON.stringify(word)} is not a role`, "use shared or scratch");
  const target = parseTarget(path);
  return target.ok ? accept({ target: target.value, role }) : target;
}

/** The engine ignores empty and `.` segments in a mount's target. */
export function normalizeTarget(path: string): string {
  const segments = path.split("/").filter((it) => it !== "" && it !== ".");
  return `/${segments.join("/")}`;
}
