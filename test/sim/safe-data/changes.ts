// One notation for a change of a service, and its form at each entry point. A change is a list of these words:
//
// - `/a=SOURCE` or `/a=SOURCE:ro` mounts one of `sources` at a container path, and `/a=none` removes the mount.
// - `replicas=2`, `image=store`, `host=h1` (a constraint) or `host=any`, and `order=start-first`.
// - `roles=/a=shared` or `roles=none` marks the mounts.
// - `method=live`, `pause` or `dump` is the backup method of a new service, and `mode=global` its mode.
// - `hook=ok`, `hook=fail` or `hook=none` sets a pre-deploy hook, and `canary=1` holds each update after one task.
// - `version=2` changes a variable, which replaces the tasks.
import { posix } from "node:path";
import type { ServiceSpec } from "../../../packages/proto/gen/types.ts";
import { getCodec } from "../../../packages/proto/src/index.ts";
import { methodLabels } from "../volumes/stack-steps.ts";
import { projectDirs, sharePath } from "../volumes/task-mounts.ts";

export const stack = "shop";
export const checkoutHost = "h1";
export const rolesLabel = "swarmkit.ts.mounts";
/** The image `store` declares a VOLUME at this path. */
export const imageVolume = "/b";

const volumes: Readonly<Record<string, string>> = {
  own: `${stack}_own`,
  spare: `${stack}_spare`,
  part: `${stack}_part-{{.Task.Slot}}`,
};
export const localPaths = ["./data", "./media", "/srv/files", "/srv/files/sub", "/srv/photos"];
export const sources = [...Object.keys(volumes), "anonymous", ...localPaths, `${sharePath}/files`];

export type Change = Readonly<Record<string, string>>;

export function readChange(words: readonly string[]): Change {
  return Object.fromEntries(words.map((word) => word.split(/=(.*)/)));
}

/** Returns the name of a volume, an absolute path, or "" for an anonymous volume. */
export function resolveSource(source: string): string {
  if (source === "anonymous") return "";
  return volumes[source] ?? posix.resolve(projectDirs.local, source);
}

/** Whether the user has given the volume or the directory its name. */
export function isNamedByUser(source: string): boolean {
  return new RegExp(`^(/|${stack}_(own|spare|part-\\d+)$)`).test(source);
}

function listMounts(change: Change) {
  return Object.entries(change)
    .filter(([key, value]) => key.startsWith("/") && value !== "none")
    .map(([target, value]) => {
      const [word = "", mode] = value.split(":");
      const source = resolveSource(word);
      return { word, source, target, readonly: mode === "ro", isBind: source.startsWith("/") };
    });
}

/** Returns the labels that control a release, with "" for those that the change removes. */
function toReleaseLabels({ canary, hook }: Change): Readonly<Record<string, string>> {
  return {
    ...(canary && { "swarmkit.ts.update-canary": canary === "0" ? "" : canary }),
    ...(hook && { "swarmkit.ts.pre-deploy": hook === "none" ? "" : hook }),
  };
}

/** A global service cannot be backed up. */
function toBackupLabels({ method = "live", mode }: Change): Readonly<Record<string, string>> {
  return mode === "global" ? {} : (methodLabels[method] ?? {});
}

function withoutEmpty(labels: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(labels).filter(([, value]) => value !== ""));
}

function toConstraints({ host = "any" }: Change): string[] {
  return host === "any" ? [] : [`node.hostname==${host}`];
}

/** Each service is the sum of its changes. */
export function toComposeFile(project: Readonly<Record<string, Change>>): string {
  const services = Object.entries(project).map(([name, all]) => {
    const { image = "box", order, replicas = "1", roles = "none", version = "1" } = all;
    const deploy = {
      labels: {
        ...(listMounts(all).some((it) => !it.readonly) && toBackupLabels(all)),
        ...(roles !== "none" && { [rolesLabel]: roles }),
        ...withoutEmpty(toReleaseLabels(all)),
      },
      placement: { constraints: toConstraints(all) },
      ...(all["mode"] ? { mode: all["mode"] } : { replicas: Number(replicas) }),
      restart_policy: { delay: "1s" },
      ...(order && { update_config: { order } }),
    };
    const mounts = listMounts(all).map(({ readonly, source, target, word }) =>
      source === "" ? target : `${word}:${target}${readonly ? ":ro" : ""}`,
    );
    return [name, { image, environment: { VERSION: version }, volumes: mounts, deploy }];
  });
  const declared = Object.entries(volumes).map(([key, name]) => [
    key,
    key === "part" ? { name } : {},
  ]);
  return JSON.stringify({
    services: Object.fromEntries(services),
    volumes: Object.fromEntries(declared),
  });
}

/** Creates the service if it has no spec yet. */
export function toCommand(name: string, change: Change, spec: ServiceSpec | undefined): string {
  const { host, image, order, replicas, roles, version } = change;
  if (spec && replicas && Object.keys(change).length === 1)
    return `service scale -d ${name}=${replicas}`;
  const add = spec ? "-add" : "";
  const mounted = spec?.task.container?.mounts.map(({ target }) => target) ?? [];
  const flags = [
    ...mounted.filter((it) => change[it] === "none").map((it) => `--mount-rm ${it}`),
    ...listMounts(change).map(
      ({ isBind, readonly, source, target }) =>
        `--mount${add} type=${isBind ? "bind" : "volume"},${source && `source=${source},`}target=${target}${readonly ? ",readonly" : ""}`,
    ),
    ...(host ? (spec?.task.placement?.constraints ?? []) : []).map((it) => `--constraint-rm ${it}`),
    ...toConstraints(change).map((it) => `--constraint${add} ${it}`),
    replicas && `--replicas ${replicas}`,
    change["mode"] && !spec && `--mode ${change["mode"]}`,
    order && `--update-order ${order}`,
    roles && (roles === "none" ? spec && `--label-rm ${rolesLabel}` : `--mount-role ${roles}`),
    version && spec && "--force",
    ...Object.entries(toReleaseLabels(change)).map(([key, value]) =>
      value === "" ? spec && `--label-rm ${key}` : `--label${add} ${key}=${value}`,
    ),
  ].filter(Boolean);
  if (spec)
    return `service update -d ${name} ${flags.join(" ")} ${image ? `--image ${image}` : ""}`;
  const labels = Object.entries(toBackupLabels(change));
  flags.push(...labels.map(([key, value]) => `-l ${key}=${value}`));
  return `service create -d --name ${name} --restart-delay 1s ${flags.join(" ")} ${image ?? "box"}`;
}

/** What a client does that reads a spec, edits it and sends it back. */
export function editSpec(spec: ServiceSpec, change: Change): ServiceSpec {
  const { host, image, order, replicas, roles, version } = change;
  const { annotations, task, update } = spec;
  const { [rolesLabel]: earlier = "none", ...labels } = annotations.labels;
  const marks = roles ?? earlier;
  const mounts = [
    ...(task.container?.mounts ?? []).filter(({ target }) => !(target in change)),
    ...listMounts(change).map(({ isBind, readonly, source, target }) => ({
      type: isBind ? ("BIND" as const) : ("VOLUME" as const),
      source,
      target,
      readonly,
    })),
  ];
  return getCodec("ServiceSpec").create({
    ...spec,
    annotations: {
      ...annotations,
      labels: {
        ...withoutEmpty({ ...labels, ...toReleaseLabels(change) }),
        ...(marks !== "none" && { [rolesLabel]: marks }),
      },
    },
    task: {
      ...task,
      container: {
        ...task.container,
        mounts,
        ...(image && { image }),
        ...(version && { env: [`VERSION=${version}`] }),
      },
      ...(host && { placement: { ...task.placement, constraints: toConstraints(change) } }),
    },
    ...(replicas && spec.replicated && { replicated: { replicas: Number(replicas) } }),
    ...(order && {
      update: { ...update, order: order === "start-first" ? "START_FIRST" : "STOP_FIRST" },
    }),
  });
}
