// The simulated hosts run no pods, so these tests call the decisions on a simulated swarm's store.
import { expect, test } from "vitest";
import { getCodec } from "../../../packages/proto/src/index.ts";
import { reviewChanges } from "../../../packages/spec/src/admission/index.ts";
import { newRestore, restoreRecords } from "../../../packages/spec/src/backups/index.ts";
import { convertText } from "../../../packages/spec/src/compose/testing/convert-text.ts";
import { toSwarmState } from "../../../packages/spec/src/swarm-state.ts";
import { planBackup } from "../../../packages/swarmd/src/core/backups/backup-plan.ts";
import { selectLoaded } from "../../../packages/swarmd/src/core/backups/restores/restore-dumps.ts";
import { describeReplacement } from "../../../packages/swarmd/src/core/backups/restores/restore-notes.ts";
import { planRestore } from "../../../packages/swarmd/src/core/backups/restores/restore-plan.ts";
import { toStep } from "../../../packages/swarmd/src/core/backups/restores/restore-steps.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { putRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import { toLoaderSpec } from "../../../packages/swarmd/src/core/releases/run-spec.ts";
import { unwrap } from "../../../packages/swarmd/src/shell/base/refusal-error.ts";
import { toBackupSequence } from "./backup-sequences.ts";
import { create, runSequence } from "./sequences.ts";

const daily = (labels) => ({ deploy: { labels: { "swarmkit.ts.backup": "@daily", ...labels } } });
const live = daily({ "swarmkit.ts.backup-method": "live" });
const dumped = daily({ "swarmkit.ts.backup-command": "dump" });
const sidecar = { network_mode: "service:a" };
const dump = {
  method: "command",
  files: [{ slot: 1, path: "/app_a.1.dump", hostname: "h1", source: "" }],
};

function toSpecs(first: object, second: object) {
  const services = {
    a: { image: "box", volumes: ["a:/a"], ...first },
    b: { image: "box", volumes: ["b:/b"], ...second },
  };
  const { stack } = convertText(JSON.stringify({ services, volumes: { a: {}, b: {} } }));
  return stack.services.map(({ spec }) => spec);
}

async function start(...steps: string[]) {
  const created = `${create} app_a --sticky-volumes --volume app_a:/a --volume app_b:/b box`;
  const world = await runSequence(toBackupSequence(1, [created, "wait 3"]));
  for (const step of steps) await world.do(step);
  const [plain] = world.view.find("service", { by: "all" });
  const [
    {
      annotations,
      task: { container },
    },
  ] = toSpecs(dumped, sidecar);
  const spec = { ...plain.spec, annotations, task: { ...plain.spec.task, container } };
  return { world, plain, pod: { ...plain, spec } };
}

test.each(["power-off h1", "leave h1"])(
  "after '%s', a dump empties a volume only with consent",
  async (loss) => {
    const { world, plain, pod } = await start(loss, "wait 40");
    const load = (service, changes, written = ["app_a"]) => {
      const restore = { ...newRestore, serviceId: service.id, command: "load", ...changes };
      world.swarm.write((tx) => succeed(putRecord(tx, restoreRecords, "app_a", restore)));
      world.swarm.settle();
      const { view } = world;
      const request = { view, service, restore };
      const [target] = unwrap(planRestore(request, dump)).loads;
      const staged = target.fills.map((it) => ({ ...it, isUnfilled: !written.includes(it.name) }));
      const steps = unwrap(selectLoaded(request, target, staged)).map((it) =>
        toStep(view, "app_a", target, it),
      );
      return describeReplacement({ ...request, restore: { ...restore, steps } }).join("\n");
    };
    for (const service of [plain, pod]) {
      expect(() => load(service, {})).toThrow(/lacks volume app_b on h1.*--force/);
      for (const consent of [{ isForced: true }, { isRecovery: true }])
        expect(load(service, consent)).toMatch(/app_b starts empty.*revert app_b --node h1/);
    }
    // A sidecar's volume is known before anything is loaded.
    expect(() => load(pod, {}, [])).toThrow("lacks volume app_b");
    expect(() => load(plain, {}, ["app_a", "app_b"])).toThrow("add --volume");
  },
);

test("a dump does not depend on the data of a sidecar", async () => {
  const { world, pod } = await start();
  const { dataIds } = unwrap(planBackup(world.view, pod, { "app_b/1": "other" }));
  expect(Object.keys(dataIds)).toEqual(["app_a/1"]);
});

test.each([
  ["joins a pod without backups", toSpecs({}, live), toSpecs({}, sidecar), ["app_b"]],
  ["joins a pod with dumps", toSpecs(dumped, live), toSpecs(dumped, sidecar), ["app_b"]],
  ["joins a pod with backups", toSpecs(live, live), toSpecs(live, sidecar), []],
  ["leaves without a schedule", toSpecs(live, sidecar), toSpecs(live, {}), ["app_b"]],
  ["leaves with a schedule", toSpecs(live, sidecar), toSpecs(live, live), []],
  ["leaves a pod with dumps", toSpecs(dumped, sidecar), toSpecs(dumped, {}), []],
])("lost backups are named when a container %s", (_, before, after, volumes) => {
  const service = before.map((spec) =>
    getCodec("Service").create({ id: spec.annotations.name, spec }),
  );
  const changes = [
    ...service.map(({ id }) => ({ removeService: { serviceId: id } })),
    ...after.map((spec) => getCodec("PlannedChange").create({ createService: { spec } })),
  ];
  const dropped = reviewChanges(toSwarmState({ service }), changes, {}).filter(
    ({ code }) => code === "dropped-backup",
  );
  expect(dropped.map(({ reason }) => reason.split(" ")[1])).toEqual(volumes);
});

test.each([
  ["mariadb", "MARIADB_RANDOM_ROOT_PASSWORD=1", true],
  ["mysql", "MYSQL_RANDOM_ROOT_PASSWORD=yes", true],
  ["mariadb", "MARIADB_ROOT_PASSWORD_HASH_FILE=/hash", true],
  ["mariadb", "MARIADB_RANDOM_ROOT_PASSWORD=", false],
  ["pause", "MARIADB_RANDOM_ROOT_PASSWORD=1", false],
])("the method %s with %s warns of a hidden password: %s", (method, variable, warns) => {
  const [spec] = toSpecs(
    { ...daily({ "swarmkit.ts.backup-method": method }), environment: [variable] },
    {},
  );
  const change = getCodec("PlannedChange").create({ createService: { spec } });
  const findings = reviewChanges(toSwarmState({}), [change], {});
  expect(findings.some(({ reason }) => reason.includes("hides the root password"))).toBe(warns);
});

test("only a preset loads its dump without a health check", async () => {
  const { world, pod } = await start();
  const backup = { ...dump, files: [{ ...dump.files[0], path: "/app_a.1.postgres.sql" }] };
  const checks = ["", "load"].map((command) => {
    const request = { view: world.view, service: pod, restore: { ...newRestore, command } };
    const [target] = unwrap(planRestore(request, backup)).loads;
    return toLoaderSpec(pod, "loader", target).task.container.healthcheck?.test;
  });
  expect(checks).toEqual([["NONE"], undefined]);
});
