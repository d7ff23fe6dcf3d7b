// The intended differences between our Control API responses and Go SwarmKit's.
import type { AnswerDifference } from "./control-comparison.ts";

interface Reason {
  readonly why: string;
  /** Matches the name of the setting. */
  readonly setting: RegExp;
  /** Matches the method name and request. */
  readonly call: RegExp;
  /** Matches Go SwarmKit's value, as JSON. */
  readonly theirs: RegExp;
}

export const controlReasons: readonly Reason[] = [
  {
    why: "SwarmKit has no code for some refusals of what a caller has written.",
    setting: /^refusal\.status$/,
    call: /^(Create|RemoveExtension)/,
    theirs: /^"UNKNOWN"$/,
  },
  {
    why: "What is in the way is called by its name, and what to do is said.",
    setting: /^refusal\.message$/,
    call: /^(CreateNetwork|RemoveNetwork|RemoveExtension)\b/,
    theirs: /ingress|predefined|conflicts with an existing|is in use by|cannot delete extension/,
  },
  {
    why: "The constraint that does not parse is shown, and why the ingress network cannot be had.",
    setting: /^refusal\.message$/,
    call: /^CreateService\b/,
    theirs: /^"(constraint expected one operator|Service cannot be explicitly attached)/,
  },
  {
    why: "What is wrong with an image's name is said.",
    setting: /^refusal\.message$/,
    call: /^CreateService\b/,
    theirs: /is not a valid repository\/tag"$/,
  },
  {
    why: "SwarmKit says the status again, or less than what is wrong.",
    setting: /^refusal\.message$/,
    call: /^(IssueNodeCertificate|NodeCertificateStatus|Watch)\b/,
    theirs: /^"(InvalidArgument|NotFound|.* specified|unrecognized action)"$/,
  },
  {
    why: "One text for all that is not there.",
    setting: /^refusal\.message$/,
    call: /^Remove(Secret|Config)\b/,
    theirs: /^"could not find/,
  },
  {
    why: "Jobs may not have an update configuration: a client could not send back what it got.",
    setting: /^service\.spec\.update$/,
    call: /"insertDefaults":true/,
    theirs: /"failureAction":"PAUSE"/,
  },
  {
    why: "A job that is rolled back runs again as a whole: nothing is updated step by step.",
    setting: /^service\.updateStatus$/,
    call: /"(globalJob|replicatedJob)":.*"rollback":"PREVIOUS"/,
    theirs: /"ROLLBACK_STARTED"/,
  },
  {
    why: "Nobody has asked for a driver of the ingress network's addresses; the empty one means the same.",
    setting: /^networks\[.*\.spec\.ipam\.driver$/,
    call: /^ListNetworks\b/,
    theirs: /^\{"name":"","options":\{\}\}$/,
  },
];

/** Returns the reason for a difference, or undefined if it is unintended. */
export function findControlReason({ call, setting, left }: AnswerDifference): Reason | undefined {
  return controlReasons.find(
    (reason) =>
      reason.setting.test(setting) &&
      reason.call.test(call) &&
      reason.theirs.test(JSON.stringify(left) ?? ""),
  );
}
