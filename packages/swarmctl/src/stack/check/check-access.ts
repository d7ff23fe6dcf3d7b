// Gets a deployer its refusals before the images are built.

import type { ServiceSpec } from "@swarmkit/proto/types";
import type { Stack } from "@swarmkit/spec/compose";
import { findHome } from "@swarmkit/spec/directories";
import { listLoans } from "@swarmkit/spec/loans";
import { CliError } from "../../base/errors.ts";
import { ignoring, RpcError } from "../../client/rpc-error.ts";
import { hasUserRole } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { findImages } from "../load/find-images.ts";
import type { Compose } from "../load/load-files.ts";
import { toLoanState } from "../loans/host-loans.ts";
import { loadLoanRecords } from "../loans/lent-paths.ts";
import { listChanges } from "../plan/list-changes.ts";
import { type PlanInput, planStack } from "../plan/plan.ts";
import { unfoldPresent } from "../plan/pod-parts.ts";
import { byName, loadPresent, ofStack, type Present } from "../present.ts";
import { checkOwners } from "./check-owners.ts";
import { checkPlan } from "./check-plan.ts";
import { reportProblems } from "./report-problems.ts";
import { listRequests, withoutPlainData } from "./validate-changes.ts";

interface Draft extends Pick<PlanInput, "data" | "profiles" | "stack"> {
  readonly compose: Compose;
  /** The stack with each container of a pod as a service. */
  readonly parts: Stack;
  /** Stored files are deployed without a build. */
  readonly isStored: boolean;
  /** Whether the deployment has only the rights of a deployer who has stored a part of it. */
  readonly isLimited: boolean;
  /** The host paths that relative bind mounts refer to. */
  readonly projectPaths?: readonly string[];
}

/** Throws what the leader would answer to the plan, on the assumption that each build gives a new image. */
export async function checkAccessEarly(context: CommandContext, draft: Draft): Promise<void> {
  const { compose, data, parts, profiles, projectPaths = [], stack } = draft;
  const isBuilt = !draft.isStored && parts.services.some(({ build }) => build !== undefined);
  if (!isBuilt && projectPaths.length === 0) return;
  const isDeployer = await hasUserRole(context, "deployer");
  if (!isDeployer && !(isBuilt && draft.isLimited)) return;
  const present = await loadPresent(context);
  if (isDeployer && projectPaths.length > 0) await checkHomeExists(context, stack.name, present);
  if (!isBuilt) return;
  const images = await assumeImages(context, parts, present);
  const facts = { retries: new Map(), comparisons: new Map(), history: [], prunes: false, dir: "" };
  const plan = planStack({ ...facts, stack, present, initial: present, data, images, profiles });
  const problems = new compose.Problems();
  checkOwners(plan, stack, present, problems);
  if (problems.count("error") === 0) checkPlan(plan, stack, present, problems, true);
  if (problems.count("error") > 0) reportProblems(context, problems, { isLenient: true });
  const requests = listRequests({ changes: listChanges(plan, present), plan, present, stack });
  const changes = withoutPlainData(requests.map(({ request }) => request));
  // Any other objection may be about the assumed images, and is left to the check of the real plan.
  await context.client.call("CheckChanges", { changes }).catch((error: unknown) => {
    if (!(error instanceof RpcError) || error.status === "PERMISSION_DENIED") throw error;
  });
}

/** The leader would advise a loan of a directory in the deployer's checkout. */
async function checkHomeExists(
  context: CommandContext,
  stack: string,
  present: Present,
): Promise<void> {
  if (ofStack(present.services, stack).length > 0) return;
  const records = await loadLoanRecords(context).catch(ignoring("UNIMPLEMENTED"));
  const state = toLoanState(present, records ?? []);
  if (findHome(state, stack) || listLoans(state).some((it) => it.stack === stack)) return;
  throw new CliError("auth", {
    what: `cannot deploy stack ${stack}`,
    why: "it has relative bind mounts, and only an administrator can choose their node and directory",
    remedy: `ask an administrator to deploy it once, and to run 'swarmctl stack lend ${stack} --mounts'`,
  });
}

/** An image that is not built stays as it is deployed, so that a service that does not change needs no rights. */
async function assumeImages(
  context: CommandContext,
  { name: stack, services }: Stack,
  present: Present,
): Promise<PlanInput["images"]> {
  const builtImages = services.flatMap(({ build }) => build?.image ?? []);
  const { built = [], pulled = [] } = Object.groupBy(services, ({ build, spec }) =>
    build || builtImages.includes(spec.task?.container?.image ?? "") ? "built" : "pulled",
  );
  const known = unfoldPresent(byName(ofStack(present.services, stack)), pulled);
  const facts = { flags: { noResolveImage: true }, present: known, kept: new Map() };
  // The real lookup repeats the warnings.
  const found = await findImages({ ...context, report: () => undefined }, pulled, facts);
  return new Map([...found, ...built.map(({ name }) => [name, withNewImage] as const)]);
}

function withNewImage(spec: ServiceSpec): ServiceSpec {
  const { container } = spec.task;
  return {
    ...spec,
    task: { ...spec.task, container: container && { ...container, image: "new" } },
  };
}
