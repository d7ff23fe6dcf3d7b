// Rewords a message that was written for a terminal. Only the quoted commands and the verb before them change, so its
// conditions stay. A message can contain a container's output, so its text yields at most a link to a screen, and only a
// typed action yields a button.
import { formatAction, type Action as Remedy } from "@swarmkit/spec/text";
import { type Action, actionTable } from "../actions.ts";
import type { ViewMirror } from "../mirror.ts";
import { type Access, hasRight, isAdmin } from "../rights.ts";
import type { Right } from "../tables.ts";
import { findRow, toOffer } from "./offers.ts";
import { exceptions, type Place, places, terminalCommands } from "./places.ts";

export type Part =
  /** A "name" is that of a button which is elsewhere, or which the user does not have. */
  | { readonly kind: "text" | "code" | "name" | "time"; readonly text: string }
  | { readonly kind: "link"; readonly text: string; readonly path: string }
  | { readonly kind: "button"; readonly text: string; readonly action: Action };

export interface Reader {
  /** Undefined before the login, when the page can do nothing. */
  readonly access: Access | undefined;
  readonly mirror: ViewMirror;
}

interface Replacement {
  readonly part: Part;
  /** Replaces "run". */
  readonly verb: "open" | "run" | "use";
  readonly right?: Right | undefined;
}

/** A command can contain shell-quoted arguments. */
const quoted =
  /(?:\b([Rr]un|[Rr]epeat) (?:the )?)?'((?:swarmctl |docker |--)(?:[ =]'[^' ][^']*'|[^'])+)'(?!\w)/g;
const utcTime = /(?<= )(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ)/;
const adminSections = ["audit", "notifications", "users"];
const tables = { nodes: "node", services: "service", stacks: "stack", tasks: "task" } as const;
/** Longer texts are not searched, because the pattern can take quadratic time. */
const lengthMax = 10_000;

export function reword(
  given: string,
  remedy: Remedy | undefined,
  reader: Reader,
  wayBack?: Remedy,
): readonly Part[] {
  if (given.length > lengthMax) return [{ kind: "text", text: given }];
  // Without a quoted command, "the command" is the page's own action.
  const text = given.includes("'") ? given : given.replace("run the command again", "try again");
  const parts: Part[] = [];
  const say = (words: string) => parts.push(...splitTimes(words));
  const missing = new Set<Right>();
  let end = 0;
  for (const { 0: all, 1: verb, 2: command = "", index } of text.matchAll(quoted)) {
    const before = text.slice(end, index);
    end = index + all.length;
    const { part, right, verb: own } = replace(command, text, [remedy, wayBack], reader);
    const isDenied =
      right !== undefined && !hasRight({ user: reader.access?.user, isReadOnly: false }, right);
    // Such a sentence is meant to be passed on.
    const isRequest = /\badministrator (?:to|confirm)\b[^;]*$/.test(text.slice(0, index));
    const asks = isDenied && !isRequest;
    const start = asks ? `ask ${nameHolder(right)} to ${own === "run" ? "use" : own}` : own;
    say(before + (verb ? `${/^R/.test(verb) ? capitalize(start) : start} ` : ""));
    if (asks && !verb) missing.add(right);
    if (!isDenied || (isRequest && part.kind === "code")) parts.push(part);
    else if (part.kind === "code")
      say(before.endsWith("(") ? "on the command line" : "the command line");
    else parts.push({ kind: "name", text: part.text });
  }
  const [right] = missing.size > 1 ? (["swarm"] as const) : missing;
  // The link says that itself.
  const rest = text
    .slice(end)
    .replace(parts.at(-1)?.kind === "link" ? /^ to (?:see the logs|list \w+(?=[.;]|$))/ : "", "");
  say(right ? `${rest.replace(/\.$/, "")}. Ask ${nameHolder(right)} to do this.` : rest);
  return parts;
}

function splitTimes(words: string): readonly Part[] {
  return words.split(utcTime).flatMap((text, index): readonly Part[] => {
    const isTime = index % 2 === 1 && !Number.isNaN(Date.parse(text));
    return text === "" ? [] : [{ kind: isTime ? "time" : "text", text }];
  });
}

function nameHolder(right: Right): string {
  return right === "services" ? "a deployer or an administrator" : "an administrator";
}

function replace(
  command: string,
  text: string,
  remedies: readonly (Remedy | undefined)[],
  { access, mirror }: Reader,
): Replacement {
  const [program, ...words] = command.split(" ");
  const code = { part: { kind: "code", text: command }, verb: "run" } as const;
  if (program !== "swarmctl" || access === undefined) return code;
  // The action's plan asks for consent to each risk.
  const [plain] = command.split(" --accept-risk ");
  const remedy = remedies.find((it) => it && formatAction(it) === plain);
  const offer = remedy ? toOffer(remedy, mirror) : "link";
  if (typeof offer === "object") {
    const { label, right: usual } = actionTable[offer.kind];
    const right = remedy?.kind === "back-up-swarm" ? "swarm" : usual;
    if (access.isReadOnly) return { ...code, right };
    return { part: { kind: "button", text: label, action: offer }, verb: "use", right };
  }
  const { key = "", name, place, right } = classify(words) ?? {};
  const isExcepted = exceptions.get(key)?.test(text);
  if (!place || offer === "terminal" || isExcepted || (place.right && access.isReadOnly))
    return { ...code, right };
  const isHidden = adminSections.includes(place.path) && !isAdmin(access);
  const part = toLink(place, words.slice(name?.split(" ").length), mirror);
  return { part, verb: place.right ? "use" : "open", right: isHidden ? "swarm" : right };
}

/** Returns undefined for an unknown command. `place` is absent if it needs a terminal. */
export function classify(
  words: readonly string[],
): { name: string; key?: string; place?: Place; right: Right | undefined } | undefined {
  const flags = words.filter((word) => word.startsWith("-"));
  const plain = words.filter((word) => !flags.includes(word));
  for (const name of [3, 2, 1].map((length) => plain.slice(0, length).join(" "))) {
    const key = [...flags.map((flag) => `${name} ${flag}`), name].find((it) =>
      Object.hasOwn(places, it),
    );
    const place = key === undefined ? undefined : places[key];
    if (key !== undefined && place !== undefined) {
      const isCovered = flags.every((it) => key === `${name} ${it}` || place.flags.includes(it));
      return { name, right: place.right, ...(isCovered && { key, place }) };
    }
    for (const right of ["none", "shell", "services", "swarm"] as const)
      if (terminalCommands[right].includes(name))
        return { name, right: right === "none" ? undefined : right };
  }
  return undefined;
}

/** The path has only the ID of a row that exists, and nothing from the message. */
function toLink({ label, path, right }: Place, words: readonly string[], mirror: ViewMirror): Part {
  const [section = "", id, tab = ""] = path.split("/");
  if (id === undefined)
    return { kind: "link", text: right ? `${label} under ${capitalize(section)}` : label, path };
  const table = section as keyof typeof tables;
  const number = /--to (\d+)(?: |$)/.exec(words.join(" "))?.[1];
  const revision = number && table === "stacks" ? ` to revision ${number}` : "";
  const replicas = label === "Scale" ? /=(\d+)$/.exec(words.at(-1) ?? "")?.[1] : undefined;
  const text = `${label}${revision}${replicas ? ` to ${replicas}` : ""} ${right ? "on" : "of"}`;
  const [, verb, value] = /--(?:env|label)-(add|rm) (\S{1,80})/.exec(words.join(" ")) ?? [];
  const edit = verb ? `: ${verb === "rm" ? "remove" : verb} ${value}` : "";
  // A task's command also accepts a service, or a slot such as `web.1`.
  for (const own of table === "tasks" ? ([table, "services"] as const) : [table]) {
    const rows: ReadonlyMap<string, { id: string; name: string }> = mirror[own].rows;
    const [row] = words.flatMap(
      (word) => findRow(rows, word) ?? findRow(rows, word.replace(/(?:\.\w+|=\d+)$/, "")) ?? [],
    );
    if (row === undefined) continue;
    const segments = [own, encodeURIComponent(row.id), tab].filter(Boolean);
    return { kind: "link", text: `${text} ${row.name}${edit}`, path: segments.join("/") };
  }
  if (tab === "data")
    return { kind: "link", text: right ? `${label} under Backups` : label, path: "backups" };
  const list = table === "tasks" ? "services" : table;
  return { kind: "link", text: `${text} the ${tables[table]}${edit}`, path: list };
}

function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Whether a link's path names the screen that is open. An address can have an object's name in place of its ID. */
export function isOpen(
  path: string,
  open: Readonly<Record<"section" | "id" | "tab", string>>,
  mirror: ViewMirror,
): boolean {
  const [section = "", id = "", tab = ""] = path.split("/");
  if (section !== open.section || tab !== open.tab) return false;
  if (id === open.id || !Object.hasOwn(tables, section)) return id === open.id;
  return mirror[section as keyof typeof tables].rows.get(id)?.name === open.id;
}
