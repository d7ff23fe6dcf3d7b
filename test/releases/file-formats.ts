// The files of a node and of a client. What the current code reads must include everything that is in the file.
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { gunzipSync } from "node:zlib";
import { expect } from "vitest";
import { getCodec } from "../../packages/proto/src/index.ts";
import {
  ContextStore,
  findSettingsDir,
} from "../../packages/swarmctl/src/client/contexts/context-store.ts";
import { parseCredential } from "../../packages/swarmctl/src/client/tls/credential.ts";
import { findKeyId } from "../../packages/swarmctl/src/client/tls/user-key.ts";
import { localMark } from "../../packages/swarmctl/src/hosts/up/host-files.ts";
import { judgeEngineRules } from "../../packages/swarmd/src/core/network/engine-rules.ts";
import { restoreMap, takeSnapshot } from "../../packages/swarmd/src/core/network/map-snapshot.ts";
import { silentLogger as log } from "../../packages/swarmd/src/shell/base/log.ts";
import { openJoinKey } from "../../packages/swarmd/src/shell/identity/join/join.ts";
import { loadJoinRequest } from "../../packages/swarmd/src/shell/identity/join/join-request.ts";
import {
  isJoining,
  readUnusedRaftId,
} from "../../packages/swarmd/src/shell/identity/state-dir/raft-state.ts";
import { statePaths } from "../../packages/swarmd/src/shell/identity/state-dir/state-paths.ts";
import { parseRecord } from "../../packages/swarmd/src/shell/log-search/records.ts";
import { AuditLog } from "../../packages/swarmd/src/shell/manager/audit/audit-log.ts";
import { readRestoreRecord } from "../../packages/swarmd/src/shell/manager/snapshots/restore-record.ts";
import { parseFlags } from "../../packages/swarmd/src/shell/node/flags.ts";
import {
  noOrders,
  readOrders,
} from "../../packages/swarmd/src/shell/node/floating-ip/client-entry.ts";
import { Keepalived } from "../../packages/swarmd/src/shell/node/floating-ip/keepalived.ts";
import { parseChoice } from "../../packages/swarmd/src/shell/worker/choose-executor.ts";
import { ImageLedger } from "../../packages/swarmd/src/shell/worker/docker/images/image-ledger.ts";
import { hostDisk } from "../../packages/swarmd/src/shell/worker/local-data/host-disk.ts";
import { readMarker } from "../../packages/swarmd/src/shell/worker/local-data/marker-file.ts";
import { LogArchive } from "../../packages/swarmd/src/shell/worker/logs/log-archive.ts";
import {
  inspectSegment,
  readSegment,
  segmentSuffix,
} from "../../packages/swarmd/src/shell/worker/logs/segment-file.ts";
import { SavedState } from "../../packages/swarmd/src/shell/worker/network/dns/saved-state.ts";
import { ManualClock } from "../../packages/swarmd/src/testing/manual-clock.ts";
import { sampleFiles } from "./sample.ts";
import { type FormatCheck, readJson, readLines } from "./unpacked-sample.ts";

const { audit, worker } = statePaths("/var/lib/swarmd");

export const fileFormats: Readonly<Record<string, FormatCheck>> = {
  "Volume marker": async ({ find }) => {
    for (const path of find("/var/lib/docker/volumes/*/swarmkit-copy.json")) {
      const { version, ...stored } = readJson(path);
      expect(await readMarker(hostDisk, join(dirname(path), "_data"))).toMatchObject(stored);
    }
  },
  "Log archive": async ({ find, report }) => {
    const output: string[] = [];
    for (const path of find(`${worker}/logs/*${segmentSuffix}`)) {
      const [first, ...lines] = String(gunzipSync(readFileSync(path))).match(/.+/g);
      const { version, ...header } = JSON.parse(first);
      const segment = await inspectSegment(path);
      expect(segment).toMatchObject(header);
      expect((await text(readSegment(segment))).match(/.+/g)).toEqual(lines);
      output.push(...lines.map(parseRecord).map((it) => `${it.stream} ${Buffer.from(it.data)}`));
    }
    expect(output).toEqual(
      expect.arrayContaining([
        "LOG_STREAM_STDOUT init\n",
        "LOG_STREAM_STDOUT main\n",
        "LOG_STREAM_STDERR side\n",
        "LOG_STREAM_STDOUT removed\n",
      ]),
    );
    const [state] = find(`${worker}/logs/state.json`);
    const { limits } = readJson(state);
    const archive = await LogArchive.open({
      directory: dirname(state),
      clock: new ManualClock(),
      wallNow: () => report.recordedAtMs,
      log,
    });
    await archive.close();
    expect(archive.limits).toMatchObject({ ...limits, retentionMs: 1000 * 3_600_000 });
  },
  "Audit log": async ({ find, store }) => {
    const [directory] = find(`${audit}/${store.clusters[0].id}`);
    const lines = ["successes", "failures"]
      .flatMap((name) => find(`${audit}/*/${name}*`))
      .flatMap(readLines);
    const request = getCodec("ListAuditRequest").create({});
    const { entries } = await new AuditLog({ directory, clock: new ManualClock(), log }).search(
      request,
    );
    expect(entries).toHaveLength(lines.length);
    for (const { time, ...stored } of lines.map((line) => JSON.parse(line)))
      expect(entries).toContainEqual(
        expect.objectContaining({ ...stored, timeMs: Date.parse(time) }),
      );
    expect(entries).toContainEqual(expect.objectContaining({ user: "ci", name: "shop_conf" }));
  },
  "User credential": ({ find, store }) => {
    const { addresses, ca, key } = parseCredential(
      readFileSync(find("credential")[0], "utf8"),
    ).value;
    expect(addresses).toEqual([expect.stringMatching(/^[\d.]+:4243$/)]);
    expect(ca).toBe(Buffer.from(store.clusters[0].rootCa.caCert).toString());
    expect(store.resources.map((it) => it.annotations.name)).toContain(
      `swarmkit.ts.user-key/${findKeyId(key)}`,
    );
  },
  Contexts: ({ find }) => {
    const contexts = new ContextStore(
      findSettingsDir({ XDG_CONFIG_HOME: find("root/.config")[0] }),
    );
    expect(contexts.read("ci")).toMatchObject(
      readJson(find("root/.config/swarmkit/contexts/ci.json")[0]),
    );
  },
  "Settings that `up` writes": ({ find }) => {
    const { flags } = parseFlags(["--config-file", ...find("/etc/swarmkit/swarmd.conf")]);
    expect(flags).toMatchObject({ listenUsers: { port: 4243 } });
  },
  "Marker of `up --local`": ({ find }) => expect(find(localMark)).toHaveLength(1),
  "Choice of executor": ({ find }) => {
    const choices = find("**/worker/executor").map((it) => parseChoice(readFileSync(it, "utf8")));
    expect(choices).toMatchObject([{ kind: "process", isAsked: true }, { kind: "docker" }]);
  },
  "Unfinished joins, promotions and restores": async ({ path }) => {
    const paths = statePaths(join(path, sampleFiles.unfinished));
    const { csr } = readJson(paths.joinKey);
    const [token] = readLines(join(paths.root, "token"));
    expect(await openJoinKey(paths.joinKey, token)).toMatchObject({ csr });
    expect(await loadJoinRequest(paths)).toMatchObject(readJson(paths.joinRequest));
    expect([isJoining(paths), await readUnusedRaftId(paths)]).toEqual([true, "7"]);
    expect(await readRestoreRecord(paths)).toMatchObject(
      readJson(join(paths.root, "restore.json")),
    );
  },
  "Last host description": ({ find, store }) => {
    const { platform, resources } = store.nodes.find(({ role }) => role === "MANAGER").description;
    const bytes = readFileSync(find(`${worker}/description.pb`)[0]);
    expect(getCodec("NodeDescription").decode(bytes)).toMatchObject({ platform, resources });
  },
  "Pulled images": async ({ find }) => {
    const [path] = find(`${worker}/images.json`);
    const { entries } = await ImageLedger.open({ path, clock: { now: () => Infinity }, log });
    expect(entries).toMatchObject([{ source: expect.stringContaining("/pulled") }]);
    expect(entries).toMatchObject(readJson(path).images);
  },
  "A node's plan for the floating IP": async ({ find, store }) => {
    const [path] = find(`${worker}/floating-ip.json`);
    const orders = await readOrders(path, store.clusters[0].id);
    const stored = readJson(path).orders;
    expect(orders).toEqual({ ...noOrders, ...stored, plan: { ...noOrders.plan, ...stored.plan } });
    expect(orders.plan.address).toMatch(/\.200$/);
  },
  "State of keepalived, in memory": ({ find }) => {
    const [path] = find("/run/swarmkit-vrrp-*/started.json");
    const { failure, instance } = new Keepalived(dirname(path));
    expect(instance).toMatchObject(readJson(path).instance);
    expect(failure).toContain("has exited");
  },
  "DNS state, in memory": ({ findTask, host }) => {
    const { records } = new SavedState("names", host).read();
    expect(records.endpoints).not.toEqual([]);
    expect(takeSnapshot(restoreMap(records), findTask("shop_app").nodeId)).toMatchObject(records);
    expect(new SavedState("containers", host).read()[0]).toMatchObject({
      endpoints: expect.anything(),
      sandbox: expect.anything(),
    });
  },
  "The engine's firewall rules, in memory": ({ host }) => {
    const expected = new SavedState("engine-rules", host).read();
    expect(judgeEngineRules(expected, { ...expected, landmarks: [] })).toEqual({
      expected,
      isLost: true,
    });
  },
};
