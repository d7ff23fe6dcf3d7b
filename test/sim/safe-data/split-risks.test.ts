// Tasks of one service get different files only with consent.
import { expect, test } from "vitest";
import { Scenario } from "./scenario.ts";

const create = "service create --detach --name";
const importOn = (host: string) => `volume import own /shop/a.tar --node ${host}`;
const reader = (flags: string) => `${create} web ${flags} --volume own:/a:ro other`;
const consent = "--accept-risk split:web:/a";
const shared = "--label swarmkit.ts.mounts=/a=shared";
const global = "--mode global --constraint node.hostname!=leader";
const onH1 = "--constraint node.hostname==h1";
const one = [importOn("h1")];
const two = [...one, importOn("h3")];
const all = [...two, importOn("h2")];
const removed = [`${create} db ${onH1} --volume own:/b box`, "write", "service rm db"];

/** Runs the lines, and returns what the last one has printed if it was refused. */
async function refusalOf(lines: readonly string[]): Promise<string> {
  const scenario = new Scenario(1);
  const { world } = scenario;
  await scenario.do("safe");
  for (const line of lines.slice(0, -1)) {
    if (line === "write") await world.do(line);
    else if (line === "docker") world.hosts[0]?.node.write("own", { file: "1" });
    else if (line === "docker on h3") world.hosts[2]?.node.write("own", { other: "22" });
    else {
      const { exitCode, stderr } = await world.run({ line });
      expect(exitCode, stderr).toBe(0);
    }
    await world.wait(15_000);
  }
  const { exitCode, stderr } = await world.run({ line: lines.at(-1) ?? "" });
  return exitCode === 0 ? "" : stderr;
}

test.each([
  ["an import", [...one, reader(global)]],
  ["two imports, marked as shared", [...two, reader(`${global} ${shared}`)]],
  ["a removed service's files", [...removed, reader(global)]],
  ["a standalone container's files", ["docker", reader(global)]],
  ["an import, one per node", [...one, reader("--replicas 2 --replicas-max-per-node 1")]],
  [
    "an import, once its constraint is gone",
    [
      ...one,
      reader(`${global} ${onH1}`),
      "service update web -d --constraint-rm node.hostname==h1",
    ],
  ],
])("a spread reader of %s needs consent to lack them", async (_, lines) => {
  const refusal = await refusalOf(lines);
  expect(refusal).toContain("web would lack the files of volume own");
  expect(refusal).toContain(consent);
});

test.each([
  ["replicas", [...two, reader("--replicas 2")]],
  ["one replica", [...two, reader("")]],
  ["a global service", [...all, reader(global)]],
  ["a scale-up", [...one, reader(""), importOn("h3"), "service scale -d web=2"]],
])("separate imports are a risk for %s", async (_, lines) => {
  const refusal = await refusalOf(lines);
  expect(refusal).toContain("separate copies of volume own");
  expect(refusal).toContain(consent);
});

test.each([
  ["a volume without files", [reader(global), "service rm web", reader(global)]],
  ["replicas on one import", [...one, reader("--replicas 3")]],
  ["a constraint for one import", [...two, reader(`--replicas 2 ${onH1}`)]],
  ["imports marked as shared", [...all, reader(`${global} ${shared}`)]],
  ["a chosen import", [...two, "volume choose own --node h3 --force", reader("--replicas 2")]],
  ["a written copy beside an import", [...removed, importOn("h3"), reader("--replicas 2")]],
  ["more of the same", [...two, reader(`--replicas 2 ${consent}`), "service scale -d web=4"]],
  ["an update", [...one, reader(""), importOn("h3"), "service update web -d --env-add A=1"]],
  ["a global update", [...one, reader(`${global} ${consent}`), "service update web -d --force"]],
])("a reader needs no consent for %s", async (_, lines) => {
  expect(await refusalOf(lines)).toBe("");
});

const apart = "--replicas-max-per-node 1";
const scale = (count: number) => `service scale -d web=${count}`;

test.each(["--volume own:/a", "--bind /srv/files:/a"])(
  "a replica returns to its own copy of %s without consent",
  async (mount) => {
    const lines = [`${create} web --replicas 2 ${apart} ${mount} box`, "write", scale(1)];
    expect(await refusalOf([...lines, scale(2)])).toBe("");
    expect(await refusalOf([...lines, scale(3)])).toContain(consent);
  },
);

test("a replica that has shared the first one's copy has none to return to", async () => {
  const lines = [`${create} web --replicas 2 ${shared} --volume own:/a box`, "write", scale(1)];
  const spread = `service update web -d --replicas 2 ${apart}`;
  expect(await refusalOf([...lines, spread])).toContain(consent);
});

const writer = (flags: string) => reader(flags).replace(":ro", "");
const perNode = "--replicas 2 --replicas-max-per-node 1";

test.each([
  ["a global service", [...one, writer(global)]],
  ["a global service, marked as shared", [...one, writer(`${global} ${shared}`)]],
  ["a standalone container's files", ["docker", writer(global)]],
  ["one replica per node", [...one, writer(perNode)]],
  [
    "a global service that has started on them",
    [
      ...one,
      writer(`${global} ${onH1}`),
      "service update web -d --constraint-rm node.hostname==h1",
    ],
  ],
])("a writable mount needs consent to lack provided files: %s", async (_, lines) => {
  const refusal = await refusalOf(lines);
  expect(refusal).toContain("web would lack the files of volume own");
  expect(refusal).toContain(consent);
});

test.each([
  ["an import for each node", [...all, writer(global)]],
  ["one replica on an import", [...one, writer("")]],
  [
    "its own data on fewer nodes",
    [
      writer(`${global} --constraint node.hostname!=h3`),
      "write",
      "service update web -d --constraint-rm node.hostname!=h3",
    ],
  ],
])("a writable mount needs no consent for %s", async (_, lines) => {
  expect(await refusalOf(lines)).toBe("");
});

test("the advised choice between separate imports lets the reader start", async () => {
  const lines = [...one, "docker on h3"];
  const advice = /'swarmctl (volume choose [^']+)'/.exec(await refusalOf([...lines, reader("")]));
  const choice = advice?.[1]?.replace("NODE", "h3") ?? "";
  expect(await refusalOf([...lines, choice, reader("")])).toBe("");
});
