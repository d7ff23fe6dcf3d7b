// Sends changes to the leader, and reports what its rules say about them. Under Docker's managers and earlier releases,
// the same rules run here.

import { getCodec, rpcs } from "@swarmkit/proto";
import type {
  ChangeIntent,
  DeepPartial,
  Finding,
  MessageName,
  PlannedChange,
  RefusedChange,
} from "@swarmkit/proto/types";
import {
  type AdmissionFacts,
  type AdmittedChange,
  type AdmittedRpc,
  admissionFeature,
  formatFinding,
  readFindings,
  restoresPushedImage,
  reviewChanges,
  toAdmittedChange,
  toIntent,
  withIntent,
} from "@swarmkit/spec/admission";
import { listFeatures } from "@swarmkit/spec/features";
import { routesPolicy } from "@swarmkit/spec/gateway";
import { findLeaderNeeds } from "@swarmkit/spec/pods";
import type { SwarmState } from "@swarmkit/spec/swarm-state";
import { CliError } from "../base/errors.ts";
import type { ControlClient, ManagerRequest, ManagerResponse } from "../client/control-client.ts";
import { ignoring, RpcError } from "../client/rpc-error.ts";
import type { CommandContext } from "./command/context.ts";
import { findMissingImages } from "./history/obstacles.ts";
import { readLocalData } from "./local-data/requests.ts";
import { printFindings } from "./print-findings.ts";
import { confirmRisks, needsConsent, type RiskContext } from "./risks.ts";

type Context = Pick<CommandContext, "client"> & RiskContext;

/**
 * Makes one change, and prints the warnings about it. Throws RpcError if a rule refuses it, and CliError if the user does
 * not accept its risks.
 */
export async function submit<Name extends AdmittedRpc>(
  context: Context,
  name: Name,
  request: DeepPartial<ManagerRequest<Name>>,
  acceptedCodes: readonly string[] = [],
): Promise<ManagerResponse<Name>> {
  const { acceptedRisks = [], client } = context;
  const { nodes } = await client.call("ListNodes", { filters: { roles: ["MANAGER"] } });
  const leader = nodes.find(({ managerStatus }) => managerStatus?.leader);
  const whole = getCodec<MessageName>(rpcs[name].request).create(request as object);
  const change = toAdmittedChange(name, whole);
  const send = async (risks: readonly string[]): Promise<ManagerResponse<Name>> => {
    const intent = { acceptedCodes, acceptedRisks: risks };
    const own =
      leader && listFeatures(leader).includes(admissionFeature)
        ? undefined
        : await reviewWrite(context, change, intent);
    throwFirstError(own ?? []);
    const response = await client.call(
      name,
      withIntent(request as object, intent) as typeof request,
    );
    // The question has shown the risks that were accepted there.
    const isNews = ({ risk }: Finding): boolean => !risk || acceptedRisks.includes(risk);
    printFindings(context, (own ?? readFindings(response)).filter(isNews));
    return response;
  };
  // A refusal names only the first risk, and a promotion has no dry run that would name the others.
  for (let risks = acceptedRisks; ;) {
    try {
      return await send(risks);
    } catch (error) {
      const finding = error instanceof RpcError ? error.finding : undefined;
      if (!finding || !needsConsent(finding) || risks.includes(finding.risk ?? "")) throw error;
      const { findings } = change.promoteUpdate
        ? { findings: [] }
        : await checkChanges(client, [change], { acceptedCodes, acceptedRisks: risks });
      throwFirstError(findings.filter((it) => !needsConsent(it)));
      const named = findings.filter(needsConsent);
      const open = named.some(({ risk }) => risk === finding.risk) ? named : [...named, finding];
      risks = await confirmRisks({ ...context, acceptedRisks: risks }, open);
    }
  }
}

/** A lookup that only a warning needs must not keep the user from repairing a struggling swarm. */
async function reviewWrite(
  { client, report }: Context,
  change: AdmittedChange,
  intent: Partial<ChangeIntent>,
): Promise<readonly Finding[]> {
  try {
    return await reviewHere(client, [change], intent);
  } catch (error) {
    if (!(error instanceof RpcError || error instanceof CliError)) throw error;
    const findings = await reviewHere(client, [change], intent, { skipsWarnings: true });
    report({
      kind: "warning",
      text: `the change could not be checked for risks: ${error.message}`,
    });
    return findings;
  }
}

export interface CheckedChanges {
  /** Undefined if the manager has no dry runs, or the request is too large for one. */
  readonly refusals: readonly RefusedChange[] | undefined;
  readonly findings: readonly Finding[];
}

export async function checkChanges(
  client: ControlClient,
  requests: readonly DeepPartial<PlannedChange>[],
  intent: Partial<ChangeIntent> = {},
): Promise<CheckedChanges> {
  const changes = requests.map((request) => getCodec("PlannedChange").create(request));
  const response = await client
    .call("CheckChanges", withIntent({ changes }, intent))
    .catch(ignoring("UNIMPLEMENTED", "RESOURCE_EXHAUSTED"));
  if (response?.isReviewed) return response;
  return { refusals: response?.refusals, findings: await reviewHere(client, changes, intent) };
}

const steps: ReadonlySet<string> = new Set<keyof typeof rpcs>([
  "ApplyChanges",
  "CreateConfig",
  "CreateNetwork",
  "CreateSecret",
  "CreateService",
  "RemoveService",
  "RestoreService",
  "ResumeUpdate",
  "StageService",
  "UpdateService",
]);

/** For the steps of what `checkChanges` has judged. The states between them would only cause false warnings. */
export function asReviewed(
  context: CommandContext,
  acceptedCodes: readonly string[] = [],
): CommandContext {
  const { acceptedRisks = [], client } = context;
  const intent = { acceptedCodes, acceptedRisks, isReviewed: true };
  const call: ControlClient["call"] = (name, request) =>
    client.call(
      name,
      steps.has(name) ? (withIntent(request as object, intent) as typeof request) : request,
    );
  return { ...context, client: { ...client, call } };
}

export async function reviewHere(
  client: ControlClient,
  changes: readonly AdmittedChange[],
  parts: Partial<ChangeIntent>,
  facts: AdmissionFacts = {},
): Promise<readonly Finding[]> {
  // A leader without the rules has no transactions either.
  const intent = toIntent({ ...parts, isAtomic: false });
  const look = (missingImages?: readonly string[]) =>
    readLocalData(client, (state) => ({
      findings: reviewChanges(state, changes, { ...facts, intent, missingImages }),
      needsImages: restoresPushedImage(state, changes, intent),
      setsRoutes: changes.some((change) => setsRoutes(change, state)),
    }));
  const first = await look();
  if (first.setsRoutes) await checkGateway(client);
  return (first.needsImages ? await look([...(await findMissingImages(client))]) : first).findings;
}

function setsRoutes({ createService, updateService }: AdmittedChange, state: SwarmState): boolean {
  const spec = (createService ?? updateService)?.spec;
  const before = state.get("service", updateService?.serviceId ?? "")?.spec;
  return spec !== undefined && findLeaderNeeds(spec, before).includes(routesPolicy);
}

/** The gateway is older than the list of features that managers report. */
async function checkGateway(client: ControlClient): Promise<void> {
  if (await client.call("GetGateway", {}).catch(ignoring("UNIMPLEMENTED"))) return;
  const why = "this manager has no gateway and would ignore the routes";
  throw new RpcError("INVALID_ARGUMENT", `${why}: upgrade the managers first`);
}

/** Throws what the leader would return for the change. */
export function throwFirstError(findings: readonly Finding[]): void {
  const error = findings.find(({ severity }) => severity === "error");
  if (error !== undefined)
    throw new RpcError("INVALID_ARGUMENT", formatFinding(error), false, error);
}
