// A restore replaces a whole volume, even if the service or its dump has only a part of it.

import type { Service } from "@swarmkit/proto/types";
import { nameRisk } from "@swarmkit/spec/admission";
import { savesDump, toContainerPath } from "@swarmkit/spec/backups";
import {
  type Binding,
  listMountings,
  type Mounting,
  protectsData,
  roleOf,
} from "@swarmkit/spec/data-model";
import { isWithin, placeholders } from "@swarmkit/spec/directories";
import { findVersionFor, inForce } from "@swarmkit/spec/in-force";
import { type Outcome, refuse, succeed } from "../../lib/outcome.ts";
import type { ReadView } from "../../store/types.ts";
import { escapePattern, listClusters, listDumped, listServerPatterns } from "../dump-mounts.ts";
import { type Review, reviewSetbacks } from "../project-directory.ts";
import { listSavedData, nameData } from "../saved-data.ts";
import type { Load, RestoreRequest } from "./restore-types.ts";

/** A volume or path that a dump stands for, provided that it has no files outside the patterns. */
export interface DumpedPart {
  readonly volume: string;
  /** The name by which the user knows it. */
  readonly label: string;
  readonly except: readonly string[];
}

/** File systems and version control leave these, which is why a server often has a subdirectory. */
const clutter = ["lost+found", ".snapshot", ".zfs", ...placeholders];
const namedFilesMax = 3;

/** Returns the directories of a volume or path that the service mounts, where `/` is all of it. */
function listParts({ spec }: Service, source: string): readonly string[] {
  return (spec.task.container?.mounts ?? [])
    .filter((it) => it.source === source)
    .map((it) => toContainerPath(`/${it.volumeOptions?.subpath ?? ""}`));
}

function listOtherWriters(view: ReadView, { id }: Service, name: string): readonly Mounting[] {
  return view
    .find("service", { by: "all" })
    .filter((it) => it.id !== id)
    .flatMap((it) => listMountings(view, inForce(view, it)))
    .filter((it) => it.name === name && it.isWritable && roleOf(it.service.spec, it) !== "scratch");
}

/** Explains why a protected dump cannot stand for the mount that it would replace. */
export function describePartialDump(view: ReadView, service: Service): string | undefined {
  if (!savesDump(service.spec) || !protectsData(view, service.spec)) return undefined;
  const part = listDumped(service, listSavedData(view, service, 1)).find(
    ({ source }) => !listParts(service, source).includes("/"),
  );
  return part && `a dump cannot be restored into a subpath of ${part.name}`;
}

/** Returns the protected data that has no archive, although the server has only a part of it. */
export function listDumpedParts(
  view: ReadView,
  service: Service,
  slot: number,
  archived: readonly Binding[],
): readonly DumpedPart[] {
  if (!protectsData(view, service.spec)) return [];
  const version = findVersionFor(view, service, { slot, nodeId: "" });
  return listSavedData(view, service, slot).flatMap((data) => {
    const { name, source } = data;
    const own = listServerPatterns(version, source);
    if (own.length === 0 || archived.some((it) => it.name === name)) return [];
    const inner = archived
      .filter((it) => it.kind === "path" && isWithin(it.name, name))
      .map((it) => escapePattern(it.name.slice(name.length + 1)));
    return { volume: name, label: nameData(data), except: [...own, ...inner, ...clutter] };
  });
}

/** `files` is the node's answer. An earlier release gives none, which is only worth a warning, as is a forced backup's gap. */
export function checkOtherFiles(
  { key, isForced }: { readonly key: string; readonly isForced: boolean },
  { except, hostname, label }: DumpedPart & { readonly hostname: string },
  files: readonly string[] | undefined,
): Outcome<string> {
  const where = `${label} on ${hostname}`;
  if (files === undefined)
    return succeed(
      `the dump lacks any files beside the database's directory in ${where}, which its older swarmd does not report`,
    );
  const clusters = listClusters(except, files).toSorted();
  const others = files.filter((file) => !clusters.some((it) => file === `${it}/PG_VERSION`));
  const hasOld = clusters.length > 1;
  if (others.length === 0 && !hasOld) return succeed("");
  const more = others.length > namedFilesMax ? " and more" : "";
  const names = others.toSorted().slice(0, namedFilesMax).join(", ") + more;
  const what = hasOld
    ? `${where} has several PostgreSQL clusters (${clusters.join(", ")}), of which the dump has only the running one, and a restore would remove the rest`
    : `the dump lacks the files beside the database's directory in ${where} (${names}), and a restore would remove them`;
  const move = hasOld ? "delete the unused ones or move them" : "move them";
  const remedy = `${move} to another volume, or save the whole mount with --backup-method pause instead of a dump; to save only the dump, run 'swarmctl backup run --force ${key}'`;
  return isForced ? succeed(what) : refuse("failed-precondition", `${what}; ${remedy}`);
}

/** Names the services that write to parts of the restored volumes which the service itself does not mount. */
export function reviewOtherParts(
  { view, service, restore }: RestoreRequest,
  loads: readonly Load[],
): Review {
  const fills = new Map(loads.flatMap((it) => it.fills).map((it) => [it.name, it.source]));
  // A recovery and the restore of a stack set back the other services too.
  const isAlone = !restore.isRecovery && restore.batchId === "";
  const risks = [...fills].flatMap(([name, source]) => {
    const own = listParts(service, source);
    if (!isAlone || own.includes("/")) return [];
    const isOwn = (part: string): boolean => own.some((it) => isWithin(part, it));
    return listOtherWriters(view, service, name)
      .filter((it) => protectsData(view, it.service.spec))
      .filter((it) => !listParts(it.service, it.source).every(isOwn))
      .map(({ service: { spec }, target }) => ({
        risk: nameRisk("replace", spec.annotations.name, toContainerPath(target)),
        reason: `the restore sets back all of volume ${name}, including the files of ${spec.annotations.name}`,
      }));
  });
  return reviewSetbacks(risks, (risk) => restore.acceptedRisks.includes(risk));
}
