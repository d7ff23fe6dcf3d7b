// Runs the swarmctl commands of docs/how-to/team.md, each as the person whom the guide names.
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { TeamHosts } from "./team-hosts.ts";

const page = readFileSync("docs/how-to/team.md", "utf8");
const people = { Alice: "alice", Bob: "bob", "The job": "ci" };
/** These need real hosts or a real connection, and have tests of their own. */
const unsimulated = /^(up|context|web|route|audit|exec|logs) /;

/** The last name in bold before a block says who runs it. */
function listSteps(): readonly { line: string; by: string | undefined; fails: boolean }[] {
  return [...page.matchAll(/```sh\n([^`]*)```/g)].flatMap(({ 1: block, index }) => {
    const names = page.slice(0, index).match(/(?<=\*\*)(On \w+|Alice|Bob|The job)/g);
    return [...block.matchAll(/(?<=^|; |\$\w+ )swarmctl ([^>#\n]*)(.*)/gm)]
      .map(([, line, rest]) => ({
        line: line.trim(),
        by: people[names.at(-1)],
        fails: rest.includes("fails"),
      }))
      .filter(({ line }) => !unsimulated.test(line));
  });
}

function toProject(release: string): Record<string, string> {
  const environment = { DB_PASSWORD: "$DB_PASSWORD" };
  const services = {
    web: { image: `web:${release}`, environment, volumes: ["./data:/data"] },
    db: { image: "db:17", environment, volumes: ["pg:/pg"] },
  };
  return { "compose.yaml": JSON.stringify({ name: "notes", services, volumes: { pg: {} } }) };
}

test("the team deploys ./data without an administrator's key or an .env file", async () => {
  const hosts = new TeamHosts();
  await hosts.must("cluster update --defaults safe");
  let release = "root";
  let ownFiles: Record<string, string> = { ".env": "DB_PASSWORD=first" };
  await hosts.must("stack deploy", { files: { ...toProject(release), ...ownFiles } });
  await hosts.writeFiles("/srv/shop/data");

  const deployments: string[] = [];
  for (const { by, fails, line } of listSteps()) {
    const isDeployment = line.startsWith("deploy");
    if (isDeployment && by !== undefined) release = by;
    const files = { ...toProject(release), ...(by === undefined && ownFiles) };
    const environment = line.startsWith("stack env set") ? { DB_PASSWORD: "second" } : {};
    // The person at the terminal confirms the removal.
    const confirmed = line.startsWith("user offboard") ? `${line} --yes` : line;
    const { exitCode, output } = await hosts.attempt(confirmed, { by, environment, files });
    expect(exitCode, `${line}\n${output}`).toBe(fails ? 4 : 0);
    if (line.startsWith("stack env ls")) ownFiles = {};
    const { env, image } = hosts.service("notes_web").spec.task.container;
    if (isDeployment) deployments.push(`${by ?? "root"}: ${image} ${env}`);
  }

  expect(deployments).toEqual([
    "alice: web:alice DB_PASSWORD=first",
    "ci: web:ci DB_PASSWORD=first",
    "root: web:ci DB_PASSWORD=second",
  ]);
  expect(await hosts.must("user ls")).not.toMatch(/admin|alice/);
  expect([...hosts.seen]).toEqual(["node-2:/srv/shop/data"]);
});
