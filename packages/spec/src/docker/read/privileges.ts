import type { DeepPartial, Privileges, PrivilegesCredentialSpec } from "@swarmkit/proto/types";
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

const privilegesFields = group("swarm.Privileges", {
  CredentialSpec: credentialSpec,
  SELinuxContext: group("swarm.SELinuxContext", {
    Disable: flag,
    User: text,
    Role: text,
    Type: text,
    Level: text,
  }),
  Seccomp: since(
    44,
    group("swarm.SeccompOpts", {
      Mode: wordOf(
        { default: "DEFAULT", unconfined: "UNCONFINED", custom: "CUSTOM" },
        { goType: "swarm.SeccompMode" },
      ),
      Profile: bytes,
    }),
  ),
  AppArmor: since(
    44,
    group("swarm.AppArmorOpts", {
      Mode: wordOf({ default: "DEFAULT", disabled: "DISABLED" }, { goType: "swarm.AppArmorMode" }),
    }),
  ),
  NoNewPrivileges: since(44, flag),
});

export const privileges: Shape<DeepPartial<Privileges>> = convert(privilegesFields, (given) => {
  const { SELinuxContext: context, Seccomp: seccomp, AppArmor: apparmor } = given;
  return {
    credentialSpec: given.CredentialSpec,
    selinuxContext: context && {
      disable: context.Disable,
      user: context.User,
      role: context.Role,
      type: context.Type,
      level: context.Level,
    },
    seccomp: seccomp && { mode: seccomp.Mode, profile: seccomp.Profile },
    apparmor: apparmor && { mode: apparmor.Mode },
    noNewPrivileges: given.NoNewPrivileges,
  };
});
