import type {
  ConfigReference,
  ContainerSpec,
  FileTarget,
  HealthConfig,
  Mount,
  Privileges,
  SecretReference,
} from "@swarmkit/proto/types";
import { isIpAddress } from "../ip-address.ts";
import { toWrittenMounts } from "../local-data/kept-mounts.ts";
import type { TemplateFields, TemplateValue } from "../template/template-values.ts";
import { parseTmpfsOptions } from "../tmpfs-options.ts";
import { toDriver } from "./common.ts";
import {
  bytes,
  counted,
  duration,
  fileMode,
  group,
  ifSet,
  integer,
  optionalDuration,
  word,
} from "./values.ts";

export function toContainerSpec(spec: ContainerSpec): TemplateFields {
  return group({
    Image: spec.image,
    Labels: { entries: spec.labels },
    Command: spec.command,
    Args: spec.args,
    Hostname: spec.hostname,
    Env: spec.env,
    Dir: spec.dir,
    User: spec.user,
    Groups: spec.groups,
    Privileges: ifSet(spec.privileges, toPrivileges),
    Init: ifSet(spec.init, ({ value }) => counted(value)),
    StopSignal: spec.stopSignal,
    TTY: spec.tty,
    OpenStdin: spec.openStdin,
    ReadOnly: spec.readOnly,
    Mounts: toWrittenMounts(spec.mounts).map(toMount),
    StopGracePeriod: optionalDuration(spec.stopGracePeriod),
    Healthcheck: ifSet(spec.healthcheck, toHealthcheck),
    Hosts: spec.hosts,
    DNSConfig: ifSet(spec.dnsConfig, ({ nameservers, search, options }) =>
      group({ Nameservers: nameservers.filter(isIpAddress), Search: search, Options: options }),
    ),
    Secrets: spec.secrets.flatMap(toSecretReference),
    Configs: spec.configs.flatMap(toConfigReference),
    Isolation: word(spec.isolation).replace("isolation-", ""),
    Sysctls: { entries: spec.sysctls },
    CapabilityAdd: spec.capabilityAdd,
    CapabilityDrop: spec.capabilityDrop,
    Ulimits: spec.ulimits.map((ulimit) =>
      group(
        { Name: ulimit.name, Hard: integer(ulimit, "hard"), Soft: integer(ulimit, "soft") },
        { always: "all" },
      ),
    ),
    OomScoreAdj: integer(spec, "oomScoreAdj"),
  });
}

const noDuration = { seconds: 0, nanos: 0 };

function toHealthcheck(check: HealthConfig): TemplateFields {
  return group({
    Test: check.test,
    Interval: duration(check.interval ?? noDuration),
    Timeout: duration(check.timeout ?? noDuration),
    StartPeriod: duration(check.startPeriod ?? noDuration),
    StartInterval: duration(check.startInterval ?? noDuration),
    Retries: check.retries,
  });
}

function toPrivileges(privileges: Privileges): TemplateFields {
  const { credentialSpec, selinuxContext, seccomp, apparmor, noNewPrivileges } = privileges;
  const all = { always: "all" } as const;
  return group(
    {
      CredentialSpec: ifSet(credentialSpec, ({ config = "", file = "", registry = "" }) =>
        group({ Config: config, File: file, Registry: registry }, all),
      ),
      SELinuxContext: ifSet(selinuxContext, ({ disable, user, role, type, level }) =>
        group({ Disable: disable, User: user, Role: role, Type: type, Level: level }, all),
      ),
      Seccomp: ifSet(seccomp, ({ mode, profile }) =>
        group({ Mode: word(mode), Profile: bytes(profile) }),
      ),
      AppArmor: ifSet(apparmor, ({ mode }) => group({ Mode: word(mode) })),
      NoNewPrivileges: noNewPrivileges,
    },
    { always: ["CredentialSpec", "SELinuxContext", "NoNewPrivileges"] },
  );
}

function toFile({ name, uid, gid, mode }: FileTarget): TemplateFields {
  return group({ Name: name, UID: uid, GID: gid, Mode: fileMode(mode) }, { always: "all" });
}

/** Docker's API supports only file targets for secrets. */
function toSecretReference(reference: SecretReference): readonly TemplateValue[] {
  const { file, secretId, secretName } = reference;
  if (file === undefined) return [];
  const fields = { File: toFile(file), SecretID: secretId, SecretName: secretName };
  return [group(fields, { always: "all" })];
}

function toConfigReference(reference: ConfigReference): readonly TemplateValue[] {
  const { file, runtime, configId, configName } = reference;
  if (file === undefined && runtime === undefined) return [];
  const fields = {
    File: ifSet(file, toFile),
    Runtime: ifSet(runtime, () => group({})),
    ConfigID: configId,
    ConfigName: configName,
  };
  return [group(fields, { always: ["ConfigID", "ConfigName"] })];
}

/** Consistency is omitted, because Docker converts it in neither direction. */
function toMount(mount: Mount): TemplateFields {
  return group({
    Type: word(mount.type),
    Source: mount.source,
    Target: mount.target,
    ReadOnly: mount.readonly,
    BindOptions: ifSet(mount.bindOptions, (options) =>
      group({
        Propagation: word(options.propagation),
        NonRecursive: options.nonrecursive,
        CreateMountpoint: options.createmountpoint,
        ReadOnlyNonRecursive: options.readonlynonrecursive,
        ReadOnlyForceRecursive: options.readonlyforcerecursive,
      }),
    ),
    VolumeOptions: ifSet(mount.volumeOptions, (options) =>
      group({
        NoCopy: options.nocopy,
        Labels: { entries: options.labels },
        Subpath: options.subpath,
        DriverConfig: toDriver(options.driverConfig),
      }),
    ),
    TmpfsOptions: ifSet(mount.tmpfsOptions, (options) =>
      group({
        SizeBytes: integer(options, "sizeBytes"),
        Mode: fileMode(options.mode),
        Options: parseTmpfsOptions(options.options).map(splitOption),
      }),
    ),
  });
}

/** Splits an option into its name and optional value. */
function splitOption(option: string): readonly string[] {
  const at = option.indexOf("=");
  return at === -1 ? [option] : [option.slice(0, at), option.slice(at + 1)];
}
