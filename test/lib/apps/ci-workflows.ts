// Reads the manual's workflows, and finds the scripts that each CI system would run for an event.
import { readFileSync } from "node:fs";
import { parse } from "yaml";

export type Variables = Readonly<Record<string, string>>;
export type Trigger = "pull request" | "fork" | "push" | "manual";

export interface Step {
  readonly script: string;
  readonly env: Variables;
}

export interface Run {
  readonly trigger: Trigger;
  /** The repository's variables and secrets, and the input `REVISION`. */
  readonly settings: Variables;
  /** The environment of a GitHub job that may request an ID token. */
  readonly tokenRequest: Variables;
  signToken(audience: string): Promise<string>;
}

interface GithubJob {
  readonly if: string;
  readonly permissions?: Variables;
  readonly steps: readonly { if?: string; run?: string; env?: Variables }[];
}

interface GitlabJob {
  readonly rules?: readonly { if: string; when?: string }[];
  readonly script: readonly string[];
}

const manual = readFileSync(new URL("../../../docs/how-to/ci.md", import.meta.url), "utf8");

/** Returns the first code block that contains `text`. */
export function findBlock(text: string): string {
  const blocks = [...manual.matchAll(/^```\w+\n(.*?)^```$/gms)];
  const found = blocks.find(([block]) => block.includes(text))?.[1];
  if (found === undefined) throw new Error(`the manual has no code block with ${text}`);
  return found;
}

export async function listGithubSteps({ settings, tokenRequest, trigger }: Run): Promise<Step[]> {
  const workflow = parse(findBlock(".github/workflows"));
  const event =
    trigger === "push" ? trigger : trigger === "manual" ? "workflow_dispatch" : "pull_request";
  if (!(event in workflow.on)) return [];
  const context = {
    ...settings,
    "github.event_name": event,
    "github.ref": event === "pull_request" ? "refs/pull/1/merge" : "refs/heads/main",
    "github.repository": "acme/shop",
    "github.event.pull_request.head.repo.full_name":
      trigger === "fork" ? "other/shop" : "acme/shop",
    "inputs.revision": settings["REVISION"] ?? "",
  };
  const expand = (env: Variables): Variables =>
    Object.fromEntries(
      Object.entries(env).map(([name, value]) => [
        name,
        value.replace(/\$\{\{ (\S+) \}\}/g, (_, term) => evaluate(term, context)),
      ]),
    );
  const jobs = Object.values<GithubJob>(workflow.jobs).filter((job) => holds(job.if, context));
  return jobs.flatMap(({ permissions, steps }) =>
    steps.flatMap(({ if: condition, env, run }) => {
      if (run === undefined || (condition && !holds(condition, context))) return [];
      const token = permissions?.["id-token"] === "write" && tokenRequest;
      return {
        script: run,
        env: expand({ GITHUB_ACTIONS: "true", ...token, ...workflow.env, ...env }),
      };
    }),
  );
}

export async function listGitlabSteps({ settings, signToken, trigger }: Run): Promise<Step[]> {
  const pipeline = parse(findBlock(".gitlab-ci.yml"));
  const isMain = trigger === "push" || trigger === "manual";
  const context = {
    ...settings,
    CI_PIPELINE_SOURCE: isMain ? "push" : "merge_request_event",
    CI_COMMIT_BRANCH: isMain ? "main" : "",
    CI_MERGE_REQUEST_PROJECT_ID: "20",
    CI_MERGE_REQUEST_SOURCE_PROJECT_ID: trigger === "fork" ? "21" : "20",
  };
  const steps: Step[] = [];
  for (const [job, { rules, script }] of Object.entries<GitlabJob>(pipeline)) {
    const rule = rules?.find((it) => holds(it.if, context));
    if (rule === undefined || (rule.when === "manual") !== (trigger === "manual")) continue;
    const env: Record<string, string> = { ...context };
    for (const [name, { aud }] of Object.entries<{ aud: string }>(pipeline[job].id_tokens ?? {}))
      env[name] = await signToken(evaluate(aud, context));
    const lines = ["set -o pipefail", ...pipeline.default.before_script, ...script];
    steps.push({ script: lines.join("\n"), env });
  }
  return steps;
}

/** Supports only `==` and `&&`, and throws for any other operator. */
function holds(condition: string, context: Variables): boolean {
  return condition.split(" && ").every((comparison) => {
    const [left = "", right = ""] = comparison.split(" == ");
    return evaluate(left, context) === evaluate(right, context);
  });
}

function evaluate(term: string, context: Variables): string {
  const value =
    /^['"](\S*)['"]$/.exec(term)?.[1] ?? context[term.replace(/^(\$|vars\.|secrets\.)/, "")];
  if (value === undefined) throw new Error(`cannot evaluate ${term}`);
  return value;
}
