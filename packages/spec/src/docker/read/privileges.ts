import type { DeepPartial, Privileges, PrivilegesCredentialSpec } from "@swarmkit/proto/types";
import { message, named } from "./message.ts";
import { convert, group, type Place, refuse, type Shape, since } from "./shape.ts";
import { bytes, flag, text, wordOf } from "./values.ts";

const credentialSpecFields = group("swarm.CredentialSpec", {
  Config: since(40, text),
  File: text,
  Registry: text,
});

const credentialSpec: Shape<DeepPartial<PrivilegesCredentialSpec>> = convert(
  credentialSpecFields,
  ({ Config, File, Registry }, place) => {
    checkSources({ config: Config, file: File, registry: Registry }, place);
    if (Config !== undefined) return { config: Config };
    return File === undefined ? { registry: Registry } : { file: File };
  },
);

/** A credential spec must have exactly one source. */
function checkSources(sources: Readonly<Record<string, string | undefined>>, place: Place): void {
  const given = Object.keys(sources).filter((name) => sources[name] !== undefined);
  const names = given.map((name) => `"${name}"`);
  const last = names.at(-1);
  if (names.length === 1) return;
  const reason =
    last === undefined
      ? 'must either provide "file", "registry", or "config" for credential spec'
      : `cannot specify both ${names.slice(0, -1).join(", ")}${names.length > 2 ? "," : ""} and ${last} credential specs`;
  refuse(place, `invalid CredentialSpec: ${reason}`);
}

export const privileges: Shape<DeepPartial<Privileges>> = message("swarm.Privileges", {
  credentialSpec,
  selinuxContext: named(
    "SELinuxContext",
    message("swarm.SELinuxContext", {
      disable: flag,
      user: text,
      role: text,
      type: text,
      level: text,
    }),
  ),
  seccomp: since(
    44,
    message("swarm.SeccompOpts", {
      mode: wordOf(
        { default: "DEFAULT", unconfined: "UNCONFINED", custom: "CUSTOM" },
        { goType: "swarm.SeccompMode" },
      ),
      profile: bytes,
    }),
  ),
  apparmor: named(
    "AppArmor",
    since(
      44,
      message("swarm.AppArmorOpts", {
        mode: wordOf(
          { default: "DEFAULT", disabled: "DISABLED" },
          { goType: "swarm.AppArmorMode" },
        ),
      }),
    ),
  ),
  noNewPrivileges: since(44, flag),
});
