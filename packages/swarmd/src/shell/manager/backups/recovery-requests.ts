// Serves the requests that continue a recovery. Each first asks the nodes which of the data has survived.
import type {
  CheckRecoveryRequest,
  CheckRecoveryResponse,
  Node,
  ResumeRecoveryRequest,
} from "@swarmkit/proto/types";
import { adviseConsent, readIntent } from "@swarmkit/spec/admission";
import { toCopyKey } from "@swarmkit/spec/backups";
import { type DirectoryRecord, placeholders } from "@swarmkit/spec/directories";
import { listHistory } from "../../../core/backups/lineage.ts";
import { resumeRecovery } from "../../../core/backups/restores/recovery.ts";
import {
  holdContested,
  listUnheldPaths,
  type UnheldPath,
} from "../../../core/backups/restores/rival-directories.ts";
import {
  describeKeeping,
  describeReplacement,
  findReplacedDirectory,
  listPendingData,
  listUnknownFiles,
  type PendingData,
} from "../../../core/backups/restores/survivor-risks.ts";
import type { ControlContext } from "../../../core/control/context.ts";
import { refuseWith } from "../../../core/lib/outcome.ts";
import type { SurveyAnswers } from "../../../core/local-data/path-surveyor.ts";
import { authorOf } from "../../../core/model/author.ts";
import type { WriteTransaction } from "../../../core/store/types.ts";
import { unwrap } from "../../base/refusal-error.ts";
import { Semaphore } from "../../base/semaphore.ts";
import type { Apis } from "../api/apis.ts";
import type { Call } from "../api/call.ts";
import { inspectOnNodes } from "../local-data/survey-paths.ts";
import type { CatalogContext } from "./catalog-requests.ts";

const surveysAtOnceMax = 8;
const answerMsMax = 10_000;

export async function serveRecoveryCheck(
  { repository, view }: Apis,
  { keepData }: CheckRecoveryRequest,
  { signal }: Call,
): Promise<CheckRecoveryResponse> {
  const pending = listPendingData(view());
  if (pending.length === 0) return { findings: [], keptCopies: [] };
  return await repository.withCatalog(signal, "", (it) => survey(it, pending, () => keepData));
}

/** Refuses any client that would replace protected data without having accepted that. */
export async function serveResumption(
  { control, repository, view }: Apis,
  request: ResumeRecoveryRequest,
  { caller, signal }: Call,
): Promise<object> {
  const intent = readIntent(request);
  const isOpen = ({ risk = "" }): boolean => !intent?.acceptedRisks.includes(risk);
  const open = listPendingData(view()).filter(
    (it) => it.isProtected && (isOpen(it) || request.keptCopies.length > 0),
  );
  const isKept = (copy: string): boolean => request.keptCopies.includes(copy);
  const { findings } =
    open.length > 0
      ? await repository.withCatalog(signal, "", (it) => survey(it, open, isKept))
      : { findings: [] };
  const first = findings.find(isOpen);
  if (first !== undefined)
    unwrap(refuseWith("failed-precondition", { ...first, remedy: adviseConsent(first, intent) }));
  const author = authorOf(caller.principal);
  const unheld = listUnheldPaths(view());
  const answers =
    unheld.length > 0
      ? await repository.withCatalog(signal, "", (it) => inspectAll(it, unheld))
      : [];
  const resume = (given: ResumeRecoveryRequest, tx: WriteTransaction, context: ControlContext) => {
    const isFirst = listUnheldPaths(tx).length > 0;
    const outcome = resumeRecovery(given, tx, context);
    for (const [path, found] of isFirst ? answers : []) holdContested(tx, path, found, context.ids);
    return outcome;
  };
  return unwrap(await control.write(resume, request, caller, undefined, author));
}

function inspectAll(
  context: CatalogContext,
  paths: readonly UnheldPath[],
): Promise<(readonly [UnheldPath, SurveyAnswers])[]> {
  const turns = new Semaphore(surveysAtOnceMax);
  const inspect = async (path: UnheldPath) =>
    [path, await inspectOnNodes(context, { ...path, answerMsMax }, context.signal)] as const;
  return Promise.all(paths.map((path) => turns.run(() => inspect(path))));
}

/** A service without a backup has nothing to replace its files with. */
async function survey(
  context: CatalogContext,
  pending: readonly PendingData[],
  isKept: (copy: string) => boolean,
): Promise<CheckRecoveryResponse> {
  const { catalog, signal, store, wallNow } = context;
  const backups = listHistory(store.view(), catalog);
  const turns = new Semaphore(surveysAtOnceMax);
  const surveys = pending.map(async (data) => {
    const { name, nodes, service } = data;
    const backup = backups.findLast((it) => it.service === service);
    const ignore = backup && placeholders;
    const answers = await turns.run(() =>
      inspectOnNodes(context, { name, ignore, nodes, answerMsMax }, signal),
    );
    // A node that has only just joined may not have reported yet that its copy is outdated.
    const filled = nodes.filter(({ id }) => {
      const { hasFiles, isBare, supersededAt } = answers.get(id) ?? {};
      return hasFiles && !isBare && supersededAt === undefined;
    });
    const findReplaced = (node: Node): DirectoryRecord | undefined =>
      findReplacedDirectory(store.view(), data, node, answers.get(node.id)?.identity);
    const replaced = filled.flatMap((node) => findReplaced(node) ?? []);
    const found = filled.filter((node) => findReplaced(node) === undefined);
    const having = found.filter(({ id }) => !isKept(toCopyKey(name, id)));
    const kept = found.filter((node) => !having.includes(node));
    const identities = new Map(found.map((it) => [it, answers.get(it.id)?.identity ?? ""]));
    const unknown = listUnknownFiles(store.view(), data, identities);
    const own = kept.filter((node) => !unknown.some((it) => it.node === node));
    const silent = nodes.filter(({ id }) => !answers.has(id));
    const survivors = { having, replaced, silent, unknown };
    return {
      keptCopies: kept.map(({ id }) => toCopyKey(name, id)),
      findings: [
        ...(backup ? describeReplacement(data, survivors, backup, wallNow()) : []),
        ...unknown
          .filter(({ node }) => kept.includes(node))
          .map((it) => describeKeeping(data, it, own, backup !== undefined)),
      ],
    };
  });
  const all = await Promise.all(surveys);
  return {
    findings: all.flatMap((it) => it.findings),
    keptCopies: all.flatMap((it) => it.keptCopies),
  };
}
