import { getCodec } from "@swarmkit/proto";
import type {
  AssignmentsMessage,
  DeepPartial,
  Volume,
  VolumePublishStatusState,
} from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import { aNode, aVolume } from "../../testing/builders.ts";
import { DispatcherWorld } from "../../testing/dispatcher-world.ts";
import { refuse } from "../lib/outcome.ts";

class Agent {
  readonly world = new DispatcherWorld();
  readonly sessionId: string;

  constructor(...volumes: readonly Volume[]) {
    const secrets = ["key", "other"].map((id) =>
      getCodec("Secret").create({ id, spec: { annotations: { name: id } } }),
    );
    this.world.harness.create("node", aNode(), aNode({ id: "node-2" }));
    this.world.harness.create("secret", ...secrets);
    this.world.harness.create("volume", ...volumes);
    this.world.harness.start();
    this.sessionId = this.world.register("node-1");
    this.world.openAssignments("node-1", this.sessionId);
  }

  /** Sets the volumes' states on this node, all in one commit. */
  setState(states: Readonly<Record<string, VolumePublishStatusState>>): void {
    const { harness } = this.world;
    harness.batch((store) =>
      store.update((transaction) => {
        for (const [id, state] of Object.entries(states)) {
          const volume = harness.get("volume", id);
          transaction.update("volume", { ...volume, publishStatus: [aStatus(state)] });
        }
      }),
    );
    harness.settle();
  }

  stateOf(volumeId: string): string | undefined {
    return this.world.harness.get("volume", volumeId).publishStatus[0]?.state;
  }

  unpublished(volumeId: string) {
    const updates = [{ id: volumeId, unpublished: true }];
    const call = { nodeId: "node-1", sessionId: this.sessionId, updates };
    return this.world.call((store) => this.world.dispatcher.updateVolumeStatus(call, store));
  }

  takeMessages(): readonly AssignmentsMessage[] {
    this.world.harness.advance(1000);
    return this.world
      .take()
      .flatMap((effect) => (effect.kind === "assignments-message" ? [effect.message] : []));
  }

  /** Changes since the last call, as `UPDATE volume ID`. */
  take(): readonly string[] {
    return this.takeMessages().flatMap(({ changes }) =>
      changes.map(({ action, assignment }) => {
        const [[kind, object] = []] = Object.entries(assignment ?? {});
        return `${action} ${kind} ${(object as { id: string }).id}`;
      }),
    );
  }
}

const aStatus = (state: VolumePublishStatusState) =>
  ({ nodeId: "node-1", state, publishContext: { device: "/dev/sdb" }, message: "" }) as const;

const withSecret = (id: string, init: DeepPartial<Volume> = {}): Volume =>
  aVolume({
    id,
    ...init,
    spec: { annotations: { name: id }, secrets: [{ key: "password", secret: "key" }] },
  });

describe("a volume assignment is sent", () => {
  test("once the plugin has published it to the node, after the secrets that it needs", () => {
    const agent = new Agent(withSecret("v1"));
    expect(agent.take()).toEqual([]);
    agent.setState({ v1: "PENDING_PUBLISH" });
    expect(agent.take()).toEqual([]);
    agent.setState({ v1: "PUBLISHED" });
    const [message] = agent.takeMessages();
    expect(message?.changes).toMatchObject([
      { action: "UPDATE", assignment: { secret: { id: "key" } } },
      {
        action: "UPDATE",
        assignment: {
          volume: {
            id: "v1",
            volumeId: "disk of v1",
            driver: { name: "disks" },
            publishContext: { device: "/dev/sdb" },
            secrets: [{ key: "password", secret: "key" }],
          },
        },
      },
    ]);
  });

  test("in a stream's first message, even if the node must unpublish it", () => {
    const agent = new Agent(
      withSecret("v1", { publishStatus: [aStatus("PUBLISHED")] }),
      withSecret("v2", { publishStatus: [aStatus("PENDING_NODE_UNPUBLISH")] }),
      withSecret("v3", { publishStatus: [aStatus("PENDING_UNPUBLISH")] }),
      withSecret("v4", { publishStatus: [{ nodeId: "node-2", state: "PUBLISHED" }] }),
    );
    expect(agent.take()).toEqual(["UPDATE secret key", "UPDATE volume v1", "REMOVE volume v2"]);
  });

  test("once when the node must unpublish it, and its secrets are removed when unused", () => {
    const agent = new Agent(withSecret("v1"), withSecret("v2"));
    agent.setState({ v1: "PUBLISHED" });
    agent.take();
    agent.setState({ v1: "PENDING_NODE_UNPUBLISH", v2: "PUBLISHED" });
    expect(agent.take()).toEqual(["UPDATE volume v2", "REMOVE volume v1"]);
    agent.setState({ v1: "PENDING_UNPUBLISH" });
    expect(agent.take()).toEqual([]);
    agent.world.harness.remove("volume", "v2");
    expect(agent.take()).toEqual(["REMOVE volume v2", "REMOVE secret key"]);
  });
});

test("a node's unpublish report counts only if the unpublish was requested", () => {
  const agent = new Agent(withSecret("v1", { publishStatus: [aStatus("PUBLISHED")] }));
  expect(agent.unpublished("v1").ok).toBe(true);
  expect(agent.stateOf("v1")).toBe("PUBLISHED");
  agent.setState({ v1: "PENDING_NODE_UNPUBLISH" });
  agent.unpublished("v1");
  expect(agent.stateOf("v1")).toBe("PENDING_UNPUBLISH");
  expect(agent.unpublished("gone").ok).toBe(true);
  const stranger = { nodeId: "node-1", sessionId: "x", updates: [] };
  expect(
    agent.world.call((store) => agent.world.dispatcher.updateVolumeStatus(stranger, store)),
  ).toEqual(refuse("invalid-argument", "session invalid"));
});
