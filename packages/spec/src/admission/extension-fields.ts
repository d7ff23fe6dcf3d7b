// SwarmKit's messages cannot change, so a client's intent and the leader's findings travel as fields that other programs
// skip. Unlike metadata, they also pass through a manager of an earlier release that forwards the request.

import { getCodec } from "@swarmkit/proto";
import type { AdmissionFields, ChangeIntent, Finding, Message } from "@swarmkit/proto/types";

/** A manager lists this among its features if it applies the rules. Under any other leader, the client does. */
export const admissionFeature = "admission";

export function toIntent(parts: Partial<ChangeIntent>): ChangeIntent {
  return {
    acceptedCodes: [],
    acceptedRisks: [],
    explainsRisks: true,
    hasComparedCopies: false,
    isReviewed: false,
    stack: "",
    isRollback: false,
    isRedeployment: false,
    orphans: [],
    isAtomic: false,
    home: {},
    ...parts,
  };
}

export function withIntent<Request extends object>(
  request: Request,
  parts: Partial<ChangeIntent>,
): Request {
  const fields = { intent: toIntent(parts), findings: [] };
  return { ...request, $unknown: [getCodec("AdmissionFields").encode(fields)] };
}

export function readIntent(request: Message): ChangeIntent | undefined {
  return readFields(request).find(({ intent }) => intent !== undefined)?.intent;
}

export function withFindings<Response extends object>(
  response: Response,
  findings: readonly Finding[],
): Response {
  if (findings.length === 0) return response;
  return { ...response, $unknown: [getCodec("AdmissionFields").encode({ findings })] };
}

export function readFindings(response: Message): readonly Finding[] {
  return readFields(response).flatMap(({ findings }) => findings);
}

function readFields({ $unknown = [] }: Message): readonly AdmissionFields[] {
  return $unknown.flatMap((field) => {
    try {
      return getCodec("AdmissionFields").decode(field);
    } catch {
      // Another program may use the same field numbers for something else.
      return [];
    }
  });
}
