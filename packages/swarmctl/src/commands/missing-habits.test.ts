// What people type who know Docker: each is taken, and the manager is asked for what Docker means by it.
import { expect, test } from "vitest";
import { runSwarmctl, transcribe } from "../testing/run-swarmctl.ts";
import { smallSwarm } from "../testing/small-swarm.ts";
import { storingCluster } from "../testing/storing-cluster.ts";

const files = new Map([
  ["./key.pem", Buffer.from("hush")],
  ["-", Buffer.from("from a pipe")],
  ["shop.env", Buffer.from("COLOUR=red\n")],
  ["/shop/compose.yaml", Buffer.from("services: {web: {image: 'shop:1'}}")],
]);
const handlers = { ...smallSwarm, createService: () => ({ service: { id: "newid" } }) };
const options = { handlers, files, logins: { "r.example": "login" }, environment: {} };

const lines = [
  "service create -d --with-registry-auth r.example/shop:1",
  "service create -d --user 1000 --workdir /srv --read-only --stop-grace-period 3s --cap-add NET_ADMIN shop:1",
  "service create -d --health-cmd true --mount type=volume,src=data,dst=/data shop:1",
  "service create -d --dns 10.0.0.53 --host db:10.0.0.5 --placement-pref spread=node.labels.rack shop:1",
  "service create -d --container-label a=b --env-file shop.env shop:1",
  "service create -d -p 8080:80 --publish published=8443,target=443 shop:1",
  "service create -d -e A=1,2 -l tier=front -t --entrypoint 'sh -c' shop:1 'exec web'",
  "service create -d --limit-memory 1g --limit-cpu 2 --reserve-memory 64m --reserve-cpu .5 shop:1",
  "service create -d shop:1 web --port 80",
  "network create back",
  "volume create --driver csi.example goods",
  "secret create pem ./key.pem",
  "secret create piped -",
  "config create site2 ./key.pem",
  "service update -d --env-add A=2 --label-add tier=back --secret-add key --publish-add 81:80 web",
  "service update -d --env-rm A --label-rm tier --secret-rm key --publish-rm 80 web",
  "service ls --filter name=web --format '{{.Name}}'",
  "service ps --no-trunc web",
  "service update -d --rollback web",
  "node update --availability drain manager-1",
  "node inspect self --format '{{.Description.Hostname}}'",
  "service logs -n 2 web",
  "service create -d --restart-condition on-failure shop:1",
  "swarm join-token --rotate worker",
  "service scale -d web 5",
  "--version",
];

test("common Docker command lines behave as in Docker", async () => {
  const transcript = await transcribe(lines, options);
  expect(transcript).not.toContain("exit code");
  await expect(transcript).toMatchFileSnapshot("../../testdata/missing-habits.txt");
});

test("stack deploy takes its file after -c", async () => {
  const line = "stack deploy -d -c compose.yaml shop";
  const { exitCode, stdout } = await runSwarmctl(line, { files, handlers: storingCluster({}) });
  expect([exitCode, stdout]).toEqual([0, expect.stringContaining("Creating service shop_web")]);
});

test("creating a local volume suggests service create --volume", async () => {
  const run = await runSwarmctl("volume create goods", options);
  expect(run.stderr).toContain("swarmctl service create --volume goods:/data");
});
