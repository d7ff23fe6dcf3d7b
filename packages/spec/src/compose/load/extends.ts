// Resolves `extends`. Each service is resolved once, and chains are followed iteratively, so they can be any length.
import type { ComposeFile } from "../model/file.ts";
import { type ComposeService, service as serviceShape } from "../model/service.ts";
import { keepOrigin, placeOf } from "../shape/origin.ts";
import type { Problems } from "../source/problems.ts";
import type { Budget, Sizes } from "../source/size.ts";
import type { Loading } from "./files.ts";
import { formatCycle } from "./format-cycle.ts";

interface Context {
  readonly problems: Problems;
  readonly budget: Budget;
  readonly sizes: Sizes;
  readonly showPath: (path: string) => string;
  /** Returns the same object for the same path. */
  readonly readBase: (path: string) => Loading<ComposeFile>;
}

/** A service, and the file in which its base is looked up unless `extends.file` is set. */
interface Link {
  readonly name: string;
  readonly service: ComposeService;
  readonly path: string;
  readonly file: ComposeFile;
}

/** Maps a service to undefined if its `extends` chain is broken. */
type Resolved = Map<ComposeService, ComposeService | undefined>;

/** Returns the file with every service merged onto its base. Throws LimitExceeded. */
export function* resolveExtends(
  file: ComposeFile,
  path: string,
  context: Context,
): Loading<ComposeFile> {
  const { services } = file;
  if (services === undefined) return file;
  const resolved: Resolved = new Map();
  const extended = new Map<string, ComposeService>();
  for (const [name, service] of services) {
    const whole = yield* resolveChain({ name, service, path, file }, resolved, context);
    if (whole !== undefined) extended.set(name, whole);
  }
  return keepOrigin(file, { ...file, services: keepOrigin(services, extended) });
}

function* resolveChain(
  first: Link,
  resolved: Resolved,
  context: Context,
): Loading<ComposeService | undefined> {
  const chain = new Map<ComposeService, Link>();
  let link: Link | undefined = first;
  while (link?.service.extends !== undefined && !resolved.has(link.service)) {
    chain.set(link.service, link);
    const next: Link | undefined = yield* findBase(link, context);
    if (next !== undefined && chain.has(next.service)) {
      const names = [...chain.values()].map((it) => `${it.name} in ${context.showPath(it.path)}`);
      const start = [...chain.keys()].indexOf(next.service);
      refuseBase(link, `it extends itself: ${formatCycle(names, start)}`, context);
      link = undefined;
    } else link = next;
  }
  let base = link?.service.extends === undefined ? link?.service : resolved.get(link.service);
  for (const service of [...chain.keys()].reverse()) {
    if (base !== undefined) {
      context.budget.spend(context.sizes.of(base), placeOf(service, "extends"));
      const { extends: _, ...own } = service;
      base = serviceShape.merge(base, keepOrigin(service, own));
    }
    resolved.set(service, base);
  }
  return base;
}

function* findBase(link: Link, context: Context): Loading<Link | undefined> {
  const { service: name = "", file: other } = link.service.extends ?? {};
  const path = other ?? link.path;
  const file = other === undefined ? link.file : yield* context.readBase(other);
  const service = file.services?.get(name);
  if (service !== undefined) return { name, service, path, file };
  refuseBase(link, `service ${name} is not defined in ${context.showPath(path)}`, context);
  return undefined;
}

function refuseBase({ service }: Link, why: string, { problems }: Context): void {
  problems.refuse(placeOf(service, "extends"), {
    what: `${service.extends?.service} cannot be extended`,
    why,
    remedy: "extend another service, or remove the line",
  });
}
