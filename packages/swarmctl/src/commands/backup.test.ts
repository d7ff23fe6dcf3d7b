import { expect, test } from "vitest";
import { RpcError } from "../client/rpc-error.ts";
import { aService, aTask } from "../testing/builders.ts";
import type { Handlers } from "../testing/fake-client.ts";
import { runSwarmctl, transcribe } from "../testing/run-swarmctl.ts";
import {
  aLineage,
  aRecovery,
  aRestore,
  aSkip,
  aStatus,
  aVerification,
  smallBackups,
} from "../testing/small-backups.ts";
import { smallSwarm } from "../testing/small-swarm.ts";

const keys = { AWS_ACCESS_KEY_ID: "id", AWS_SECRET_ACCESS_KEY: "key" };
const enable = "backup enable s3:https://s3.example.com/shop";
const error = "the backup command exited with status 1: \u001b[31mno such database";
const failed = { phase: "failed", error: "node manager-1 is down" } as const;

function refuse(): never {
  throw new RpcError("FAILED_PRECONDITION", "the repository cannot be reached");
}

const cases: Readonly<Record<string, readonly [Handlers, ...string[]]>> = {
  "Everything works": [
    smallBackups(aRestore("web", { notes: "the replaced data is in volume old on manager-1" })),
    enable,
    "backup enable /mnt/backups -o -",
    "backup run",
    "backup run web --detach",
    "backup run web --verify --detach",
    "backup ls web --quiet",
    "backup restore web",
    "backup restore web --at 2h --detach",
    "backup restore web --cancel",
  ],
  "A leader of 0.5.0 has finished the restore": [
    smallBackups(
      aRestore("web", {
        kept: [
          {
            kind: "volume",
            name: "data",
            site: "a",
            nodeId: "a",
            hostname: "manager-1",
            keptAs: "data.replaced-1",
            isCertain: true,
          },
        ],
      }),
    ),
    "backup restore web",
  ],
  "The request is invalid": [
    smallBackups(),
    "backup enable backups",
    "backup enable sftp:anna@nas:/backups",
    "backup enable /mnt/backups --ssh-key key",
    "backup kit -o key",
    "backup run db",
    "backup restore web --at 2h --id h6t2r8v4y0sc",
    "backup restore web --at 7d",
    "backup restore web --id unknown",
    "backup restore web --from db",
    "backup restore web --node unknown",
  ],
  "The manager refuses": [
    { ...smallBackups(), EnableBackups: refuse, ListBackups: refuse, RunBackup: refuse },
    enable,
    "backup ls",
    "backup run web",
  ],
  "A verification fails": [
    smallBackups(aVerification({ error: "no such role", requestError: "no such role" })),
    "backup verify web",
    "backup status",
  ],
  "A backup is held up": [smallBackups(aStatus("web", { nextAt: 1 })), "backup status"],
  "A restore waits": [smallBackups(aRestore("web", { phase: "waiting" })), "backup status"],
  "The manager is of an earlier release": [smallSwarm, enable, "backup status", "backup ls"],
  "The service's backup fails": [
    smallBackups(aStatus("web", { error })),
    "backup run web",
    "backup status",
    "backup status --format json",
  ],
  "The swarm's backup fails": [
    smallBackups(
      aStatus("@swarm", { error: "disk full" }),
      aStatus("web", { warning: "a file vanished" }),
    ),
    enable,
    "backup run web",
  ],
  "The backup does not finish": [
    smallBackups(aStatus("web", { served: 0, isRunning: true })),
    "backup run web --timeout 5s",
  ],
  "The restore fails before it replaces anything": [
    smallBackups(aRestore("web", failed)),
    "backup restore web",
  ],
  "The restore fails and holds the service": [
    smallBackups(aRestore("web", { ...failed, isIncomplete: true })),
    "backup restore web --id h6t2r8v4y0sc",
    "backup status",
  ],
  "The drill fails": [
    smallBackups(aRestore("drill", { ...failed, isIncomplete: true })),
    "backup restore web --as drill",
  ],
  "The restore is canceled": [
    smallBackups(aRestore("web", { phase: "canceled" })),
    "backup restore web",
  ],
  "Another restore has begun": [
    smallBackups(aRestore("web", { id: "other" })),
    "backup restore web",
  ],
  "The recovery succeeds": [
    smallBackups(
      aRecovery({ notes: "autolock is off now" }),
      aRestore("web", { isRecovery: true }),
    ),
    "backup recover",
  ],
  "The recovered swarm has skipped a cron run, and does not listen for its users": [
    { ...smallBackups(aSkip(60_000)), ListUsers: () => ({ users: [{ name: "ci" }] }) },
    "backup recover",
  ],
  "The skip is older than the backup, and a manager listens for users": [
    {
      ...smallBackups(aSkip(-60_000)),
      ListUsers: () => ({ users: [{ name: "ci" }] }),
      ListManagers: () => ({ managers: [{}, { usersAddress: "10.0.0.1:4243" }] }),
    },
    "backup recover",
  ],
  "The recovery takes the repository over": [
    smallBackups(aLineage({})),
    "backup recover",
    "backup recover --drill",
    "backup recover --at 2h",
    "backup take-over",
    "backup rm h6t2r8v4y0sc",
  ],
  "The recovery is a drill": [
    smallBackups(aLineage({ isDrill: true })),
    "backup recover",
    "backup recover --drill",
  ],
  "The drill has a service without a backup": [
    smallBackups(
      aLineage({ isDrill: true }),
      aRestore("web", {
        phase: "failed",
        error: "the service has no backup",
        isRecovery: true,
        isIncomplete: true,
      }),
    ),
    "backup recover --drill",
  ],
  "The recovery is incomplete": [
    smallBackups(
      aRecovery({ imagesError: "1 of 3 layers are missing" }),
      aRestore("web", { ...failed, isRecovery: true, isIncomplete: true }),
    ),
    "backup recover",
  ],
};

test("the backup commands report each outcome", async () => {
  const parts: string[] = [];
  for (const [title, [handlers, ...lines]] of Object.entries(cases)) {
    parts.push(`# ${title}\n\n`);
    for (const line of lines) {
      const files = new Map([["key", Buffer.from("PEM")]]);
      parts.push(await transcribe([line], { handlers, files, environment: keys }));
    }
  }
  await expect(parts.join("")).toMatchFileSnapshot("../../testdata/backup.txt");
});

test("enable sends only the backend's variables, and writes the kit to a file", async () => {
  const files = new Map<string, Uint8Array>();
  const environment = { ...keys, B2_ACCOUNT_KEY: "other", HOME: "/root" };
  const run = await runSwarmctl(enable, { handlers: smallBackups(), files, environment });
  expect(run.calls[0]?.request).toEqual({
    variables: { ...keys, RESTIC_REPOSITORY: "s3:https://s3.example.com/shop" },
    sharesRepository: false,
    exposesKeys: false,
  });
  expect(String(files.get("recovery-kit.txt"))).toContain("RESTIC_PASSWORD='test password'");
  expect(run.stdout + run.stderr).not.toContain("test password");
});

test("enable changes nothing if the kit cannot be written, and leaves no file if it fails", async () => {
  const files = new Map([["recovery-kit.txt", Buffer.from("old")]]);
  const options = { handlers: smallBackups(), files, environment: keys };
  expect(await runSwarmctl(enable, options)).toMatchObject({ calls: [] });
  const handlers = { ...smallBackups(), EnableBackups: refuse };
  await runSwarmctl(`${enable} --force`, { ...options, handlers });
  expect([...files].map(([path, bytes]) => `${path}: ${bytes}`)).toEqual(["recovery-kit.txt: old"]);
});

test("recover prints a note that several services have once", async () => {
  const restores = ["db", "web"].map((it) =>
    aRestore(it, { isRecovery: true, notes: `the dump replaces all\nvolume ${it} is on a` }),
  );
  const { stdout } = await runSwarmctl("backup recover", { handlers: smallBackups(...restores) });
  expect(stdout.match(/.*(dump|volume).*/g)?.sort()).toEqual([
    "db, web: the dump replaces all",
    "db: volume db is on a",
    "web: volume web is on a",
  ]);
});

test("recover says how to point the web UI at the new managers", async () => {
  const service = aService("swarmkit-web");
  const handlers = {
    ...smallBackups(),
    ListServices: () => ({ services: [service] }),
    ListServiceStatuses: () => ({ statuses: [{ serviceId: service.id, desiredTasks: 1 }] }),
  };
  const { exitCode, stderr, stdout } = await runSwarmctl("backup recover", { handlers });
  for (const text of [stderr, stdout]) expect(text).toContain("run 'swarmctl web enable'");
  expect(exitCode).toBe(1);
});

test("recover names a missing directory while it waits, and in its report", async () => {
  const service = aService("wiki");
  const task = aTask("wiki", 1, {
    spec: { container: { mounts: [{ type: "BIND", source: "/srv/conf" }] } },
    status: { state: "REJECTED", err: "bind source path does not exist: /srv/conf" },
  });
  const handlers = {
    ...smallBackups(),
    ListServices: () => ({ services: [service] }),
    ListServiceStatuses: () => ({ statuses: [{ serviceId: service.id, desiredTasks: 1 }] }),
    ListTasks: () => ({ tasks: [task] }),
  };
  const { exitCode, stderr, stdout } = await runSwarmctl("backup recover", { handlers });
  for (const text of [stderr, stdout]) expect(text).toContain("wiki lacks the files of /srv/conf");
  expect(exitCode).toBe(1);
});

test.each([
  ["", ""],
  [" --id h6t2r8v4y0sc", "h6t2r8v4y0sc"],
])("repeating a recovery's restore with '%s' names the backup '%s'", async (flags, backupId) => {
  const record = { ...failed, backupId: "", isRecovery: true, isIncomplete: true };
  const requests = [];
  const handlers = {
    ...smallBackups(aRestore("web", record)),
    RestoreBackup: (request) => ({ restoreId: String(requests.push(request)) }),
  };
  await runSwarmctl(`backup restore web --force --detach${flags}`, { handlers });
  expect(requests).toMatchObject([{ backupId }]);
});

test("the command that repeats a failed restore keeps its node and volumes", async () => {
  const record = { ...failed, isIncomplete: true, nodeId: "n2", chosenVolumes: ["data"] };
  const handlers = smallBackups(aRestore("web", record));
  const { stderr } = await runSwarmctl("backup restore web", { handlers });
  expect(stderr).toContain("swarmctl backup restore web --node n2 --volume data");
});
