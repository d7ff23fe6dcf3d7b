// The order in which a pod starts and stops, and what the states of its containers mean for the task.
import { listSteps, type Member } from "@swarmkit/spec/pods";
import { wireTexts } from "@swarmkit/spec/text";

export interface StartAction {
  /** Each is idempotent, so a start that was interrupted runs the whole list again. */
  readonly type: "start" | "exec" | "await-exit" | "await-health";
  readonly member: Member;
}

export interface MemberState {
  readonly member: Member;
  /** Undefined until the container has started. */
  readonly startedAt: number | undefined;
  readonly exit: MemberExit | undefined;
  readonly isHealthy: boolean;
  /** Set while the health check fails. Until its first result, a container is neither healthy nor unhealthy. */
  readonly healthFailure: string | undefined;
  /** Whether the pod goes on starting despite that failure. */
  readonly hasOvertime?: boolean;
}

export interface MemberExit {
  readonly at: number;
  readonly exitCode: number;
  readonly cause?: string | undefined;
}

export interface ExitedMember {
  readonly member: Member;
  readonly exit: MemberExit;
}

export function planStart(members: readonly Member[]): readonly StartAction[] {
  const each = (type: StartAction["type"], some: readonly Member[]): readonly StartAction[] =>
    some.map((member) => ({ type, member }));
  const containers = members.filter(({ parent }) => parent === "");
  const starts = containers.flatMap((member) => {
    const needed = containers.filter(({ name }) => member.afterHealthy.includes(name));
    return [
      ...each("await-health", needed),
      ...listSteps(members, member.name, "PRE_START").flatMap((step) => [
        ...each("start", [step]),
        ...each("await-exit", [step]),
      ]),
      ...each("start", member.isSkipped ? [] : [member]),
      ...each("exec", listSteps(members, member.name, "POST_START")),
      ...each("await-exit", member.completion === "AWAITED" ? [member] : []),
    ];
  });
  // Health is awaited last, because one container's check may need another container.
  const started = containers.filter(({ isSkipped }) => !isSkipped);
  return [...starts, ...each("await-health", started)];
}

/** Whether the task continues after the container has exited with code 0. */
export function mayComplete({ completion, kind }: Member): boolean {
  return kind === "PRE_START" || (kind === "SIDECAR" && completion !== "UNEXPECTED");
}

/** Returns the exit that ends the task. Later exits may be its consequences, or the result of stopping the pod. */
export function findFinalExit(states: readonly MemberState[]): ExitedMember | undefined {
  return states
    .flatMap(({ member, exit }) => (exit === undefined ? [] : [{ member, exit }]))
    .filter(({ member, exit }) => exit.exitCode !== 0 || !mayComplete(member))
    .sort((left, right) => left.exit.at - right.exit.at)[0];
}

export function isSuccess({ member, exit }: ExitedMember): boolean {
  return member.kind === "MAIN" && exit.exitCode === 0;
}

/** Whether the task has completed, although its start has not. A service that was never healthy must not be reported as running. */
export function hasCompletedEarly(states: readonly MemberState[], isJob: boolean): boolean {
  const final = findFinalExit(states);
  if (final === undefined || !isSuccess(final)) return false;
  return isJob || states.every(({ member, isHealthy }) => member.kind !== "SIDECAR" && isHealthy);
}

/** A restart gives the main container a new network namespace, and leaves the sidecars in the old one. */
export function hasLostNetwork([main, ...others]: readonly MemberState[]): boolean {
  return others.some(
    ({ member, startedAt = Infinity }) =>
      member.kind === "SIDECAR" && startedAt < (main?.startedAt ?? 0),
  );
}

export function findHealthFailure(states: readonly MemberState[]): string | undefined {
  const state = states.find((one) => one.exit === undefined && one.healthFailure !== undefined);
  return state && aboutMember(state.member, state.healthFailure ?? "");
}

/** A container that has completed no longer counts. */
export function isReady({ exit, isHealthy }: MemberState): boolean {
  return exit !== undefined || isHealthy;
}

/** Names the sidecar or step in a task's error. */
export function aboutMember({ kind, name }: Member, text: string): string {
  return kind === "MAIN" ? text : `${kind === "SIDECAR" ? "sidecar" : "step"} ${name}: ${text}`;
}

export function describeExit({ member, exit }: ExitedMember, output = ""): string {
  const cause = exit.cause === undefined ? "" : `: ${exit.cause}`;
  if (member.kind !== "MAIN")
    return describeFailure(member, `exited (${exit.exitCode})${cause}`, output);
  if (exit.exitCode === 0) return "task: exited (0) before it became healthy";
  return `${wireTexts.nonZeroExit.format(exit.exitCode)}${cause}`;
}

/** Limits for the output in a task's error. */
export const outputLinesMax = 10;
export const outputLengthMax = 2000;

/** Keeps only whole lines, because part of a secret would not be masked. */
export function describeFailure(member: Member, what: string, output: string): string {
  const lines = output.trim().split("\n").slice(-outputLinesMax);
  const short = lines.map((line) => (line.length > outputLengthMax ? "(long line omitted)" : line));
  while (short.join("\n").length > outputLengthMax) short.shift();
  const text = short.join("\n");
  return aboutMember(member, text === "" ? what : `${what} with output: ${text}`);
}
