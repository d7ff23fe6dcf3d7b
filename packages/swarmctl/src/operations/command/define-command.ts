// Each command is a record of its summary, arguments, flags and a `run` function. Parsing, help and completion are all
// generated from these records.

import type { Parsed } from "@swarmkit/spec/parse";
import type { CommaRule } from "../../base/parse/commas.ts";
import type { CommandContext } from "./context.ts";

/** The kind of object that an argument names. Completion lists these objects. */
export type ObjectKind =
  "cluster" | "config" | "context" | "network" | "node" | "secret" | "service" | "task" | "volume";

interface FlagBase {
  readonly summary: string;
  /** One letter, without the dash. */
  readonly short?: string;
  /** Aliases, in the same camel case as the flag's key. They are not shown in help. */
  readonly otherNames?: readonly string[];
  readonly isRequired?: boolean;
  /** The flag is accepted, but hidden from help and completion. */
  readonly isHidden?: boolean;
  /** The help heading to list the flag under, including the colon. */
  readonly group?: string;
}

/** A boolean flag. `--flag=false` turns it off. */
export interface SwitchFlag extends FlagBase {
  readonly kind: "switch";
}

/** A flag with one value. If it is repeated, the last value wins. */
export interface ValueFlag<T> extends FlagBase {
  readonly kind: "value";
  /** The value's placeholder in help, for example `count`. */
  readonly placeholder: string;
  /** Values offered by completion. */
  readonly choices?: readonly string[];
  readonly completes?: ObjectKind;
  parse(text: string): Parsed<T>;
}

/** A flag with a list of values, given by repeating the flag or separated by commas. */
export interface ListFlag<T> extends FlagBase {
  readonly kind: "list";
  readonly placeholder: string;
  /** Values offered by completion. */
  readonly choices?: readonly string[];
  readonly completes?: ObjectKind;
  /** How commas are interpreted. By default, every comma is a separator. */
  readonly commas?: CommaRule;
  /** `given` holds the raw value of each occurrence, before splitting at commas. */
  parse(items: readonly string[], given: readonly string[]): Parsed<T>;
}

export type FlagRecord<T> = (T extends boolean ? SwitchFlag : never) | ValueFlag<T> | ListFlag<T>;

/** The flag records for a command's `Values`. The key `updateDelay` becomes `--update-delay`. */
export type FlagRecords<Values> = {
  readonly [Key in keyof Values]: FlagRecord<Values[Key]>;
};

/** Parsed flag values. A flag that was not given is undefined. */
export type FlagValues<Values> = {
  readonly [Key in keyof Values]?: Values[Key] | undefined;
};

/** A positional argument. */
export interface ArgumentRecord {
  readonly name: string;
  readonly completes?: ObjectKind;
  readonly choices?: readonly string[];
  readonly isVariadic?: boolean;
}

/** An optional positional argument. */
export interface OptionalArgument extends ArgumentRecord {
  /** Ends flag parsing. Everything after this argument, including flags, belongs to the container's command. */
  readonly endsFlags?: boolean;
}

export interface CommandInput<Values> {
  /** The required arguments. There is exactly one unless the argument is variadic. */
  readonly names: readonly [string, ...(readonly string[])];
  /** The optional arguments that were given. */
  readonly more: readonly string[];
  readonly flags: FlagValues<Values>;
}

/** What an example does, and its shell command. */
export type Example = readonly [purpose: string, line: string];

export interface CommandRecord<Values> {
  /** One line, without a trailing period. */
  readonly summary: string;
  /** The required argument. If it is variadic, at least one value is required. */
  readonly argument?: ArgumentRecord;
  readonly moreArguments?: readonly OptionalArgument[];
  readonly examples?: readonly Example[];
  readonly flags: FlagRecords<Values>;
  /** Throws CliError or RpcError. */
  run(context: CommandContext, input: CommandInput<Values>): Promise<void>;
}

/** A flag with its value type erased. */
export type AnyFlag = SwitchFlag | ValueFlag<unknown> | ListFlag<unknown>;

/** A command with its flag types erased. */
export interface AnyCommand {
  readonly summary: string;
  readonly argument?: ArgumentRecord;
  readonly moreArguments?: readonly OptionalArgument[];
  readonly examples?: readonly Example[];
  readonly flags: Readonly<Record<string, AnyFlag>>;
  run(context: CommandContext, input: CommandInput<Record<string, unknown>>): Promise<void>;
}

/** Type-checks a command against its flag values, then erases those types. */
export function defineCommand<Values>(record: CommandRecord<Values>): AnyCommand {
  return record as unknown as AnyCommand;
}

/** Returns every spelling of a flag. */
export function flagNames(key: string, { short, otherNames = [] }: AnyFlag): readonly string[] {
  const names = [key, ...otherNames].map(flagName);
  return short === undefined ? names : [...names, `-${short}`];
}

/** Converts a key to a flag name: `updateDelay` to `--update-delay`, and the single letter `e` to `-e`. */
export function flagName(key: string): string {
  if (key.length === 1) return `-${key}`;
  return `--${key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}
