// The top level of a Compose file.
import { dictionary } from "../shape/dictionary.ts";
import { list, textOrTexts } from "../shape/list.ts";
import { lastOfAnything, type Raw } from "../shape/raw.ts";
import { record } from "../shape/record.ts";
import { text, truth } from "../shape/scalars.ts";
import { type Shape, takeLater, unused } from "../shape/shape.ts";
import { type ComposeNetwork, network } from "./networks.ts";
import { type ComposeService, service } from "./service.ts";
import { type ComposeData, type ComposeVolume, config, secret, volume } from "./storage.ts";

export interface ComposeFile {
  readonly name?: string;
  readonly version?: string;
  readonly include?: readonly ComposeInclude[];
  readonly services?: ReadonlyMap<string, ComposeService>;
  readonly networks?: ReadonlyMap<string, ComposeNetwork>;
  readonly volumes?: ReadonlyMap<string, ComposeVolume>;
  readonly secrets?: ReadonlyMap<string, ComposeData>;
  readonly configs?: ReadonlyMap<string, ComposeData>;
  readonly models?: ReadonlyMap<string, Raw>;
  readonly "x-upload-binds"?: boolean;
}

/** Files that are loaded as a separate project and then merged into this one. Paths are not yet resolved. */
export interface ComposeProject extends ComposeFile {
  readonly name: string;
  readonly services: ReadonlyMap<string, ComposeService>;
  readonly networks: ReadonlyMap<string, ComposeNetwork>;
  readonly volumes: ReadonlyMap<string, ComposeVolume>;
  readonly secrets: ReadonlyMap<string, ComposeData>;
  readonly configs: ReadonlyMap<string, ComposeData>;
}

export interface ComposeInclude {
  readonly path: readonly string[];
  readonly project_directory?: string;
  readonly env_file?: readonly string[];
}

const include: Shape<ComposeInclude> = record<ComposeInclude>(
  { path: textOrTexts, project_directory: text, env_file: textOrTexts },
  {
    required: ["path"],
    short: (tree) => (tree.kind === "text" ? { path: [tree.text] } : undefined),
  },
);

const names = /^[a-zA-Z0-9._-]+$/;

export const file: Shape<ComposeFile> = record<ComposeFile>(
  {
    name: text,
    version: unused(text, "the key is obsolete"),
    include: { ...list(include), merge: takeLater },
    services: dictionary(service, { names }),
    networks: dictionary(network, { names, nothing: {} }),
    volumes: dictionary(volume, { names, nothing: {} }),
    secrets: dictionary(secret, { names }),
    configs: dictionary(config, { names }),
    models: unused(dictionary(lastOfAnything, { names }), "a swarm does not run models"),
    "x-upload-binds": truth,
  },
  {
    hints: {
      apiVersion: "this is a Kubernetes manifest: specify a Compose file",
      kind: "this is a Kubernetes manifest: specify a Compose file",
      Services: "this is a bundle file: rename it with a .dab extension",
      service: 'did you mean "services"?',
    },
  },
);
