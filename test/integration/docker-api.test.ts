// Compares the Docker CLI's results on our Docker API and a stock dockerd. `pnpm compare-docker-api` runs the full set.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { files, pages } from "../lib/compare/docker-api-commands.ts";
import { compareAnswers } from "../lib/compare/docker-api-comparison.ts";
import { findApiReason } from "../lib/compare/docker-api-reasons.ts";
import { DockerApiTwins } from "../lib/docker/docker-api-twins.ts";
import { everyField } from "../lib/specs/every-field.ts";

const title = "the Docker API with the Docker CLI";
const isPossible = hasGoEngine("docker-api.test.ts") && hasNetworkLabFor(title);
const quickPages = pages.filter(({ name }) => ["stack", "requests"].includes(name));
const image = "localhost:5000/shop:1";

let world: DockerApiTwins;

describe.runIf(isPossible)(title, () => {
  beforeAll(async () => {
    world = await DockerApiTwins.start(files);
  });
  afterAll(() => world?.destroy());

  test.each(quickPages)("$name commands get the same responses as from dockerd", async (page) => {
    const differences = await compareAnswers(world, page);
    const unexplained = differences.filter((each) => findApiReason(each) === undefined);
    expect(unexplained).toEqual([]);
  });

  test("an update without changes keeps the tasks of a service created through the Control API", async () => {
    await createWithEveryField();
    await typeOurs("docker service update --quiet every");
    const before = await listTasks();
    expect(before).toHaveLength(1);
    for (const version of ["1.24", "1.40", "1.41"]) {
      await typeOurs(`DOCKER_API_VERSION=${version} docker service update --quiet every`);
    }
    await typeOurs("docker service update --quiet --label-add a=b every");
    expect(await listTasks()).toEqual(before);
  });
});

/** Docker's client sorts some lists whenever it updates a service. */
const unsorted = {
  env: ["SIZE=9", "COLOUR=red"],
  groups: ["1001", "33"],
  hosts: ["192.0.2.2 shop", "192.0.2.1 db"],
  dnsConfig: { nameservers: ["192.0.2.53", "192.0.2.2"], search: ["shop.example", "example"] },
  capabilityAdd: ["CAP_SYS_TIME", "CAP_NET_ADMIN"],
  ulimits: [
    { name: "nproc", soft: 100, hard: 200 },
    { name: "nofile", soft: 100, hard: 200 },
  ],
};

/** Past Docker's client, which has no words for some of it. */
async function createWithEveryField(): Promise<void> {
  const { caller } = world.ours;
  const data = Buffer.from("hush");
  const { secret } = await caller.must("CreateSecret", {
    spec: { annotations: { name: "key" }, data },
  });
  const { config } = await caller.must("CreateConfig", {
    spec: { annotations: { name: "site" }, data },
  });
  const file = { uid: "0", gid: "0", mode: 0o444 };
  const second = { seconds: 1, nanos: 0 };
  await caller.must("CreateService", {
    spec: {
      annotations: { name: "every" },
      replicated: { replicas: 1 },
      task: {
        container: {
          ...everyField,
          ...unsorted,
          image,
          secrets: [{ secretId: secret?.id, secretName: "key", file: { ...file, name: "key" } }],
          configs: [{ configId: config?.id, configName: "site", file: { ...file, name: "/site" } }],
        },
        resources: { limits: { nanoCpus: 5e8, memoryBytes: 2 ** 26 }, reservations: {} },
        restart: { condition: "ON_FAILURE", delay: second, maxAttempts: 3 },
        placement: { constraints: ["node.role==manager"], preferences: [] },
        logDriver: { name: "json-file", options: { "max-size": "1m" } },
      },
      update: { parallelism: 1, monitor: second },
      endpoint: { ports: [{ targetPort: 80, publishedPort: 8080, publishMode: "HOST" }] },
    },
  });
}

async function typeOurs(line: string): Promise<string> {
  const result = await world.ours.type(line);
  expect(result, world.tail()).toMatchObject({ status: 0 });
  return result.stdout;
}

async function listTasks(): Promise<readonly string[]> {
  const tasks = await typeOurs("docker service ps --quiet --no-trunc every");
  return tasks.trim().split("\n");
}
