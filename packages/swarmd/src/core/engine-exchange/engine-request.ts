// The allowlist of Docker API requests that can be proxied to a node's engine. Nodes reject all other requests, and
// managers use the same table to decide what to log about a request.

import {
  type ProjectOperation,
  projectOperations,
  projectRequestPrefix,
} from "@swarmkit/spec/local-data-operations";
import { wireTexts } from "@swarmkit/spec/text";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { readVolumeRequest, type VolumeOperation } from "../local-data/volume-request.ts";
import { readForwardRequest } from "./forward-request.ts";

/** An allowed request. */
export interface EngineAction {
  /** The normalized path to send to the engine, so that the path sent is exactly the one that was checked. */
  readonly path: string;
  /** The operation as named in the Docker API reference, without object names, such as "POST containers/stop". */
  readonly name: string;
  /** The container, exec instance, image, volume or network that the request refers to. Empty if there is none. */
  readonly target: string;
  /** True if the request changes state or runs a command, and should therefore be logged for auditing. */
  readonly isChange: boolean;
  /** Set if swarmd serves the request itself. */
  readonly volumeOperation?: VolumeOperation;
  readonly projectOperation?: ProjectOperation;
  /** Set for a forwarded connection, which swarmd also serves itself. */
  readonly forwardedPort?: number;
}

type Method = "GET" | "HEAD" | "POST" | "PUT" | "DELETE";

/** In `paths`, `*` matches a name, and `**` matches a name that may contain slashes, such as an image name. */
interface Rule {
  readonly methods: readonly Method[];
  readonly paths: readonly string[];
  readonly isChange: boolean;
}

const rules: readonly Rule[] = [
  {
    methods: ["GET"],
    paths: [
      "info",
      "version",
      "events",
      "system/df",
      "containers/json",
      "exec/*/json",
      ...["json", "logs", "top", "stats", "archive", "export", "changes"].map(
        (what) => `containers/*/${what}`,
      ),
      // swarmd answers this one itself, because the container does not exist yet.
      "containers/*/pull",
      "images/json",
      "images/get",
      "images/**/get",
      "images/**/json",
      "images/**/history",
      "volumes",
      "volumes/*",
      "networks",
      "networks/*",
    ],
    isChange: false,
  },
  { methods: ["HEAD"], paths: ["containers/*/archive"], isChange: false },
  {
    methods: ["POST"],
    paths: ["containers/*/wait", "containers/*/resize", "exec/*/resize"],
    isChange: false,
  },
  {
    methods: ["POST"],
    paths: [
      ...["attach", "exec", "start", "stop", "kill", "restart", "pause", "unpause"].map(
        (what) => `containers/*/${what}`,
      ),
      "containers/create",
      "containers/*/rename",
      "containers/*/update",
      "exec/*/start",
      "images/create",
      "images/load",
      "images/prune",
      "images/**/tag",
      "networks/*/connect",
      "networks/*/disconnect",
      "volumes/create",
      "volumes/prune",
    ],
    isChange: true,
  },
  { methods: ["PUT"], paths: ["containers/*/archive"], isChange: true },
  { methods: ["DELETE"], paths: ["containers/**", "images/**", "volumes/*"], isChange: true },
];

/** A rule's path, compiled for matching. */
interface Route {
  readonly method: string;
  readonly pattern: RegExp;
  readonly name: string;
  readonly isChange: boolean;
}

const routes: readonly Route[] = rules.flatMap(({ methods, paths, isChange }) =>
  methods.flatMap((method) =>
    paths.map((path) => ({
      method,
      pattern: new RegExp(`^${path.replace("**", "(.+)").replace("*", "([^/]+)")}$`),
      name: `${method} ${path.replace(/\/\*+/, "")}`,
      isChange,
    })),
  ),
);

/** Matches the API version, which engines accept as the first path segment. */
const versionForm = /^v\d+(\.\d+)*$/;

const projectPath = new RegExp(`^${projectRequestPrefix}([\\w-]+)/([a-z]+)$`);

/** Identifies a request, and rejects it if it is not on the allowlist. The path may include a query string. */
export function readEngineRequest(method: string, pathAndQuery: string): Outcome<EngineAction> {
  const [path = "", ...queries] = pathAndQuery.split("?");
  const parts = toParts(path);
  if (parts === undefined || /[^\x21-\x7e]/.test(pathAndQuery)) {
    return refuse("invalid-argument", `${JSON.stringify(path)} is not a valid Docker API path`);
  }
  const forward = readForwardRequest(method, pathAndQuery);
  if (forward !== undefined) {
    const { container: target, port: forwardedPort } = forward;
    return succeed({
      path,
      name: "POST containers/forward",
      target,
      isChange: true,
      forwardedPort,
    });
  }
  const ofVolume = readVolumeRequest(method, `/${parts.join("/")}`);
  if (ofVolume !== undefined) {
    const { operation: volumeOperation, volume: target, isAudited: isChange } = ofVolume;
    const name = `volumes/${volumeOperation}`;
    return succeed({ path: pathAndQuery, name, target, isChange, volumeOperation });
  }
  const [, project, operation] = projectPath.exec(`/${parts.join("/")}`) ?? [];
  const projectOperation = projectOperations.find((known) => known === operation);
  if (method === "POST" && project !== undefined && projectOperation !== undefined) {
    const name = `projects/${projectOperation}`;
    return succeed({
      path,
      name,
      target: project,
      // A release only anticipates what follows from the removal of the stack.
      isChange: !["files", "renew", "release"].includes(projectOperation),
      projectOperation,
    });
  }
  const version = versionForm.test(parts[0] ?? "") ? parts.slice(0, 1) : [];
  const plain = parts.slice(version.length).join("/");
  const route = routes.find((each) => each.method === method && each.pattern.test(plain));
  if (route === undefined) {
    const message = `${method} /${plain} ${wireTexts.notProxied.format()}`;
    return refuse("permission-denied", message);
  }
  const query = queries.join("?");
  const safePath = `/${parts.map(encodeURIComponent).join("/")}`;
  return succeed({
    path: query === "" ? safePath : `${safePath}?${query}`,
    name: route.name,
    target: route.pattern.exec(plain)?.[1] ?? pulledImage(route.name, query),
    isChange: route.isChange,
  });
}

/** Returns the decoded path segments, or undefined if an engine might interpret the path differently. */
function toParts(path: string): readonly string[] | undefined {
  let clear: string;
  try {
    clear = decodeURIComponent(path);
  } catch {
    return undefined;
  }
  if (!clear.startsWith("/") || /[\\\p{Cc}]/u.test(clear)) return undefined;
  const parts = clear.slice(1).split("/");
  return parts.some((part) => ["", ".", ".."].includes(part)) ? undefined : parts;
}

/** For an image pull, the image name is in the query string. */
function pulledImage(name: string, query: string): string {
  if (name !== "POST images/create") return "";
  const image = /(?:^|&)fromImage=([^&]*)/.exec(query)?.[1] ?? "";
  return image.replaceAll(/%2f/gi, "/").replaceAll(/%3a/gi, ":");
}
