// The formats in a manager's store and in a backup repository. stored-data.test.ts compares all of a report with what the
// current code reads, so for most formats it is enough that the report has them.
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect } from "vitest";
import { presetOfDump } from "../../packages/spec/src/backups/dump-commands.ts";
import { judgeFitness, outageMessages } from "../../packages/spec/src/fitness/index.ts";
import { listReports, reportTextOf } from "../../packages/spec/src/floating-ip.ts";
import { resourceKinds, taskMarkers } from "../../packages/spec/src/labels.ts";
import { listMembers } from "../../packages/spec/src/pods/index.ts";
import { loadStackHistory } from "../../packages/swarmctl/src/stack/history/stack-history.ts";
import { reservationsOfNetwork } from "../../packages/swarmd/src/core/allocator/fixed-addresses.ts";
import { listWarnings } from "../../packages/swarmd/src/core/backups/catalog.ts";
import { listPasswords } from "../../packages/swarmd/src/core/backups/repository.ts";
import { readClientSecret } from "../../packages/swarmd/src/core/users/client-secrets.ts";
import { fetchSwarm } from "../../packages/swarmd/src/shell/manager/backups/fetch-swarm.ts";
import { openStore } from "../lib/swarm/stored-store.ts";
import { sampleFiles } from "./sample.ts";
import type { FormatCheck } from "./unpacked-sample.ts";

/** For each kind, a record must exist, and each of the listed fields must be set in one. */
function records(
  fields: Partial<Record<keyof typeof resourceKinds, readonly string[]>>,
): FormatCheck {
  return ({ report }) => {
    for (const [kind, names] of Object.entries(fields)) {
      const found = report.records[resourceKinds[kind]] ?? [];
      expect(found, kind).not.toEqual([]);
      for (const name of names)
        expect(
          found.some((it) => (it.record ?? it)[name]),
          `${kind}.${name}`,
        ).toBe(true);
    }
  };
}

export const storeFormats: Readonly<Record<string, FormatCheck>> = {
  "Certificates, keys, WAL and snapshots": ({ report }) => expect(report.objects).not.toEqual({}),
  "Backup of the swarm": ({ store }) => expect(store.clusters).toHaveLength(1),
  Records: ({ report }) => expect(Object.keys(report.records)).toEqual(report.kinds),
  "Event history": ({ report }) => expect(report.events).not.toEqual([]),
  "Image blobs": ({ report }) => expect(report.blobs).not.toEqual({}),
  "Authors in Raft entries, events and revisions": (sample) => {
    expect(sample.report.events.some(({ author }) => author)).toBe(true);
    records({ revision: ["author"] })(sample);
  },
  "Revision messages": records({ revisionMessage: [] }),
  "Leases of one-off tasks": records({ lease: ["renewals"] }),
  "Users, keys and login rules": records({ user: [], userKey: [], loginRule: [] }),
  "Expiring join tokens": records({ joinToken: [] }),
  "Node groups and machines": records({ nodeGroup: [], machine: [] }),
  "Receivers, open problems and notifications": records({
    receiver: [],
    openProblem: ["notices"],
    notification: ["notices"],
  }),
  "Owners of images": records({ image: ["stacks"], imageTag: ["stack", "builtFor"] }),
  "Leases of volume imports and removals": records({ copyLease: ["operation"] }),
  "Leases of fenced tasks": records({ slotLease: ["waitMs"] }),
  "Backup verifications, checks, lineages and pins": records({
    backupVerification: ["verifiedAt"],
    backupCheck: ["checkedAt"],
    backupLineage: ["ancestors"],
    backupPin: ["service"],
  }),
  "Later passwords of repositories": ({ store }) => {
    const view = { get: (_, id) => store.secrets.find((it) => it.id === id) };
    expect(listPasswords(view)).toEqual([expect.any(String), "later password"]);
  },
  "Recovery fallbacks, restore batches and lost volumes": records({
    recovery: ["fallback"],
    restore: ["batchId", "lostVolumes"],
  }),
  "Stack homes and mounted directories": records({
    stackHome: ["movedPaths"],
    directory: ["identity"],
  }),
  "Ownership and removed services": records({ ownership: ["objectId", "revisedAt", "removedAt"] }),
  "Latest warning": records({ warning: ["message"] }),
  "Creators of credentials, and a login's further rules": records({
    user: ["createdBy"],
    userKey: ["createdBy", "otherRules"],
    loginRule: ["createdBy"],
    joinToken: ["createdBy"],
  }),
  "Login redirects and client secrets": async (sample) => {
    records({ loginRule: ["redirect", "hasClientSecret"] })(sample);
    const view = await openStore({ stateDirectory: join(sample.path, sampleFiles.state) });
    const [{ record }] = sample.report.records[resourceKinds.loginRule];
    expect(readClientSecret(view, record)).toBe("test secret");
  },
  "Notifications of deployments": (sample) => {
    records({ receiver: ["swarmName", "deployments", "revisionIndex"] })(sample);
    const notices = sample.report.records[resourceKinds.notification].flatMap((it) => it.notices);
    expect(notices.find((it) => it.deployment)).toMatchObject({
      resolution: "superseded",
      deployment: { message: "test" },
    });
  },
  "Progress and interruption of deployments": async ({ report, store }) => {
    const [{ all }] = report.records[resourceKinds.deployment];
    expect(all.some(({ record }) => record.startedAt)).toBe(true);
    const call = async (_, { filters }) => ({
      resources: store.resources.filter(
        ({ annotations, kind }) => kind === filters.kind && annotations.name.includes("/halted/"),
      ),
    });
    expect((await loadStackHistory({ call }, "halted")).map((it) => it.outcome)).toContain(
      "interrupted",
    );
  },
  "Pod label": ({ findTask }) => {
    const kinds = listMembers(findTask("shop_app").spec).map(({ kind }) => kind);
    expect(kinds.sort()).toEqual(["MAIN", "POST_START", "PRE_START", "SIDECAR"]);
  },
  "Fixed addresses of a network": ({ store }) =>
    expect(store.networks.flatMap(reservationsOfNetwork)).toMatchObject([
      { number: Buffer.of(10, 77, 0, 9).readUInt32BE() },
    ]),
  "Host faults, outages and lost tasks": ({ store: { nodes, tasks } }) => {
    expect(nodes.flatMap((node) => judgeFitness(node).fault?.kind ?? [])).toEqual(["engine-hung"]);
    expect(nodes.map(({ status }) => status.message)).toContain(outageMessages.expired);
    expect(tasks.filter((it) => taskMarkers.lost in it.annotations.labels)).toHaveLength(1);
  },
  "A node's report on the floating IP": ({ store }) => {
    const report = listReports(store.nodes).find(({ address }) => address);
    expect(report).toMatchObject(JSON.parse(reportTextOf(report.node)));
  },
};

/** These need restic. test/integration/backup-samples.test.ts restores the tree and the dumps. */
export const repositoryFormats: Readonly<Record<string, FormatCheck>> = {
  "Backup repository and recovery kit": async ({ openKit, path, report }) => {
    const kit = await openKit();
    const options = {
      cacheDirectory: join(path, "cache"),
      ids: randomUUID,
      nowMs: report.recordedAtMs,
    };
    expect((await fetchSwarm(kit, options)).store.services).not.toEqual([]);
  },
  "Backup trees and receipts": async ({ openRepository }) => {
    const restic = await openRepository();
    const [receipt] = (await restic.list()).complete.find((it) => it.service === "large").files;
    expect(receipt.tree.bytes).toBeGreaterThanOrEqual(70_000_000);
    expect(await text(restic.read({ ...receipt, tree: undefined }))).toContain("restic restore");
  },
  "Backups of shared directories": async ({ openRepository }) => {
    const { complete } = await (await openRepository()).list();
    const [first, ...sharers] = complete.find((it) => it.service === "shared").files;
    expect(sharers).toEqual([{ ...first, slot: 2 }]);
  },
  "Warnings of backups and verifications": async (sample) => {
    records({ backupVerification: ["warning", "requestWarning"] })(sample);
    const { complete } = await (await sample.openRepository()).list();
    expect(complete.flatMap(listWarnings)).toEqual([expect.stringContaining("may lack ./")]);
  },
  "Dumps of database presets": async ({ openRepository }) => {
    const files = (await (await openRepository()).list()).complete.flatMap((it) => it.files);
    expect(files.flatMap(({ path }) => presetOfDump(path) ?? [])).toEqual(["postgres", "mariadb"]);
  },
};
