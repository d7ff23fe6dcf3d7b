// The `build` section.
import { type Pairs, pairs, variables } from "../shape/dictionary.ts";
import { textOrTexts, texts } from "../shape/list.ts";
import { record } from "../shape/record.ts";
import { bytes, text, truth } from "../shape/scalars.ts";
import { type Shape, withUnused } from "../shape/shape.ts";
import { pathOrAddress } from "./common.ts";
import { type FileReference, fileReferences } from "./file-references.ts";
import { extraHosts } from "./hosts.ts";
import { type Ulimit, ulimits } from "./ulimits.ts";

export interface ComposeBuild {
  readonly context?: string;
  readonly dockerfile?: string;
  readonly dockerfile_inline?: string;
  readonly entitlements?: readonly string[];
  readonly args?: Pairs<string | null>;
  readonly provenance?: string;
  readonly sbom?: string;
  readonly ssh?: Pairs;
  readonly labels?: Pairs;
  readonly cache_from?: readonly string[];
  readonly cache_to?: readonly string[];
  readonly no_cache?: boolean;
  readonly no_cache_filter?: readonly string[];
  readonly additional_contexts?: Pairs;
  readonly pull?: boolean;
  readonly extra_hosts?: readonly string[];
  readonly isolation?: string;
  readonly network?: string;
  readonly target?: string;
  readonly secrets?: readonly FileReference[];
  readonly shm_size?: string;
  readonly tags?: readonly string[];
  readonly ulimits?: ReadonlyMap<string, Ulimit>;
  readonly platforms?: readonly string[];
  readonly privileged?: boolean;
}

export const build: Shape<ComposeBuild> = record<ComposeBuild>(
  {
    context: pathOrAddress,
    dockerfile: text,
    dockerfile_inline: text,
    entitlements: texts,
    args: variables,
    provenance: text,
    sbom: text,
    ssh: pairs,
    labels: pairs,
    cache_from: textOrTexts,
    cache_to: textOrTexts,
    no_cache: truth,
    no_cache_filter: textOrTexts,
    additional_contexts: pairs,
    pull: truth,
    extra_hosts: extraHosts,
    isolation: text,
    network: text,
    target: text,
    secrets: withUnused(
      fileReferences("/run/secrets"),
      ["uid", "gid", "mode"],
      "the Dockerfile sets this where it mounts the secret",
    ),
    shm_size: bytes,
    tags: textOrTexts,
    ulimits,
    platforms: textOrTexts,
    privileged: truth,
  },
  {
    short: (tree, reading) => {
      const context = pathOrAddress.read(tree, reading);
      return context === undefined ? undefined : { context };
    },
  },
);
