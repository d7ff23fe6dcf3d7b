// The same lines typed at Docker's client for a stock dockerd and for our Docker API: what is different in the exit
// status, in what is printed and in every field of JSON.
import { ask } from "../../../packages/swarmd/src/shell/docker-api/testing/docker-api-world.ts";
import { waitUntil } from "../../../scripts/lib/base/run.ts";
import type { ControlCaller } from "../../../scripts/lib/swarm/control-caller.ts";
import type { ClientOfSwarm, DockerApiTwins } from "../docker/docker-api-twins.ts";
import { needsNewerEngine } from "./docker-api-reasons.ts";
import { linesOf, type Page } from "./docker-manual.ts";
import { isSettled, isWanted } from "./settled-swarm.ts";

const settleTimeoutMs = 90_000;

export interface AnswerDifference {
  readonly line: string;
  /** `status`, `errors`, `output`, or a field of JSON as `[0].Spec.Name`. */
  readonly setting: string;
  /** Docker's; undefined where it has no such thing. */
  readonly left: string | undefined;
  readonly right: string | undefined;
}

/** Types a page's lines, compares what comes of each, and removes what they have made. */
export async function compareAnswers(
  world: DockerApiTwins,
  page: Page,
): Promise<readonly AnswerDifference[]> {
  const differences: AnswerDifference[] = [];
  for (const line of linesOf(page)) {
    if (page.runs !== false && showsTasks.test(line)) await settle(world, isQuiet);
    // A service changes for the last time when its update ends, and one who had read it before is refused.
    if (line.startsWith("docker stack deploy")) await settle(world, isUpdated);
    const [left = {}, right = {}] = await Promise.all(
      world.both.map(async (client) => {
        const request = /^(?<method>[A-Z]+) (?<path>\S+)(?: (?<body>.*))?$/.exec(line)?.groups;
        return request === undefined
          ? describe(await client.type(line))
          : await describeAnswer(client.socketPath, request);
      }),
    );
    const found = compareFields(line, left, right);
    // All else follows from this one.
    const isRefused = needsNewerEngine.test(left["errors"] ?? "");
    differences.push(...found.filter(({ setting }) => !isRefused || setting === "errors"));
  }
  await Promise.all(world.both.map(clear));
  return differences;
}

/** Lists show the tasks as they are, so these have to be where they are going. */
const showsTasks = /^docker (\w+ (ls|list|ps|logs|services)\b|info|events|inspect)/;

async function settle(
  { both }: DockerApiTwins,
  isOver: (caller: ControlCaller) => Promise<boolean>,
): Promise<void> {
  const check = async (): Promise<true | undefined> => {
    const states = await Promise.all(
      both.map(async ({ caller }) => (await isSettled(caller)) && (await isOver(caller))),
    );
    return states.every(Boolean) ? true : undefined;
  };
  await waitUntil(check, {
    what: "both swarms to do as they were told",
    timeoutMs: settleTimeoutMs,
  });
}

/** Whether all tasks have ended that are to end, and gone that are to go: lists still have them until then. */
async function isQuiet(caller: ControlCaller): Promise<boolean> {
  const { tasks } = await caller.must("ListTasks", {});
  return tasks.every(
    (task) => isWanted(task) || (task.status.state !== "RUNNING" && task.desiredState !== "REMOVE"),
  );
}

async function isUpdated(caller: ControlCaller): Promise<boolean> {
  const { services } = await caller.must("ListServices", {});
  return services.every(({ updateStatus }) => updateStatus?.state !== "UPDATING");
}

type Fields = Readonly<Record<string, string>>;

/** Docker's client goes through labels, and through the parts of a stack, in any order. */
const unordered = /^docker stack |\.Labels\b/;

function compareFields(line: string, left: Fields, right: Fields): readonly AnswerDifference[] {
  const names = new Set([...Object.keys(left), ...Object.keys(right)]);
  const wordsOf = (text = ""): string =>
    text
      .split(/[\s,"]+/)
      .sort()
      .join(" ");
  const isUnordered = (name: string): boolean =>
    name === "output" ? unordered.test(line) : name.endsWith(".Labels");
  const isSame = (name: string): boolean =>
    left[name] === right[name] ||
    (isUnordered(name) && wordsOf(left[name]) === wordsOf(right[name]));
  const different = [...names].filter((name) => !isSame(name));
  return different.map((name) => ({ line, setting: name, left: left[name], right: right[name] }));
}

interface Ended {
  readonly status: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

function describe({ status, stderr, stdout }: Ended): Fields {
  const documents = readDocuments(stdout);
  const output = documents === undefined ? { output: makeAlike(stdout) } : flatten("", documents);
  return { status: String(status), errors: makeAlike(stderr), ...output };
}

/** Headers that clients read. */
const headers = ["content-type", "docker-experimental", "ostype", "pragma", "swarm"];

/** Of a request that Docker's client does not make, or not in this way: `POST /path BODY`. */
async function describeAnswer(
  socketPath: string,
  { body, method = "", path = "" }: Readonly<Record<string, string | undefined>>,
): Promise<Fields> {
  const answer = await ask(socketPath, {
    method,
    path: encodeURI(path),
    ...(body !== undefined && { body }),
  });
  const found = headers.map((name) => [name, String(answer.headers[name])]);
  const documents = readDocuments(answer.text);
  const output =
    documents === undefined ? { output: makeAlike(answer.text) } : flatten("", documents);
  return { status: String(answer.status), ...Object.fromEntries(found), ...output };
}

/** JSON as a whole or a document a line; undefined for another text. */
function readDocuments(text: string): unknown {
  if (!/^[[{]/.test(text)) return undefined;
  try {
    return JSON.parse(text);
  } catch {
    try {
      return text.trim().split("\n").map(parse);
    } catch {
      return undefined;
    }
  }
}

function parse(text: string): unknown {
  return JSON.parse(text);
}

/** What every object, process or swarm has for itself. */
const own = /\.(Version\.Index|PID|CertIssuer\w+|time|timeNano|vxlanid_list)$/;

/** Each value by its place; `null`, `{}` and `[]` are values, too, as clients tell them from nothing. */
function flatten(place: string, value: unknown): Fields {
  const isEmpty = typeof value !== "object" || value === null || Object.keys(value).length === 0;
  if (isEmpty) return { [place]: own.test(place) ? "<own>" : makeAlike(JSON.stringify(value)) };
  const parts = Object.entries(value).map(([name, part]) =>
    flatten(Array.isArray(value) ? `${place}[${name}]` : `${place}.${makeAlike(name)}`, part),
  );
  return Object.assign({}, ...parts);
}

const alike: readonly (readonly [RegExp, string])[] = [
  [/-----BEGIN CERTIFICATE-----[^"]*?-----END CERTIFICATE-----(\\n|\n)?/g, "<certificate>"],
  [/SWM(TKN|KEY)-1-[\w+/-]+/g, "<token>"],
  [/\b(sha256:)?[0-9a-f]{64}\b/g, "<digest>"],
  [/\b(?=\d*[a-z])(?:[0-9a-z]{25}|[0-9a-z]{12})\b/g, "<id>"],
  [/\b\d{4}-\d\d-\d\d[T ][\d:.]+(?:Z| \+0000 (?:UTC|utc))/g, "<time>"],
  [/\b(?:[Ll]ess than a second|About a minute|\d+ (?:second|minute)s?) ago\b/g, "<ago>"],
  [/:(?:2377|4242)\b/g, ":<port>"],
  // Networks without a subnet of their own.
  [/\b10\.0\.\d+\.\d+\b/g, "<address>"],
  // How far a service is, which depends on the moment.
  [/^(overall progress: .*|verify: .*|\d+\/\d+: .*|\s*)\n/gm, ""],
  [/ +/g, " "],
  [/ $/gm, ""],
];

/** The text without what no two swarms have in common, and without the width of columns. */
export function makeAlike(text: string): string {
  return alike.reduce((result, [found, word]) => result.replace(found, word), text).trim();
}

/** The swarm's own network for published ports stays. */
const listNetworks = `docker network ls --filter driver=overlay --format '{{.Name}}' | grep -v '^ingress$'`;
const clearing = `
for id in $(docker service ls -q); do docker service rm "$id"; done
for id in $(docker secret ls -q); do docker secret rm "$id"; done
for id in $(docker config ls -q); do docker config rm "$id"; done
for name in $(${listNetworks}); do docker network rm "$name"; done`;

/** Engines have a network for as long as a container is in it, and take no other one with its name. */
async function clear({ type }: ClientOfSwarm): Promise<void> {
  await type(clearing);
  const areGone = async (): Promise<true | undefined> =>
    (await type(listNetworks)).stdout === "" ? true : undefined;
  await waitUntil(areGone, { what: "all networks to be gone", timeoutMs: settleTimeoutMs });
}
