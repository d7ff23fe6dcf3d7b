// A client of the read-only socket cannot check a guess of a stack's secret or config.
import { once } from "node:events";
import { request } from "node:http";
import { getCodec } from "@swarmkit/proto";
import { afterEach, beforeEach, expect, test } from "vitest";
import { aService, aTask } from "../../../testing/builders.ts";
import { DockerApiWorld } from "../testing/docker-api-world.ts";

const digest = "7ea5e80d745e";
const wrongDigest = "0123456789ab";
const name = `shop_pw-${digest}`;
/** The longest name that a version can have. */
const cutName = `${"s".repeat(51)}-${digest}`;
const ordinaryName = "cert-202601021504";

let world: DockerApiWorld;

beforeEach(async () => {
  world = new DockerApiWorld();
  await world.open();
  const Labels = { "swarmkit.ts.content": digest, "com.docker.stack.namespace": "shop" };
  for (const Name of ["shop_pw", name, cutName, ordinaryName]) {
    for (const path of ["/secrets/create", "/configs/create"]) {
      const body = { Name, Labels, Data: "eA==" };
      expect((await world.ask({ method: "POST", path, body })).status).toBe(201);
    }
  }
  const file = { name: `/run/secrets/${name}` };
  const task = {
    container: { secrets: [{ secretName: name, file }], configs: [{ configName: name, file }] },
  };
  const spec = { annotations: { name: "web" }, task };
  const updateStatus = { state: "PAUSED", message: `secret ${name} is gone` } as const;
  const status = { err: `config ${name}: template error. See ${name}.` };
  world.control
    .add("service", aService({ spec, previousSpec: spec, updateStatus }))
    .add("task", aTask({ id: "task1", spec: task, status }));
  const object = { id: "1", spec: { annotations: { name } } };
  const events = [{ secret: object }, { config: object }].map((changed) => ({
    action: "WATCH_ACTION_REMOVE" as const,
    object: changed,
  }));
  world.tell(getCodec("WatchMessage").create({ events }));
  await expect.poll(async () => (await world.ask({ path: pastEvents() })).text).toContain(name);
});
afterEach(() => world.close());

function pastEvents(): string {
  return `/events?since=1&until=${(Date.now() + 1) / 1000}`;
}

function filtered(path: string, key: string, value: string): string {
  const filters = encodeURIComponent(JSON.stringify({ [key]: [value] }));
  return `${path}${path.includes("?") ? "&" : "?"}filters=${filters}`;
}

test.each([
  "/secrets",
  "/secrets/shop_pw",
  "/configs",
  "/services",
  "/services/web",
  "/tasks",
  "/tasks/task1",
  "/events",
])("GET %s shows digests only to a client that may change the swarm", async (wanted) => {
  const path = wanted === "/events" ? pastEvents() : wanted;
  expect((await world.ask({ path })).text).toContain(digest);
  const { status, text } = await world.look({ path });
  expect([status, text]).toEqual([200, expect.stringContaining("shop_pw")]);
  expect(text).not.toContain(digest);
});

test("new events have no digest either", async () => {
  const outgoing = request({ socketPath: world.readOnlySocketPath, path: "/events", agent: false });
  const [response] = await once(outgoing.end(), "response");
  const object = { secret: { id: "2", spec: { annotations: { name: `shop_new-${digest}` } } } };
  const events = [{ action: "WATCH_ACTION_REMOVE" as const, object }];
  world.tell(getCodec("WatchMessage").create({ events }));
  const [line] = await once(response, "data");
  response.destroy();
  expect(JSON.parse(line).Actor.Attributes).toEqual({ name: "shop_new-xxxxxxxxxxxx" });
});

const guesses: Readonly<Record<string, (guess: string) => string>> = {
  label: (guess) => filtered("/secrets", "label", `swarmkit.ts.content=${guess}`),
  "name prefix": (guess) => filtered("/secrets", "name", `shop_pw-${guess.slice(0, 1)}`),
  "name in capitals": (guess) => filtered("/secrets", "names", `shop_pw-${guess}`.toUpperCase()),
  "config name": (guess) => filtered("/configs", "name", `shop_pw-${guess}`),
  path: (guess) => `/secrets/shop_pw-${guess}`,
  "config path": (guess) => `/configs/shop_pw-${guess}`,
  "event prefix": (guess) => filtered(pastEvents(), "secret", `shop_pw-${guess.slice(0, 1)}`),
  "event attribute": (guess) => filtered(pastEvents(), "label", `name=shop_pw-${guess}`),
};

test.each(Object.entries(guesses))("a guess by %s is not confirmed", async (_, toPath) => {
  const answerTo = async (how: "ask" | "look", guess: string): Promise<string> =>
    (await world[how]({ path: toPath(guess) })).text.replaceAll(guess, "GUESS");
  expect(await answerTo("ask", digest)).not.toBe(await answerTo("ask", wrongDigest));
  expect(await answerTo("look", digest)).toBe(await answerTo("look", wrongDigest));
});

test("filters work on what is shown, and other names are unchanged", async () => {
  const namesBy = async (key: string, value: string): Promise<readonly string[]> => {
    const { text } = await world.look({ path: filtered("/secrets", key, value) });
    return (JSON.parse(text) as { Spec: { Name: string } }[]).map(({ Spec }) => Spec.Name).sort();
  };
  expect(await namesBy("name", "SHOP_")).toEqual(["shop_pw", "shop_pw-xxxxxxxxxxxx"]);
  expect(await namesBy("names", ordinaryName)).toEqual([ordinaryName]);
  expect(await namesBy("label", "com.docker.stack.namespace=shop")).toHaveLength(4);
  expect(await namesBy("label", "com.docker.stack.namespace=other")).toEqual([]);
});
