// The flags by which one thing is printed, or several one after the other.
import type * as DockerObjects from "@swarmkit/spec/docker";
import type { OutputFormat, TemplateValue } from "@swarmkit/spec/template";
import { accept, type Parsed, refuse } from "@swarmkit/spec/words";
import { parseChoice } from "../args/choice.ts";
import type { CommandContext } from "../context.ts";
import type { CommandInput, FlagRecords, FlagValues, SwitchFlag } from "../define-command.ts";
import { CliError, usageError } from "../errors.ts";
import { formatJson } from "../format/json.ts";

/** For what a command has found out, which is no object of the swarm. */
export interface ReportFlags {
  readonly format: "text" | "json";
}

export const reportFlags: FlagRecords<ReportFlags> = {
  format: {
    kind: "value",
    placeholder: "format",
    summary: "text or json (default text)",
    choices: ["text", "json"],
    parse: parseChoice({ text: "text", json: "json" }),
  },
};

export async function writeReport(
  { write }: CommandContext,
  flags: FlagValues<ReportFlags>,
  object: object,
  makeText: () => string | Promise<string>,
): Promise<void> {
  write(flags.format === "json" ? formatJson(object) : await makeText());
}

export interface InspectFlags {
  /** `text`, `json`, or a template. */
  readonly format: string;
}

export const inspectFlags: FlagRecords<InspectFlags> = {
  format: {
    kind: "value",
    short: "f",
    placeholder: "format",
    summary: "text, json, or a template for Docker's JSON, as '{{.ID}}' (default text)",
    choices: ["text", "json"],
    parse: parseFormat,
  },
};

function parseFormat(text: string): Parsed<string> {
  // Docker's word for it.
  if (text === "pretty") return accept("text");
  if (text === "text" || text === "json" || text.includes("{{")) return accept(text);
  return refuse("it is neither a choice nor a template", "choose text, json, or '{{json .}}'");
}

export interface PrettyFlag {
  readonly pretty: boolean;
}

/** Docker's word for what is shown anyway. */
export const prettyFlag: { readonly pretty: SwitchFlag } = {
  pretty: { kind: "switch", summary: "the same as --format text", isHidden: true },
};

/** How things of one kind are found and shown. */
export interface Inspection<T> {
  readonly find: (wanted: string) => Promise<T>;
  readonly makeText: (object: T) => string | Promise<string>;
  /** What JSON has behind the thing's own fields. */
  readonly more?: (object: T) => Promise<object>;
  /** The thing as Docker's API has it. */
  readonly toDocker: (docker: typeof DockerObjects, object: T) => TemplateValue;
}

/** Prints all that are named. Those that cannot be shown are no reason to leave out the others. */
export async function inspectAll<T extends object>(
  context: CommandContext,
  { names, flags }: CommandInput<InspectFlags & PrettyFlag>,
  inspection: Inspection<T>,
): Promise<void> {
  const { format = "text", pretty } = flags;
  if (pretty === true && format !== "text") {
    throw usageError(
      "--pretty and --format do not go together",
      "each says what is printed",
      "leave one out",
    );
  }
  const print = await choosePrinter(format, inspection);
  const errors: CliError[] = [];
  let separator = "";
  for (const wanted of names) {
    try {
      const text = await print(await inspection.find(wanted), wanted);
      context.write(separator + text);
      if (format === "text") separator = "\n";
    } catch (error) {
      if (!(error instanceof CliError) || !isOfOneThing(error)) throw error;
      errors.push(error);
    }
  }
  if (errors.length > 0) throw joinErrors(errors);
}

type Printer<T> = (object: T, name: string) => string | Promise<string>;

async function choosePrinter<T extends object>(
  format: string,
  { makeText, more, toDocker }: Inspection<T>,
): Promise<Printer<T>> {
  if (format === "text") return makeText;
  if (format === "json") {
    return async (object) => formatJson({ ...object, ...(await more?.(object)) });
  }
  // Most commands do without both.
  const [template, docker] = await Promise.all([
    readTemplate(format),
    import("@swarmkit/spec/docker"),
  ]);
  return (object, name) => {
    const printed = template(toDocker(docker, object));
    if (printed.ok) return `${printed.value}\n`;
    throw new CliError("failed", {
      what: `the template does not fit ${name}`,
      why: printed.message,
      remedy: "'{{json .}}' shows all that there is",
    });
  };
}

/** Throws CliError for one that makes no sense, whatever it is for. */
async function readTemplate(text: string): Promise<OutputFormat> {
  const { parseOutputFormat } = await import("@swarmkit/spec/template");
  const template = parseOutputFormat(text);
  if (template.ok) return template.value;
  const remedy = "write it as for Docker's --format, for example '{{.ID}}'";
  throw usageError(`invalid value "${text}" for --format`, template.message, remedy);
}

/** What is wrong with a manager or a command line is wrong for all names. */
function isOfOneThing({ kind }: CliError): boolean {
  return kind === "not-found" || kind === "failed";
}

function joinErrors(errors: readonly CliError[]): Error {
  const [first, ...others] = errors as readonly [CliError, ...CliError[]];
  if (others.length === 0) return first;
  return new CliError(first.kind, {
    what: `${errors.length} cannot be shown`,
    why: errors.map(({ parts }) => `${parts.what}, as ${parts.why}`).join("; "),
    remedy: first.parts.remedy,
  });
}
