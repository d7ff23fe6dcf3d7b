// Docker's `--credential-spec`, for Windows: config://NAME, file://NAME.json or registry://KEY.
import { accept, type Parsed, refuse } from "@swarmkit/spec/parse";

/** The source of a container's credential spec. Exactly one is set. */
export type WantedCredentialSpec =
  { readonly config: string } | { readonly file: string } | { readonly registry: string };

/** Returns undefined for an empty value. */
export function parseCredentialSpec(text: string): Parsed<WantedCredentialSpec | undefined> {
  if (text === "") return accept(undefined);
  const [, kind, value = ""] = /^(config|file|registry):\/\/(.+)$/s.exec(text.trim()) ?? [];
  if (kind === "config") return accept({ config: value });
  if (kind === "file") return accept({ file: value });
  if (kind === "registry") return accept({ registry: value });
  const why = "it does not specify a credential source";
  return refuse(why, "use config://NAME, file://NAME.json or registry://KEY");
}
