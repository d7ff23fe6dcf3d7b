// What a service can be told is a table: one record for each setting. The flags of `service create` and `service
// update`, their help and completion, what `service inspect` shows, and docs/reference/service-options.md come from it.
import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import type { CommandContext } from "../../../context.ts";
import type { AnyFlag, FlagRecord } from "../../../define-command.ts";
import type { Detail } from "../../../format/details.ts";

/** The command whose flags are meant. */
export type Use = "create" | "update";

/** What the command line says, by the flags' keys. */
export type Values = Readonly<Record<string, unknown>>;

/** Done anew when somebody else has changed the service meanwhile. */
export type ChangeSpec = (spec: ServiceSpec) => ServiceSpec;

/** A flag by which a setting is given. */
export interface Spelling {
  /** `limitMemory` is `--limit-memory`, and `e` is `-e`. */
  readonly key: string;
  readonly uses: readonly Use[];
  readonly flag: AnyFlag;
  /** SwarmKit's, where Docker calls it otherwise or means something else by it. */
  readonly isSwarmkits?: boolean;
}

/** Parts of what `service inspect` shows. */
export type Place =
  | "service"
  | "container"
  | "health"
  | "placement"
  | "reservations"
  | "limits"
  | "task"
  | "restart"
  | "update"
  | "rollback"
  | "endpoint";

export interface Shown {
  readonly place: Place;
  /** Nothing for what is not set. `depth` is that of the first line. */
  readonly toDetails: (service: Service, depth: number) => readonly Detail[];
}

export interface Setting {
  /** Where it stands in a ServiceSpec. */
  readonly field: string;
  readonly spellings: readonly Spelling[];
  /** Among the first flags of the help. */
  readonly isCommon?: boolean;
  /** It asks others than the manager's store, which takes a while: a command line with mistakes never comes so far. */
  readonly isSlow?: boolean;
  readonly shown?: Shown;
  /** Undefined when the values say nothing about it. `before` is the spec of a service that exists. Throws CliError. */
  readonly findChange: (
    context: CommandContext,
    values: Values,
    before: ServiceSpec | undefined,
  ) => Promise<ChangeSpec | undefined>;
}

/** Settings that belong together, under one heading. */
export interface Topic {
  readonly heading: string;
  readonly settings: readonly Setting[];
}

/** A spelling whose flag gives a `T`. */
export interface SpellingOf<T> extends Spelling {
  readonly flag: FlagRecord<T> & AnyFlag;
}

const both: readonly Use[] = ["create", "update"];

/** The spellings of a flag that has one meaning: Docker's, and SwarmKit's if that is another. */
export function spell<T>(
  key: string,
  flag: FlagRecord<T> & AnyFlag,
  { also, uses = both }: { readonly also?: string; readonly uses?: readonly Use[] } = {},
): readonly SpellingOf<T>[] {
  const own = { key, uses, flag };
  if (also === undefined) return [own];
  const { short: _, ...rest } = flag;
  // The help has one line for both.
  const hidden = { ...rest, isHidden: true } as typeof flag;
  return [own, { key: also, uses, flag: hidden, isSwarmkits: true }];
}
