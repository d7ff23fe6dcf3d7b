// Computes shell completions. Errors are swallowed, because the shell would print them in the middle of the user's
// command line.

import { type ContextStore, defaultContext } from "../../../client/contexts/context-store.ts";
import type { PlaceFlags } from "../../../client/contexts/find-place.ts";
import { toPrintable } from "../../../format/printable.ts";
import { connectLater } from "../../../operations/command/connect-later.ts";
import {
  type AnyCommand,
  type AnyFlag,
  flagName,
  flagNames,
  type ObjectKind,
} from "../../../operations/command/define-command.ts";
import { globalFlags } from "../../../operations/command/global-flags.ts";
import type { World } from "../../../operations/command/world.ts";
import {
  findNamesake,
  isCalled,
  type Noun,
  nouns,
  projectVerbs,
  topLevelVerbs,
  type Verb,
} from "../../command-tree.ts";
import { type Candidate, loadCandidates } from "./load-candidates.ts";

/** Request timeout. Completion must feel immediate. */
const timeoutMs = 1000;
/** Overall timeout, which leaves time to connect to a remote host. */
const reachTimeoutMs = 3000;
/** Never prompt, because the prompt would appear in the middle of the command line. */
const quietly = { mayAsk: false };

/** Returns the candidates for the last word, one per line, each optionally followed by a tab and a description. */
export async function complete(words: readonly string[], world: World): Promise<string> {
  try {
    const current = words.at(-1) ?? "";
    const state = await readState(words.slice(0, -1));
    const candidates = await findCandidates(state, current, world);
    return candidates
      .filter(({ word }) => word.startsWith(current))
      .map(({ word, description = "" }) => toLine(word, description))
      .join("");
  } catch {
    // The manager is unreachable or the command line is invalid, so offer nothing.
    return "";
  }
}

function toLine(word: string, description: string): string {
  const text = toPrintable(word);
  return description === "" ? `${text}\n` : `${text}\t${toPrintable(description)}\n`;
}

/** The parser state after all words but the last. */
interface State {
  readonly noun?: Noun;
  readonly command?: AnyCommand;
  /** The group whose verbs may follow the command. */
  readonly namesake?: Noun | undefined;
  /** Whether the command takes the service names from the Compose files. */
  readonly isOfProject?: boolean;
  /** Number of arguments after the command. */
  readonly argumentCount: number;
  /** The flag whose value comes next. */
  readonly pending?: AnyFlag;
  /** The flags that select the manager. */
  readonly place: PlaceFlags;
}

async function readState(words: readonly string[]): Promise<State> {
  let state: State = { argumentCount: 0, place: {} };
  for (const word of words) state = await step(state, word);
  return state;
}

async function step(state: State, word: string): Promise<State> {
  const { pending, ...settled } = state;
  if (pending !== undefined) return withValue(settled, pending, word);
  if (word.startsWith("-")) {
    const [name = "", value] = splitFlag(word);
    const flag = findFlag(settled, name);
    if (flag === undefined || flag.kind === "switch") return settled;
    return value === undefined ? { ...settled, pending: flag } : withValue(settled, flag, value);
  }
  if (state.command !== undefined && state.namesake === undefined)
    return { ...settled, argumentCount: state.argumentCount + 1 };
  const verbs: readonly Verb[] = (state.namesake ?? state.noun)?.verbs ?? topLevelVerbs;
  const verb = verbs.find((entry) => isCalled(entry, word));
  if (verb !== undefined)
    return {
      ...settled,
      command: await verb.load(),
      namesake: findNamesake(verb),
      isOfProject: projectVerbs.includes(verb),
    };
  const within = state.noun === undefined ? nouns : (state.noun.nouns ?? []);
  const noun = within.find((entry) => isCalled(entry, word));
  if (noun === undefined) throw new Error(`unknown command ${word}`);
  return { ...settled, noun };
}

const placeKeys = ["socket", "host", "context"] as const;

function withValue(state: State, flag: AnyFlag, value: string): State {
  const [key] = placeKeys.filter((name) => flag === globalFlags[name]);
  if (key === undefined || flag.kind !== "value") return state;
  const parsed = flag.parse(value);
  return parsed.ok ? { ...state, place: { ...state.place, [key]: parsed.value } } : state;
}

async function findCandidates(
  state: State,
  current: string,
  world: World,
): Promise<readonly Candidate[]> {
  if (state.pending !== undefined) return ofFlag(state, state.pending, current, world);
  if (current.startsWith("-")) {
    const [name = "", value] = splitFlag(current);
    if (value === undefined) return flagCandidates(state);
    const flag = findFlag(state, name);
    if (flag === undefined) return [];
    const values = await ofFlag(state, flag, value, world);
    return values.map((candidate) => ({ ...candidate, word: `${name}=${candidate.word}` }));
  }
  const { command, namesake, noun } = state;
  if (namesake !== undefined) return await describeVerbs(namesake.verbs);
  if (command !== undefined) {
    const { argument, moreArguments = [] } = command;
    const all = [...(argument === undefined ? [] : [argument]), ...moreArguments];
    const last = all.at(-1);
    const next = all[state.argumentCount] ?? (last?.isVariadic === true ? last : undefined);
    return next === undefined ? [] : ofValue(state, next, current, world);
  }
  const [within, verbs] = noun === undefined ? [nouns, topLevelVerbs] : [noun.nouns, noun.verbs];
  const namesakes = verbs.map(findNamesake);
  const groups = (within ?? []).filter((group) => !namesakes.includes(group));
  const described = groups.map(({ name, summary }) => ({
    word: name,
    description: summary,
  }));
  return [...described, ...(await describeVerbs(verbs))];
}

async function describeVerbs(verbs: readonly Verb[]): Promise<readonly Candidate[]> {
  return await Promise.all(
    verbs.map(async ({ name, load }) => ({ word: name, description: (await load()).summary })),
  );
}

function flagCandidates(state: State): readonly Candidate[] {
  const shown = Object.entries(flagsOf(state)).filter(([, { isHidden }]) => isHidden !== true);
  return shown.map(([key, { summary }]) => ({ word: flagName(key), description: summary }));
}

async function ofFlag(
  state: State,
  flag: AnyFlag,
  typed: string,
  world: World,
): Promise<readonly Candidate[]> {
  if (flag.kind === "switch") return [];
  // For a list, complete only the last item.
  const start = flag.kind === "list" ? typed.lastIndexOf(",") + 1 : 0;
  const candidates = await ofValue(state, flag, typed.slice(start), world);
  return candidates.map((found) => ({ ...found, word: typed.slice(0, start) + found.word }));
}

/** Completes a value from its fixed choices or from object names. */
async function ofValue(
  { isOfProject, place }: State,
  value: { readonly choices?: readonly string[]; readonly completes?: ObjectKind },
  typed: string,
  world: World,
): Promise<readonly Candidate[]> {
  if (value.choices !== undefined) return value.choices.map((word) => ({ word }));
  if (value.completes === undefined) return [];
  if (value.completes === "context") return listContexts(world.contexts);
  if (value.completes === "service" && isOfProject) {
    const { listServiceKeys } = await import("../../../stack/project/find-project.ts");
    const keys = await listServiceKeys(world);
    if (keys !== undefined) return keys.map((word) => ({ word }));
  }
  const signal = AbortSignal.any([world.signal, AbortSignal.timeout(reachTimeoutMs)]);
  const client = connectLater({ ...world, signal }, { ...place, timeout: timeoutMs }, quietly);
  try {
    return await loadCandidates(client, value.completes, typed);
  } finally {
    client.close();
  }
}

function listContexts(contexts: ContextStore): readonly Candidate[] {
  return [defaultContext, ...contexts.list()].map((word) => ({ word }));
}

function flagsOf({ command, argumentCount }: State): Readonly<Record<string, AnyFlag>> {
  const { argument, moreArguments = [] } = command ?? {};
  const end = moreArguments.findIndex(({ endsFlags }) => endsFlags);
  // The remaining words are the container's command, which has its own flags.
  if (end !== -1 && argumentCount > end + (argument === undefined ? 0 : 1)) return {};
  return { ...globalFlags, ...command?.flags };
}

function findFlag(state: State, name: string): AnyFlag | undefined {
  return Object.entries(flagsOf(state)).find(([key, flag]) =>
    flagNames(key, flag).includes(name),
  )?.[1];
}

/** Splits `--flag=value` into its name and value. */
function splitFlag(word: string): readonly [string, (string | undefined)?] {
  const equals = word.indexOf("=");
  return equals === -1 ? [word] : [word.slice(0, equals), word.slice(equals + 1)];
}
