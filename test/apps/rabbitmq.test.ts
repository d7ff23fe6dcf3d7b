// A write is a confirmed message in a quorum queue. The file has no `hostname`, and RabbitMQ files its data under that name.
import { writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { buildRabbitmqImage } from "../../scripts/lib/images/example-images.ts";
import { ExampleLab, password } from "../lib/apps/example-lab.ts";
import { canRunExamples, describeScenario } from "../lib/apps/example-scenario.ts";

const hostnames = ["rabbit-1", "rabbit-2", "rabbit-3"];
const curl = ["curl", "-sS", "--fail-with-body", "--max-time", "60", "--user", `admin:${password}`];
const publish = "exchanges/%2F/amq.default/publish";

/** Calls the management API through the published port. */
async function call(lab: ExampleLab, path: string, body?: object, method = "POST") {
  const data = body === undefined ? [] : ["--request", method, "--json", JSON.stringify(body)];
  const url = `http://${lab.address}:15672/api/${path}`;
  return JSON.parse((await lab.hosts.runOutside(...curl, ...data, url)) || "null");
}

function toMessage(queue: string, payload: string): object {
  const properties = { delivery_mode: 2 };
  return { routing_key: queue, payload, payload_encoding: "string", properties };
}

async function checkBrokers(lab: ExampleLab): Promise<void> {
  const nodes = await call(lab, "nodes");
  expect(nodes.filter(({ running }) => running).map(({ name }) => name)).toEqual(
    hostnames.map((name) => `rabbit@${name}`),
  );
}

describeScenario({
  name: "rabbitmq",
  buildImages: async () => [await buildRabbitmqImage()],
  services: ["rabbit"],
  cluster: {
    hostnames,
    port: 5672,
    // Only a majority can confirm a message.
    serves: `${curl.join(" ")} --json '${JSON.stringify(toMessage("probes", ""))}' http://$0:15672/api/${publish} | grep true`,
  },

  async setUp(lab) {
    await lab.hosts.until("the brokers", () => checkBrokers(lab).then(() => "ok"), /^ok$/);
    // Each read returns the messages to the queue, which counts as a delivery.
    const queue = { durable: true, arguments: { "x-delivery-limit": -1 } };
    for (const name of ["values", "probes"]) await call(lab, `queues/%2F/${name}`, queue, "PUT");
  },

  async checkHealth(lab) {
    await checkBrokers(lab);
    const { type, online } = await call(lab, "queues/%2F/values");
    expect([type, online.length]).toEqual(["quorum", hostnames.length]);
    await call(lab, "health/checks/alarms");
  },

  async write(lab, value) {
    expect(await call(lab, publish, toMessage("values", value))).toEqual({ routed: true });
  },

  async read(lab) {
    const request = { count: 100, ackmode: "ack_requeue_true", encoding: "auto" };
    return (await call(lab, "queues/%2F/values/get", request)).map(({ payload }) => payload);
  },
});

test.runIf(canRunExamples("a single broker"))(
  "a single broker finds its data after a crash, and after the restore of a dump",
  async () => {
    const lab = await ExampleLab.start("single");
    onTestFinished(() => lab.destroy());
    const image = await buildRabbitmqImage();
    await lab.prepare([image]);
    const labels = {
      "swarmkit.ts.backup-command": "rabbitmqctl -q export_definitions -",
      "swarmkit.ts.restore-command":
        "sh -c 'cat > /tmp/dump.json && rabbitmqctl import_definitions /tmp/dump.json'",
    };
    const healthcheck = {
      test: ["CMD", "bash", "-c", ": < /dev/tcp/127.0.0.1/5672"],
      interval: "2s",
    };
    const rabbit = {
      image: image.name,
      volumes: ["data:/var/lib/rabbitmq"],
      healthcheck,
      deploy: { labels },
    };
    const file = lab.path("compose.json");
    writeFileSync(file, JSON.stringify({ services: { rabbit }, volumes: { data: {} } }));
    await lab.mustCtl(`stack deploy single --no-resolve-image -f ${file}`);
    const control = (line: string) => lab.mustCtl(`task exec single_rabbit rabbitmqctl -s ${line}`);
    const listVhosts = async () => (await control("list_vhosts")).match(/.+/g)?.sort();
    await control("add_vhost saved");

    const [{ host, id }] = await lab.listContainers();
    await lab.hosts.engine(host).docker("kill", id);
    await lab.hosts.until("the next task", () => control("await_startup"), /^$/);
    expect(await listVhosts()).toEqual(["/", "saved"]);

    await lab.mustCtl(`backup enable ${lab.path("repository")} --output ${lab.path("kit")}`);
    await lab.mustCtl("backup run single_rabbit");
    await control("add_vhost later");
    await lab.mustCtl("backup restore single_rabbit");
    expect(await listVhosts()).toEqual(["/", "saved"]);
  },
);
