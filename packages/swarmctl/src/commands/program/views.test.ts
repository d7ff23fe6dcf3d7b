// Every command as its users see it: on a wide terminal, on an ordinary one, in a pipe, and as JSON.

import { expect, test } from "vitest";
import { commandArguments } from "../../testing/command-arguments.ts";
import { listCommands } from "../../testing/list-commands.ts";
import { type RunOptions, runSwarmctl } from "../../testing/run-swarmctl.ts";
import { smallBackups } from "../../testing/small-backups.ts";
import { smallOneOffs } from "../../testing/small-one-offs.ts";
import { smallProject } from "../../testing/small-project.ts";
import { smallCanaries, smallReleases } from "../../testing/small-releases.ts";
import { smallSwarm } from "../../testing/small-swarm.ts";
import { smallTeam } from "../../testing/small-team.ts";

function onTerminal(columns: number): RunOptions {
  const terminal = { columns, rows: 24 };
  return { isTerminal: true, columns, terminal, showTop: async () => undefined };
}

const compose = "services: {web: {image: 'busybox:1.37', ports: ['8080:80']}}";
const files = new Map([
  ["/shop/compose.yaml", Buffer.from(compose)],
  ["/shop/own.pem", Buffer.from("PEM")],
]);

const releaseCommands =
  /^job |^rollback|^service (?:history|pause|promote|rebalance|resume)|^stack (?:history|rollback)/;

/** The small swarm's services are in no stack, so these commands run outside the project. */
const usesFullNames = /^(?:exec|logs|ps|restart|rollback|run|start|stop)$/;

const views: readonly (readonly [string, string, RunOptions])[] = [
  ["On a terminal of 160 columns", "", onTerminal(160)],
  ["On a terminal of 80 columns", "", onTerminal(80)],
  ["In a pipe", "", {}],
  ["As JSON", " --format json", {}],
];

const labels = { kind: "port", name: "8080", stack: "shop", creator: "ci", isIdle: "true" };
const withClaim = {
  ...smallSwarm,
  ListResources: () => ({ resources: [{ annotations: { labels } }] }),
  RemoveResource: () => ({}),
};

function chooseHandlers(words) {
  if (words.startsWith("backup ")) return smallBackups();
  if (/^(?:cluster token |user |login-rule |node-group |notify |web link|whoami)/.test(words))
    return smallTeam;
  if (["run", "service run", "task debug"].includes(words)) return smallOneOffs();
  if (words === "stack resources" || words === "stack release") return withClaim;
  if (/^stack (?:env|files) /.test(words)) return { ...smallReleases, ...smallProject };
  if (words === "stack promote") return smallCanaries;
  return releaseCommands.test(words) ? smallReleases : smallSwarm;
}

test.each(await listCommands())(
  "$words renders correctly in every output mode",
  async ({ words, command }) => {
    const line = `${words} ${commandArguments[words] ?? ""}`.trimEnd();
    const seen: string[] = [];
    const texts: string[] = [];
    for (const [title, flags, options] of views) {
      if (flags !== "" && command.flags["format"] === undefined) continue;
      const run = await runSwarmctl(line + flags, {
        handlers: chooseHandlers(words),
        files: new Map(usesFullNames.test(words) ? [] : files),
        ...options,
      });
      const errors = run.stderr.replace(/^(?=.)/gm, "stderr: ").replaceAll("\u001b", "<ESC>");
      const output = run.stdout.replace(/^(SWMCRED-1-)[\w-]+$/m, "$1<RANDOM>");
      const text = `$ swarmctl ${line}${flags}\n${output}${errors}`;
      texts.push(seen.includes(text) ? `${title}: the same\n` : `${title}\n${text}`);
      seen.push(text);
    }
    const path = `../../../testdata/views/${words.replaceAll(" ", "-")}.txt`;
    await expect(texts.join("\n")).toMatchFileSnapshot(path);
  },
);
