// Requests for a node's local volumes. They travel like requests to its engine, but swarmd serves them itself.
import { type VolumeInspection, volumeRequestPrefix } from "@swarmkit/spec/local-data";
import type { Listener } from "@swarmkit/spec/overlay";
import { type CopyMarker, parseJson, toMarker } from "@swarmkit/spec/records";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import type { SavedTree, TreeFailure, TreeOrder } from "../model/backup-trees.ts";

/** `key` is that of the content hashes. A file's hash is cached once the file has been unchanged for `settle` ms. */
const scan = { key: "text", settle: "number", original: "flag?" } as const;
/** With a `ticket`, the data travels over a direct link to `peer`. The node dials an address, or else listens. */
const link = { ticket: "text?", peer: "text?", dial: "text?" } as const;

/** Each request's query parameters, of which those with `?` are optional. The node's handlers describe what the requests do. */
const requests = {
  export: {
    query: { trailer: "text?", strict: "flag?", report: "flag?", subpath: "text?" },
    isStream: true,
    isAudited: true,
  },
  import: { query: { replace: "flag?" }, isAudited: true },
  measure: {},
  stage: {},
  unstage: {},
  checkpoint: {},
  changes: { query: { since: "number" }, isStream: true },
  invalidate: {},
  probe: { query: { original: "flag?" }, isStream: true, isLinked: true },
  send: { query: { final: "flag?" }, isStream: true, isLinked: true, isAudited: true },
  receive: {
    query: { nosync: "flag?", idle: "number?", dense: "number?", plain: "flag?" },
    isStream: true,
    isLinked: true,
  },
  progress: {},
  digest: {},
  hash: { isScan: true },
  verify: { isScan: true },
  manifest: { isScan: true, isStream: true },
  repair: { isScan: true },
  activate: {
    query: { staging: "text", marker: "marker?", reason: "text?", operationId: "text?" },
    isAudited: true,
  },
  inspect: {
    query: {
      outer: "text?",
      size: "flag?",
      digest: "flag?",
      contents: "flag?",
      subpath: "text?",
      tasks: "flag?",
      except: "list?",
      ignore: "list?",
    },
  },
  freeze: { query: { move: "text" } },
  handover: {
    query: { move: "text", successor: "text", marker: "marker", basedOn: "text?" },
    isAudited: true,
  },
  snapshot: { query: { also: "list?" }, isAudited: true },
  save: { query: { order: "order" }, isAudited: true },
  restore: {
    query: { archive: "flag?", tree: "text?", idShift: "text?", like: "text?", room: "number?" },
    isAudited: true,
  },
  unused: {},
  track: {},
  report: { query: { keeps: "list?" } },
  scratch: { query: { bytes: "number" } },
  inert: {},
  witness: { query: { token: "text?" } },
  listeners: { query: { ports: "list" } },
} as const;

interface ParameterTypes {
  readonly flag: boolean;
  readonly text: string;
  readonly number: number;
  readonly list: readonly string[];
  readonly marker: CopyMarker;
  readonly order: TreeOrder;
}

/** The JSON that the requests return. A stream has data instead, unless it uses a link. */
interface Results {
  /** `keptAs` is the volume with the previous data, if there was any. */
  readonly activate: { readonly keptAs?: string | undefined };
  readonly import: Results["activate"];
  readonly measure: NodeTraits & VolumeSize;
  readonly stage: NodeTraits & { readonly staging: string; readonly freeBytes: number };
  /** Unix time by the node's own clock. */
  readonly checkpoint: { readonly seconds: number };
  readonly probe: { readonly bytesPerSecond: number };
  readonly receive: { readonly bytes: number };
  readonly progress: { readonly bytes: number };
  readonly digest: { readonly digest: string };
  readonly verify: { readonly digest: string };
  readonly inspect: VolumeInspection;
  readonly snapshot: { readonly stagings: readonly string[] };
  readonly save: SavedTree;
  readonly listeners: { readonly listeners: readonly Listener[] };
  /** Only a tree fails with a result. */
  readonly restore: { readonly staging: string } | TreeFailure;
}

type Requests = typeof requests;
type Kind = keyof ParameterTypes;
type Kinds = Readonly<Record<string, Kind | `${Kind}?`>>;

type Query<Given> = {
  readonly [Name in keyof Given as Given[Name] extends Kind
    ? Name
    : never]: ParameterTypes[Given[Name] & Kind];
} & {
  readonly [Name in keyof Given as Given[Name] extends Kind ? never : Name]?:
    | (Given[Name] extends `${infer Optional extends Kind}?` ? ParameterTypes[Optional] : never)
    | undefined;
};

export type VolumeOperation = keyof Requests;
export type StreamOperation = {
  [Name in VolumeOperation]: Requests[Name] extends { isStream: true } ? Name : never;
}[VolumeOperation];
export type ScanQuery = Query<typeof scan>;

export type VolumeQuery<Name extends VolumeOperation> = Query<
  Requests[Name] extends { query: infer Given } ? Given : unknown
> &
  (Requests[Name] extends { isLinked: true } ? Query<typeof link> : unknown) &
  (Requests[Name] extends { isScan: true } ? ScanQuery : unknown);

export type VolumeResult<Name extends VolumeOperation> = Name extends keyof Results
  ? Results[Name]
  : unknown;

interface Declaration {
  readonly query?: Kinds;
  readonly isStream?: boolean;
  readonly isLinked?: boolean;
  readonly isScan?: boolean;
  readonly isAudited?: boolean;
}

const declarations: Readonly<Record<VolumeOperation, Declaration>> = requests;

export interface VolumeAction {
  readonly operation: VolumeOperation;
  readonly volume: string;
  readonly isAudited: boolean;
}

/** Stands in for the volume in a request that concerns the whole node. */
export const reportVolume = "swarmkit.report";

export interface VolumeSize {
  /** Disk usage, without the holes of sparse files. */
  readonly bytes: number;
  readonly apparentBytes: number;
  /** Whether no file has holes. Earlier releases do not say. */
  readonly isDense?: boolean;
}

/** What the leader must know about both ends of a move. */
interface NodeTraits {
  readonly idShift: string;
  /** Whether the node serves `hash`, `verify`, `manifest` and `repair`. Version 0.3.0 does not. */
  readonly verifiesContents?: boolean;
  /** Whether the node serves `probe`, and can send and receive over a direct link. */
  readonly hasLinks?: boolean;
}

/** Part of the error of a request whose direct link did not open, or broke. */
export const linkFailure = "the connection between the nodes failed";

/** Part of the error of a `send` or `receive` that failed for a reason that another pass can resolve. */
export const partialTransfer = "some files were not copied";

/** Begins the names of a verification's volumes. A node keeps them only while the leader repeats its `scratch` request. */
export const scratchPrefix = "swarmkit-verify.";
/** Begins the names of the copies that a manager unpacks for a restore on another node. */
export const relayPrefix = "swarmkit-relay.";

/** Begins the name of the temporary file that shows which nodes share a directory. */
export const witnessPrefix = ".swarmkit-witness-";

/** File times come from a coarse clock, and some file systems store whole seconds. */
const timeMarginSeconds = 2;

/** Returns a time in Unix seconds that is before the ctime of every write from `now` on. */
export function toCheckpoint(now: Millis): number {
  return Math.floor(now / 1000) - timeMarginSeconds;
}

/** The engine's rule for the names of local volumes. */
const namePattern = "[a-zA-Z0-9][\\w.-]+";
const pathPattern = new RegExp(`^${volumeRequestPrefix}(${namePattern})/([a-z]+)$`);
const wholeNamePattern = new RegExp(`^${namePattern}$`);

export function isVolumeName(name: string): boolean {
  return wholeNamePattern.test(name);
}

/** `path` is decoded and has no query. Returns undefined if it is not a valid volume request. */
export function readVolumeRequest(method: string, path: string): VolumeAction | undefined {
  const [, volume, name = ""] = pathPattern.exec(path) ?? [];
  if (method !== "POST" || volume === undefined || !Object.hasOwn(requests, name)) return undefined;
  const operation = name as VolumeOperation;
  return { operation, volume, isAudited: declarations[operation].isAudited ?? false };
}

/** Each returns undefined for an invalid value. */
const readers: {
  readonly [Name in Kind]: (first: string, all: string[]) => ParameterTypes[Name] | undefined;
} = {
  flag: () => true,
  text: (text) => text,
  number: (text) => (/^\d+(\.\d+)?$/.test(text) ? Number(text) : undefined),
  list: (_, all) => all,
  marker: (text) => {
    const fields = parseObject(text);
    return fields && toMarker(fields);
  },
  order: (text) => parseObject(text) as TreeOrder | undefined,
};

function parseObject(text: string): object | undefined {
  const value = parseJson(text);
  return typeof value === "object" && value !== null ? value : undefined;
}

/** `valuesOf` returns the decoded values of a parameter. Unknown parameters are ignored, since a later release may add some. */
export function readVolumeQuery<Name extends VolumeOperation>(
  operation: Name,
  valuesOf: (parameter: string) => string[],
): Outcome<VolumeQuery<Name>> {
  const { query, isLinked, isScan } = declarations[operation];
  const kinds: Kinds = { ...query, ...(isLinked && link), ...(isScan && scan) };
  const fields: Record<string, unknown> = {};
  for (const [name, kind] of Object.entries(kinds)) {
    const values = valuesOf(name);
    const [first] = values;
    if (first === undefined && kind.endsWith("?")) continue;
    if (first !== undefined) fields[name] = readers[kind.replace("?", "") as Kind](first, values);
    if (fields[name] === undefined)
      return refuse("invalid-argument", `parameter ${name} is missing or invalid`);
  }
  return succeed(fields as VolumeQuery<Name>);
}

/** The HTTP status of an `inspect` request for a path on a dead mount. Earlier releases answer 500, as for any failure. */
export const deadMountStatus = 424;
