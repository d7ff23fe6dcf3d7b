import type { TaskSpec } from "@swarmkit/proto/types";
import { listMembers, type Member } from "../pods/members.ts";
import type { SpecRefusal } from "./refusal.ts";

/** Returns the first refusal, with the name of the sidecar or step that it concerns. */
export function checkEachMember(
  spec: TaskSpec,
  check: (member: Member) => SpecRefusal | undefined,
): SpecRefusal | undefined {
  for (const member of listMembers(spec)) {
    const refusal = check(member);
    if (refusal === undefined) continue;
    const { kind, name } = member;
    return kind === "MAIN" ? refusal : { ...refusal, message: `${name}: ${refusal.message}` };
  }
  return undefined;
}
