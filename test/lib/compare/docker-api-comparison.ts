// Runs the same Docker CLI commands against a stock dockerd and our Docker API, and compares the exit status, the
// output and every JSON field.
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
  /** `status`, `errors`, `output`, or a JSON path such as `[0].Spec.Name`. */
  readonly setting: string;
  /** Docker's value, or undefined if it has none. */
  readonly left: string | undefined;
  readonly right: string | undefined;
}

/** Runs a page's commands, compares each result and cleans up. */
export async function compareAnswers(
  world: DockerApiTwins,
  page: Page,
): Promise<readonly AnswerDifference[]> {
  const differences: AnswerDifference[] = [];
  for (const line of linesOf(page)) {
    if (page.runs !== false && showsTasks.test(line)) await settle(world, isQuiet);
    // Finishing an update changes the service's version, which would make a concurrent deployment fail.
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
    // If the client rejected the command, all other differences are a consequence of that.
    const isRefused = needsNewerEngine.test(left["errors"] ?? "");
    differences.push(...found.filter(({ setting }) => !isRefused || setting === "errors"));
  }
  await Promise.all(world.both.map(clear));
  return differences;
}

/** Commands that show task state, so that both swarms must converge first. */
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

/** Whether all tasks marked for shutdown have stopped and all tasks marked for removal are gone. */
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

/** The Docker CLI processes labels and the parts of a stack in arbitrary order. */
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

/** Sends a raw request, written as `POST /path BODY`, that the Docker CLI would not send in this form. */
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

/** Parses a JSON document or JSON lines. Returns undefined for other text. */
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

/** Fields that are unique to each object, process or swarm. */
const own = /\.(Version\.Index|PID|CertIssuer\w+|time|timeNano|vxlanid_list)$/;

/** Flattens a value into paths. Keeps `null`, `{}` and `[]`, because clients distinguish them from missing fields. */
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
  // Addresses in automatically assigned subnets.
  [/\b10\.0\.\d+\.\d+\b/g, "<address>"],
  // Progress output, which depends on timing.
  [/^(overall progress: .*|verify: .*|\d+\/\d+: .*|\s*)\n/gm, ""],
  [/ +/g, " "],
  [/ $/gm, ""],
];

/** Normalizes column widths and the values that always differ between swarms. */
export function makeAlike(text: string): string {
  return alike.reduce((result, [found, word]) => result.replace(found, word), text).trim();
}

/** Excludes the ingress network, which is never removed. */
const listNetworks = `docker network ls --filter driver=overlay --format '{{.Name}}' | grep -v '^ingress$'`;
const clearing = `
for id in $(docker service ls -q); do docker service rm "$id"; done
for id in $(docker secret ls -q); do docker secret rm "$id"; done
for id in $(docker config ls -q); do docker config rm "$id"; done
for name in $(${listNetworks}); do docker network rm "$name"; done`;

/** Waits for networks to disappear: an engine keeps a network, and reserves its name, while a container is attached. */
async function clear({ type }: ClientOfSwarm): Promise<void> {
  await type(clearing);
  const areGone = async (): Promise<true | undefined> =>
    (await type(listNetworks)).stdout === "" ? true : undefined;
  await waitUntil(areGone, { what: "all networks to be gone", timeoutMs: settleTimeoutMs });
}
