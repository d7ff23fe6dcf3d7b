// Runs the core's handlers on the replicated store. A "not-leader" refusal means that nothing was done and another
// manager must be tried.

import { getCodec } from "@swarmkit/proto";
import type {
  CheckChangesRequest,
  CheckChangesResponse,
  PlannedChange,
  RefusedChange,
  Service,
} from "@swarmkit/proto/types";
import {
  type AdmissionFacts,
  type AdmittedChange,
  type HeldPort,
  listMovedRoutes,
  listNewPaths,
  listNewPorts,
  listUnusedData,
  type MovedRoute,
  type NewPath,
  type NewPort,
  type PathAnswer,
  readIntent,
  restoresPushedImage,
  reviewInSteps,
  type UnusedData,
} from "@swarmkit/spec/admission";
import { transactionChangesMax } from "@swarmkit/spec/deployments";
import { deny } from "../../../core/access/scope.ts";
import {
  checkChangeAccess,
  isRestricted,
  prepareChange,
} from "../../../core/access/write-rules.ts";
import type { Caller } from "../../../core/ca/authorize.ts";
import { factsOf, toRefusals } from "../../../core/control/admission.ts";
import { checkChange } from "../../../core/control/check-change.ts";
import type {
  ControlContext,
  Need,
  Prepared,
  RequestContext,
} from "../../../core/control/context.ts";
import { type Outcome, type Refusal, refuse, succeed } from "../../../core/lib/outcome.ts";
import { localPrincipal, type Principal } from "../../../core/model/principal.ts";
import type { ReadView, WriteTransaction } from "../../../core/store/types.ts";
import { runInSlices, takeTurn } from "../../base/take-turn.ts";
import type { SecretProvider } from "../../plugins/secret-provider.ts";
import type { RootChanges } from "../ca/root-changes.ts";
import {
  type KeepingNode,
  listKeepingNodes,
  listUnprotected,
} from "../local-data/await-protection.ts";
import type { StoreClient } from "../store/store-client.ts";
import type { BlobApi } from "./blob-api.ts";
import { gzip } from "./gzip.ts";
import type { ImageApi } from "./image-api.ts";

export interface ControlApiOptions {
  readonly store: StoreClient;
  readonly roots: Pick<RootChanges, "prepare">;
  readonly secrets: Pick<SecretProvider, "check">;
  readonly images: Pick<ImageApi, "findSignatures">;
  readonly blobs: Pick<BlobApi, "findMissingImages">;
  /** Returns the IDs of the nodes that have not reported. */
  requestReports(unused: readonly UnusedData[]): Promise<readonly string[]>;
  awaitProtection(nodes: readonly KeepingNode[]): Promise<Refusal | undefined>;
  inspectPaths(paths: readonly NewPath[]): Promise<readonly PathAnswer[]>;
  probeRoutes(routes: readonly MovedRoute[]): Promise<readonly MovedRoute[]>;
  inspectPorts(ports: readonly NewPort[]): Promise<readonly HeldPort[]>;
  /** Returns the current context. Called for each request. */
  context(): ControlContext;
}

interface Trial {
  /** The changes as their handlers have received them. */
  readonly changes: readonly PlannedChange[];
  readonly refusals: readonly RefusedChange[];
}

const plannedChangesMax = 20_000;
/** Checking a change may scan every service, and thousands of checks must not delay Raft heartbeats. */
const changesPerTurn = 10;

export function checkChangeCount({ length }: readonly PlannedChange[]): Refusal | undefined {
  if (length <= plannedChangesMax) return undefined;
  const limit = `at most ${plannedChangesMax} can be checked at once`;
  return refuse("invalid-argument", `the request has ${length} changes, but ${limit}`);
}

function measure(service: Service): number {
  return getCodec("Service").encode(service).length;
}

function findNeed({
  createSecret,
  createService,
  restoreService,
  stageService,
  updateService,
}: Partial<PlannedChange>): Need | undefined {
  const driver = createSecret?.spec?.driver;
  if (driver !== undefined) return { kind: "driver", driver };
  const changed =
    updateService?.rollback === "PREVIOUS"
      ? undefined
      : (updateService ?? restoreService ?? stageService);
  const spec = (createService ?? changed)?.spec;
  return spec && { kind: "signatures", spec, serviceId: changed?.serviceId ?? "" };
}

export class ControlApi {
  readonly #options: ControlApiOptions;

  constructor(options: ControlApiOptions) {
    this.#options = options;
  }

  /** Runs a handler on the committed state, after a quorum has confirmed the leadership. */
  async read<Request, Response>(
    run: (request: Request, view: ReadView, context: RequestContext) => Outcome<Response>,
    request: Request,
    { nodeId, principal }: Caller,
  ): Promise<Outcome<Response>> {
    const { context, store } = this.#options;
    const fresh = await store.readFresh();
    return fresh.ok ? run(request, fresh.value, { ...context(), nodeId, principal }) : fresh;
  }

  /** Runs a handler in a transaction, after the preparation that it needs. */
  async write<Request, Response>(
    run: (request: Request, tx: WriteTransaction, context: RequestContext) => Outcome<Response>,
    request: Request,
    { nodeId, principal }: Caller,
    need?: Need,
    author = "",
  ): Promise<Outcome<Response>> {
    const { awaitProtection, context, store } = this.#options;
    const prepared = need === undefined ? {} : await this.#prepare(need, principal);
    let unprotected: readonly string[] = [];
    const result = await store.write((transaction) => {
      unprotected = listUnprotected(transaction, need);
      return run(request, transaction, { ...context(), ...prepared, nodeId, principal });
    }, author);
    if (!result.ok || unprotected.length === 0) return result;
    const nodes = listKeepingNodes(store.view(), unprotected);
    return nodes.length === 0 ? result : ((await awaitProtection(nodes)) ?? result);
  }

  /** Reports which of the changes would be rejected, without applying any. */
  async checkChanges(
    request: CheckChangesRequest,
    principal?: Principal,
  ): Promise<Outcome<CheckChangesResponse>> {
    const tried = await this.tryChanges(request.changes, principal);
    if (!tried.ok) return tried;
    const { changes, refusals } = tried.value;
    const facts = await this.factsFor(changes, factsOf(request, principal));
    // The nodes may have reported meanwhile.
    const findings = await runInSlices(reviewInSteps(this.#options.store.view(), changes, facts));
    const all = refusals.length > 0 ? refusals : toRefusals(request, findings);
    return succeed({ refusals: all, findings, isReviewed: true });
  }

  /**
   * Authorizes and applies each change on a scratch copy of the store. A denial lists the problems of all changes. A dry
   * run may name pushed images that the user cannot run yet.
   */
  async tryChanges(
    planned: readonly PlannedChange[],
    user?: Principal,
    { isDryRun = true }: { readonly isDryRun?: boolean } = {},
  ): Promise<Outcome<Trial>> {
    const scratch = checkChangeCount(planned) ?? (await this.#options.store.scratch());
    if (!scratch.ok) return scratch;
    const scope = isRestricted(user) ? { user, gzip, isDryRun } : undefined;
    const principal = user ?? localPrincipal;
    const changes: PlannedChange[] = [];
    const refusals: RefusedChange[] = [];
    const problems: string[] = [];
    for (const [index, given] of planned.entries()) {
      if ((index + 1) % changesPerTurn === 0) await takeTurn();
      const denied = scope
        ? scratch.value((view) => checkChangeAccess(given, { ...scope, view }))
        : [];
      for (const problem of denied) problems.push(problem);
      // Preparing a change can contact a registry or a secret driver.
      if (denied.length > 0) continue;
      const change = scope
        ? scratch.value((view) => prepareChange(given, { ...scope, view }))
        : given;
      const context = { ...(await this.contextFor(change)), measure, principal };
      const refusal = scratch.value((tx) => checkChange(change, tx, context));
      changes.push(change);
      if (refusal !== undefined) refusals.push({ ...refusal, index });
    }
    if (scope && problems.length > 0) return deny(scope.user, problems);
    return succeed({ changes, refusals });
  }

  async factsFor(
    changes: readonly AdmittedChange[],
    given: AdmissionFacts,
    skipsPaths: boolean | undefined = given.intent?.isReviewed,
  ): Promise<AdmissionFacts> {
    const { blobs, context, inspectPaths, inspectPorts, requestReports, store } = this.#options;
    const unused = given.intent?.isReviewed ? [] : listUnusedData(store.view(), changes);
    const silentNodeIds = unused.length === 0 ? [] : await requestReports(unused);
    const paths = skipsPaths ? [] : listNewPaths(store.view(), changes, given);
    const pathAnswers = paths.length === 0 ? [] : await inspectPaths(paths);
    const ports = skipsPaths ? [] : listNewPorts(store.view(), changes, given);
    const heldPorts = ports.length === 0 ? [] : await inspectPorts(ports);
    const routes = skipsPaths ? [] : listMovedRoutes(store.view(), changes, given);
    const closedRoutes = routes.length === 0 ? [] : await this.#options.probeRoutes(routes);
    const known = {
      ...given,
      nowMs: context().now,
      closedRoutes,
      heldPorts,
      pathAnswers,
      silentNodeIds,
    };
    if (!restoresPushedImage(store.view(), changes, known.intent)) return known;
    return { ...known, missingImages: (await blobs.findMissingImages()).digests };
  }

  /** Returns the context in which a change of a dry run is applied. */
  async contextFor(change: PlannedChange): Promise<ControlContext> {
    const need = findNeed(change);
    return { ...this.#options.context(), ...(need && (await this.#prepare(need))) };
  }

  async #prepare(need: Need, user?: Principal): Promise<Prepared> {
    const { context, images, roots, secrets } = this.#options;
    const stacks = isRestricted(user) ? user.stacks : undefined;
    switch (need.kind) {
      case "root":
        return { preparedRoot: await roots.prepare(need.request, context()) };
      case "signatures":
        return { signatures: await images.findSignatures(need.spec, need.serviceId) };
      case "change": {
        const signatures = findNeed(need.change);
        const { createService, restoreService, stageService, updateService } = need.change;
        const intent = readIntent(restoreService ?? {});
        const own = readIntent(
          createService ?? stageService ?? updateService ?? restoreService ?? {},
        );
        const prepared = signatures && (await this.#prepare(signatures));
        const facts = await this.factsFor([need.change], { intent, stacks }, own?.isReviewed);
        return { ...prepared, ...pickAnswers(facts) };
      }
      case "steps": {
        const changes = need.request.changes.slice(0, transactionChangesMax);
        const steps: Prepared[] = [];
        for (const step of changes.map(findNeed)) steps.push(step ? await this.#prepare(step) : {});
        const intent = readIntent(need.request);
        return { steps, ...pickAnswers(await this.factsFor(changes, { intent, stacks })) };
      }
      case "driver":
        return { driverRefusal: await secrets.check(need.driver) };
    }
  }
}

/** Returns what the nodes and the other managers have said. */
function pickAnswers(facts: AdmissionFacts): Prepared {
  const { closedRoutes, heldPorts, missingImages, pathAnswers, silentNodeIds } = facts;
  return { closedRoutes, heldPorts, missingImages, pathAnswers, silentNodeIds };
}
