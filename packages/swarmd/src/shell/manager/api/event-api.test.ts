import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { aService, testEpoch } from "../../../testing/builders.ts";
import { ControlCaller } from "../../../testing/control-caller.ts";
import { silentLogger } from "../../base/log.ts";
import { composeSnapshotData, splitSnapshotData } from "../raft/snapshot/snapshot-data.ts";
import { EventApi } from "./event-api.ts";

const request = getCodec("ListEventsRequest").create({ kinds: ["service"] });

function createApi(): EventApi {
  const { store } = new ControlCaller();
  return new EventApi({
    clock: { now: () => testEpoch },
    log: silentLogger,
    view: () => store.view(),
    isReplaying: () => false,
  });
}

function record(api: EventApi, index: number): void {
  api.handle({ index, events: [{ table: "service", kind: "create", object: aService() }] });
}

test("a snapshot carries the history and remains a valid SwarmKit snapshot", async () => {
  const [first, second] = [createApi(), createApi()];
  record(first, 1);
  const codec = getCodec("StoreSnapshot");
  const store = codec.encode(codec.create({ services: [aService()] }));
  const data = composeSnapshotData({ membership: new Uint8Array(), store, events: first.save() });
  second.restore(splitSnapshotData(data, "the snapshot").events, 1);
  expect(await second.list(request)).toMatchObject({ events: [{ name: "web" }], gaps: [] });
  expect(getCodec("Snapshot").decode(data).store.services).toHaveLength(1);
});

test.each([
  ["missing", undefined],
  ["corrupt", Uint8Array.of(10, 200)],
])("a %s history leaves a gap, and recording continues", async (_, saved) => {
  const api = createApi();
  api.restore(saved, 5);
  record(api, 6);
  expect(await api.list(request)).toMatchObject({
    events: [{ version: 6 }],
    gaps: [{ version: 5 }],
  });
});
