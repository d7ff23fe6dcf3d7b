// Recovers random swarms from their snapshots, onto more, fewer or the same hosts.
import { expect, test } from "vitest";
import type { Task } from "../../../packages/proto/gen/types.ts";
import {
  currentKey,
  isRestoreActive,
  newBackupStatus,
  newRestore,
  recoveryRecords,
  restoreRecords,
  statusRecords,
} from "../../../packages/spec/src/backups/index.ts";
import { resumeRecovery } from "../../../packages/swarmd/src/core/backups/restores/recovery.ts";
import { finishRestore } from "../../../packages/swarmd/src/core/backups/restores/restore-steps.ts";
import { succeedNodes } from "../../../packages/swarmd/src/core/backups/restores/successors.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import {
  changeRecord,
  findRecord,
  listRecords,
  putRecord,
} from "../../../packages/swarmd/src/core/records/records.ts";
import { prepareRecovery } from "../../../packages/swarmd/src/core/restore/prepare-recovery.ts";
import { prepareSnapshot } from "../../../packages/swarmd/src/core/restore/record-fates.ts";
import { Random } from "../engine/random.ts";
import { DeployWorld } from "../stacks/deploy-world.ts";

const project = "services: {files: {image: box, volumes: [./data:/data]}}";
const create = "service create -d --name";

async function createSwarm(seed: number, random: Random): Promise<DeployWorld> {
  const ids = ["old-1", "old-2", "old-3"];
  const world = new DeployWorld(
    seed,
    ids.map((id) => ({ id, labels: { [id]: "yes" } })),
  );
  const host = (): string => random.pick(ids);
  const constraint = (): string =>
    random.pick([
      "",
      `--constraint node.hostname==${host()}`,
      `--constraint 'node.id == ${host()}'`,
      `--constraint node.labels.${host()}==yes`,
    ]);
  const run = async (line: string): Promise<void> => {
    const { exitCode, stderr } = await world.run({ line, files: { "compose.yaml": project } });
    expect(exitCode, stderr).toBe(0);
    world.advance(2000);
  };
  await run(`${create} web --replicas 5 ${constraint()} box`);
  await run(`${create} parts --replicas 6 --volume 'part-{{.Task.Slot}}:/a' box`);
  await run(`${create} db --sticky-volumes --volume data:/a ${constraint()} box`);
  await run(`${create} reader --volume data:/a:ro box`);
  await run("stack deploy -d website");
  await run(`${create} agent --mode global box`);
  await run(`${create} once --mode replicated-job ${constraint()} box`);
  await run(`${create} nightly --cron '* * * * *' box`);
  await run(`service scale -d web=${random.whole(1, 4)} parts=${random.whole(1, 4)}`);
  world.advance(10_000);
  return world;
}

function listTasks({ view }: DeployWorld, isIncluded: (task: Task) => boolean): readonly string[] {
  const tasks = view.find("task", { by: "all" }).filter(isIncluded);
  return tasks.map(({ serviceAnnotations, slot }) => `${serviceAnnotations.name}.${slot}`).sort();
}

const isRunningReplica = ({ jobIteration, slot, status }: Task): boolean =>
  status.state === "RUNNING" && slot > 0 && jobIteration === undefined;

test.each([1, 2, 3, 4, 5, 6])(
  "seed %i: a swarm resumes in the order of the phases",
  async (seed) => {
    const random = new Random(seed, "recovery");
    const world = await createSwarm(seed, random);
    const { swarm } = world;
    const replicas = listTasks(world, isRunningReplica);
    const serviceCount = (): number => world.view.find("service", { by: "all" }).length;
    const backup = { id: "b", service: "", method: "swarm", timeMs: 1, epoch: 0, files: [] };
    const context = {
      ...swarm.controlContext(),
      kit: { RESTIC_REPOSITORY: "/r" },
      backup,
      index: 1,
    };
    const oldIds = new Set(world.view.find("task", { by: "all" }).map(({ id }) => id));
    const isNew = ({ id }: Task): boolean => !oldIds.has(id);
    const count = serviceCount();
    swarm.agents.clear();
    const isDrill = seed % 3 === 0;
    const kit = { ...context.kit, SWARM_DRILL: String(isDrill) };
    swarm.restore(
      prepareRecovery(swarm.save(), {
        ...context,
        kit,
        catalog: { complete: [], incomplete: [] },
        until: 1,
      }),
    );
    const hostCount = 1 + (seed % 4);
    for (let index = 1; index <= hostCount; index += 1) world.addNode({ id: `new-${index}` });
    const enter = (phase: "images" | "data" | "done"): void => {
      swarm.write((tx) => succeed(changeRecord(tx, recoveryRecords, currentKey, { phase })));
      world.advance(10_000);
    };
    world.advance(70_000);
    swarm.write((tx) => resumeRecovery({}, tx, { now: 0 }));
    const { formerNodes = [] } = findRecord(world.view, recoveryRecords, currentKey) ?? {};
    // A new leader repeats the step.
    for (const _ of [1, 2]) swarm.batch((store) => succeedNodes(store, formerNodes));
    enter("images");
    expect(listTasks(world, (task) => isNew(task) && task.status.state !== "PENDING")).toEqual([]);
    const labels = world.view
      .find("node", { by: "all" })
      .flatMap(({ spec }) => Object.keys(spec.annotations.labels));
    expect(labels.sort()).toEqual(["old-1", "old-2", "old-3"]);

    enter("data");
    expect(listTasks(world, isRunningReplica)).toEqual(replicas.filter((it) => /^web/.test(it)));
    expect(serviceCount(), "no cron job has fired").toBeLessThanOrEqual(count);
    const restores = [...listRecords(world.view, restoreRecords)];
    expect(restores.map(([key, it]) => [key, isRestoreActive(it)]).sort()).toEqual([
      ["db", true],
      ["parts", true],
    ]);
    for (const [key] of restores)
      swarm.write((tx) => succeed(finishRestore(tx, key, { releasedAt: swarm.now })));
    enter("done");
    expect(listTasks(world, isRunningReplica)).toEqual(replicas);
    const started = listTasks(world, isNew);
    expect(started.filter((it) => /^once/.test(it))).toEqual([]);
    expect(started.filter((it) => /^agent/.test(it))).toHaveLength(hostCount);
    expect(started.some((it) => /^nightly/.test(it))).toBe(!isDrill);
  },
);

test("every service that has backups is restored, even if another holds all of its volumes", async () => {
  const world = await createSwarm(1, new Random(1, "recovery"));
  const { swarm } = world;
  await world.run({ line: `${create} writer --volume data:/a box` });
  for (const name of ["db", "writer"])
    swarm.write((tx) =>
      succeed(putRecord(tx, statusRecords, name, { ...newBackupStatus, savedAt: 1 })),
    );
  world.advance(2000);
  const backup = { id: "b", service: "", method: "swarm", timeMs: 1, epoch: 0, files: [] };
  const context = { ...swarm.controlContext(), kit: {}, backup, index: 1 };
  swarm.restore(
    prepareRecovery(swarm.save(), {
      ...context,
      catalog: { complete: [], incomplete: [] },
      until: 1,
    }),
  );
  expect([...listRecords(world.view, restoreRecords).keys()].sort()).toEqual([
    "db",
    "parts",
    "writer",
  ]);
});

test("a plain snapshot does not repeat the restore that was under way in it, and suspends backups", async () => {
  const world = await createSwarm(1, new Random(1, "recovery"));
  const { swarm } = world;
  const stamp = { ...swarm.controlContext(), index: 1 };
  expect(prepareSnapshot({ ...swarm.save(), resources: [] }, stamp)).toBeUndefined();
  const restore = { ...newRestore, phase: "replacing", heldVolumes: ["data"] } as const;
  swarm.write((tx) => succeed(putRecord(tx, restoreRecords, "db", restore)));
  swarm.write((tx) => succeed(putRecord(tx, statusRecords, "db", newBackupStatus)));
  world.advance(2000);
  swarm.restore(prepareSnapshot(swarm.save(), stamp) ?? swarm.save());
  expect(findRecord(world.view, statusRecords, "db")?.needsForce).toBe(true);
  expect(findRecord(world.view, restoreRecords, "db")).toMatchObject({
    phase: "failed",
    heldVolumes: [],
  });
});
