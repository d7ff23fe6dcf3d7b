// Compares the downtime of `stack deploy --adopt` with that of `docker compose down` and `up`, on a systemd host.
import { median, ratios } from "../../scripts/bench/statistics.ts";
import { say } from "../../scripts/lib/base/run.ts";
import { Notes } from "../lib/apps/notes.ts";
import { UsedServers } from "../lib/hosts/used-servers.ts";

const rounds = 5;
const servers = await UsedServers.start();
try {
  const notes = new Notes(servers);
  const run = (script: string) => () => servers.mustRun(`cd notes; ${script}`);
  await notes.start();
  await servers.mustRun("sudo swarmctl up --local");
  const restarts = [];
  const adoptions = [];
  for (let round = 1; round <= rounds; round += 1) {
    restarts.push(await notes.writeDuring(run("docker compose down; docker compose up -d")));
    adoptions.push(await notes.writeDuring(run("swarmctl stack deploy --adopt")));
    say(
      `round ${round}: Compose ${restarts.at(-1).toFixed()} ms, adoption ${adoptions.at(-1).toFixed()} ms`,
    );
    await run(
      "swarmctl stack rm notes; while docker network inspect notes_default; do sleep 1; done; docker compose up -d",
    )();
  }
  say(`median ratio: ${median(ratios(adoptions, restarts)).toFixed(2)}`);
} finally {
  await servers.destroy();
}
