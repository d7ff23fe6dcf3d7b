import type { Problems, Stack, StackService } from "@swarmkit/spec/compose";
import { listStackData } from "@swarmkit/spec/data-model";
import {
  findHost,
  fitsOnOneNode,
  homeRecords,
  hostPathOf,
  type StackHome,
  toHostName,
  usesHome,
} from "@swarmkit/spec/directories";
import { isLocalVolume } from "@swarmkit/spec/local-data";
import { nameSome } from "@swarmkit/spec/parse";
import { stackOf } from "@swarmkit/spec/stack";
import { findRecord } from "@swarmkit/spec/swarm-state";
import { CliError } from "../../base/errors.ts";
import { ignoring } from "../../client/rpc-error.ts";
import { hasUserRole } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { findNode } from "../../operations/find-object.ts";
import type { Risk } from "../../operations/risks.ts";
import type { Message } from "../../view-model/steps.ts";
import type { StackFiles } from "../load/load-files.ts";
import { nameOf, ofStack } from "../present.ts";
import type { StackSnapshot } from "../snapshot.ts";
import { describeEmptyStart } from "./check-checkout.ts";
import { checkHome } from "./check-home.ts";
import {
  chooseNode,
  findLastWrites,
  type HomeFacts,
  inferRoot,
  isEligible,
  isSettled,
} from "./choose-home.ts";
import { findSelf } from "./find-self.ts";
import { confirmCopies, loadHome, loadStackState, replaceHome } from "./home-records.ts";
import {
  findLocalRoots,
  listRelativeMounts,
  mountsOf,
  relocate,
  resolveIn,
} from "./relative-mounts.ts";

interface Place {
  readonly nodeId: string;
  readonly directory?: string | undefined;
  /** Host paths that only this node is known to have, whether the files write them as relative or not. */
  readonly paths?: readonly string[];
}

export interface HomeOptions {
  readonly files: StackFiles;
  /** Has the records of the homes. */
  readonly snapshot: StackSnapshot;
  readonly isLenient: boolean;
  /** Stored files have no checkout that a user could mistake for the home. */
  readonly isStored: boolean;
  /** The value of --home. */
  readonly requested?: string | undefined;
  /** Where the Compose project runs that the stack takes over. */
  readonly adopted?: Place | undefined;
}

export interface PlacedStack {
  /** Has the paths of the home. */
  readonly stack: Stack;
  /** The labels of the home's record, for dry runs. */
  readonly home: Readonly<Record<string, string>>;
  /** Says where the home is, unless it is known to be this checkout. */
  readonly notes: readonly Message[];
  readonly risks?: readonly Risk[];
  /** The host paths that relative bind mounts refer to. */
  readonly projectPaths?: readonly string[];
  /** Whether `recordHome` confirms outdated copies. */
  readonly confirmsCopies?: boolean;
  /** Must be called under the deployment lease, before any service is written. */
  recordHome(): Promise<void>;
}

export async function placeStack(
  context: CommandContext,
  stack: Stack,
  options: HomeOptions,
  problems: Problems,
): Promise<PlacedStack> {
  const homeless = { stack, home: {}, notes: [], recordHome: () => Promise.resolve() };
  const relative = listRelativeMounts(context, options.files, stack);
  const { present, records } = options.snapshot;
  const stored = findRecord(records, homeRecords, stack.name);
  if (relative.length === 0 && stored === undefined && options.adopted === undefined)
    return homeless;
  const state = await loadStackState(context, stack.name, present);
  const data = listStackData(state, stack.name);
  const local = findLocalRoots(context, options.files);
  const self = await findSelf(context, present.nodes);
  const { isLenient } = options;
  const facts = { stack: stack.name, present, state, relative, data, local, self, isLenient };
  const old = stored && isSettled(stored, data) ? stored : undefined;
  const forced = options.adopted ?? (await findRequested(context, options.requested));
  const before = old ?? proposeHome(facts);
  if (old && forced) await checkMayMove(context, old, forced);
  const node = findHost(present.nodes, { ...before, ...forced });
  const place = {
    ...before,
    ...(node && toHostName(node)),
    directory: forced?.directory ?? before.directory,
    paths: [...before.paths, ...(forced?.paths ?? [])],
    services: options.adopted ? stack.services.map(({ name }) => name) : before.services,
  };
  const services = stack.services.map((service) => relocate(service, relative, place));
  // --home overrules where data is, except for the volumes of a service that only reads the project's files.
  const staying = data
    .filter(({ kind }) => !options.adopted && kind === "volume")
    .filter(({ service }) => relative.every((it) => it.isReadOnly || it.owner.name !== service));
  const movedPaths = listMovedPaths(before, place, facts);
  const home = bindServices(
    { ...place, movedPaths },
    services,
    forced ? { ...facts, data: staying } : facts,
  );
  const change = { before, home, isForced: forced !== undefined };
  await checkTwin(context, home, facts, problems);
  const { doubtful, risks } = await checkHome(context, change, facts, problems);
  const isHere = facts.self === node && home.directory === local.directory;
  const isNews = !isHere || old === undefined || forced !== undefined;
  const isNew = !isHere && old === undefined && risks.length === 0;
  const empty = isNew ? await describeEmptyStart(context, home, facts) : [];
  return {
    stack: { ...stack, services },
    risks,
    home: homeRecords.toLabels(home),
    notes: isNews
      ? [...describeHome(home, services, relative.length > 0, isHere || options.isStored), ...empty]
      : [],
    projectPaths: home.relativePaths,
    confirmsCopies: doubtful.length > 0,
    recordHome: async () => {
      const written = replaceHome(context, stack.name, stored, home).catch(
        ignoring("UNIMPLEMENTED"),
      );
      // A deployer can change neither the home nor the services that mount it, but may deploy the others.
      await (forced ? written : written.catch(ignoring("PERMISSION_DENIED")));
      if (isLenient)
        await confirmCopies(context, stack.name, doubtful).catch(ignoring("PERMISSION_DENIED"));
    },
  };
}

/** The advice on moving the files begins with removing the stack, which a deployer could do but not undo. */
async function checkMayMove(context: CommandContext, home: StackHome, to: Place): Promise<void> {
  const stays = to.nodeId === home.nodeId && (to.directory ?? home.directory) === home.directory;
  if (stays || !(await hasUserRole(context, "deployer"))) return;
  throw new CliError("auth", {
    what: "cannot change the stack's home",
    why: "only an administrator can choose its node and directory",
    remedy: "omit --home, or ask an administrator to move the stack",
  });
}

function describeHome(
  home: StackHome,
  services: readonly StackService[],
  hasRelativePaths: boolean,
  isHere: boolean,
): readonly Message[] {
  const bound = services
    .filter(
      (it) =>
        home.services.includes(it.name) ||
        (usesHome(home, mountsOf(it)) && !home.exempt.includes(it.name)),
    )
    .map(({ key }) => key);
  if (!hasRelativePaths)
    return bound.length === 0
      ? []
      : [{ kind: "info", text: `Only ${home.hostname} runs ${nameSome(bound)}` }];
  const where = `${home.directory} on ${home.hostname}${isHere ? "" : ", not to this checkout"}`;
  const users = bound.length === 0 ? "" : `; that node runs ${nameSome(bound)}`;
  return [{ kind: "info", text: `Relative bind mounts refer to ${where}${users}` }];
}

/** One project directory runs as one stack. That is easy to get wrong, because the name defaults to the directory's. */
async function checkTwin(
  context: CommandContext,
  home: StackHome,
  { present, relative, stack }: HomeFacts,
  problems: Problems,
): Promise<void> {
  if (ofStack(present.services, stack).length > 0) return;
  for (const mount of relative.filter(({ isReadOnly }) => !isReadOnly)) {
    const path = resolveIn(home, mount);
    const twin = present.services
      .filter((it) => nameOf(it) === `${stackOf(it)}${mount.owner.name.slice(stack.length)}`)
      .find((it) => mountsOf(it).some((other) => !other.readonly && hostPathOf(other) === path));
    if (twin === undefined) continue;
    if ((await loadHome(context, stackOf(twin) ?? ""))?.nodeId === home.nodeId)
      problems.cannot(mount.place, {
        what: `this project already runs as stack ${stackOf(twin)}`,
        why: `service ${nameOf(twin)} writes to ${path}`,
        remedy: `run 'swarmctl stack deploy ${stackOf(twin)}', or add --lenient if both stacks may write there`,
      });
  }
}

async function findRequested(
  context: CommandContext,
  text: string | undefined,
): Promise<Place | undefined> {
  if (text === undefined) return undefined;
  const [name = "", directory] = text.split(/:(.*)/);
  return { nodeId: (await findNode(context, name)).id, directory };
}

function proposeHome(facts: HomeFacts): StackHome {
  const roots = {
    directory: inferRoot(facts, "directory"),
    userDirectory: inferRoot(facts, "userDirectory"),
  };
  const node = chooseNode(facts, roots);
  const host = node === undefined ? { nodeId: "", hostname: "" } : toHostName(node);
  return {
    ...host,
    ...roots,
    paths: [],
    relativePaths: [],
    movedPaths: new Map(),
    volumes: [],
    services: [],
    exempt: [],
  };
}

function listMovedPaths(
  before: StackHome,
  home: StackHome,
  { relative, data }: HomeFacts,
): StackHome["movedPaths"] {
  const moves = new Map(relative.map((it) => [resolveIn(before, it), resolveIn(home, it)]));
  const current = [...moves.values()];
  const earlier = [...before.movedPaths].map(([from, to]) => [from, moves.get(to) ?? to] as const);
  const used = [...moves].filter(
    ([from]) => before.paths.includes(from) || data.some(({ name }) => name === from),
  );
  return new Map([...earlier, ...used].filter(([from]) => !current.includes(from)));
}

/** Decides which services the leader keeps on the home's node. */
function bindServices(
  home: StackHome,
  services: readonly StackService[],
  facts: HomeFacts,
): StackHome {
  const { relative } = facts;
  const candidates = services.filter((service) => canBind(home, service, facts));
  const pinned = candidates.filter((it) => home.services.includes(it.name) && usesHostPorts(it));
  const bound = new Set(
    candidates.filter(
      (service) =>
        pinned.includes(service) ||
        relative.some((it) => it.owner.name === service.name) ||
        usesHome({ paths: home.paths, volumes: [] }, mountsOf(service)),
    ),
  );
  const volumes = new Set<string>();
  for (const service of bound) {
    for (const { source } of mountsOf(service).filter(isLocalVolume)) volumes.add(source);
    for (const other of candidates)
      if (mountsOf(other).some(({ source }) => volumes.has(source))) bound.add(other);
  }
  const own = relative.map((mount) => resolveIn(home, mount));
  const next = {
    ...home,
    paths: [...new Set([...home.paths, ...own])],
    relativePaths: [...new Set([...home.relativePaths, ...own])],
    volumes: [...volumes],
    services: pinned.map(({ name }) => name),
  };
  const absent = home.exempt.filter((name) => !services.some((it) => it.name === name));
  const free = services.filter((it) => !bound.has(it) && usesHome(next, mountsOf(it)));
  // A path that only exempt services write to leaves the home, so that it binds no service there, under any name.
  const written = free
    .flatMap(mountsOf)
    .filter((it) => !it.readonly)
    .map(hostPathOf);
  const kept = [...bound].flatMap(mountsOf).map(hostPathOf);
  const paths = next.paths.filter(
    (it) => kept.includes(it) || !own.includes(it) || !written.includes(it),
  );
  return { ...next, paths, exempt: [...absent, ...free.map(({ name }) => name)] };
}

function usesHostPorts({ spec: { endpoint, task } }: StackService): boolean {
  const isOnHost = task?.networks?.some(({ target }) => target === "host") === true;
  return isOnHost || endpoint?.ports?.some(({ publishMode }) => publishMode === "HOST") === true;
}

/** False if the file asks for other nodes, or if the service already has its data on one. */
function canBind(home: StackHome, service: StackService, facts: HomeFacts): boolean {
  const { data, present } = facts;
  if (!fitsOnOneNode(service.spec)) return false;
  const node = findHost(present.nodes, home);
  // Constraints that no node meets yet say nothing against the home.
  const eligible = present.nodes.filter((it) => isEligible(service, it));
  if (node !== undefined && eligible.length > 0 && !eligible.includes(node)) return false;
  const inherited = mountsOf(service)
    .filter((it) => !it.readonly)
    .flatMap((it) => findLastWrites(facts, service.name, hostPathOf(it)));
  const own = [...data.filter((it) => it.service === service.name), ...inherited];
  const wasExempt = own.some((it) => home.exempt.includes(it.service));
  if (!wasExempt && own.some(({ name }) => home.paths.includes(name))) return true;
  const sources = mountsOf(service).map((mount) => hostPathOf(mount) || mount.source);
  return own.every(
    ({ name, nodeId }) => !sources.includes(name) || ["", home.nodeId].includes(nodeId),
  );
}
