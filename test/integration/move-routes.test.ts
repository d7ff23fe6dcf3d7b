// Checks which way a volume's data takes between two nodes on loopback, and what happens when that way closes.
import * as fs from "node:fs";
import { describe, expect, test, vi } from "vitest";
import { isPossible, type Network, prepareLarge } from "../volumes/copier.ts";

describe.runIf(isPossible)("a large volume", () => {
  test.each<[string, Network, string[]]>([
    ["plain", { source: "manager" }, []],
    ["plain", { source: "hidden", target: "manager" }, []],
    ["compressed", { target: "manager", bytesPerSecond: 1e8 }, []],
    ["relayed", { source: "manager", bytesPerSecond: 1e6 }, []],
    ["relayed", { source: "hidden" }, []],
    ["relayed", { source: "manager" }, ["target"]],
    ["relayed", {}, []],
  ])("travels %s with %j and the old nodes %j", async (way, network, oldNodes) => {
    const { expectExactCopy, transfer, ways } = await prepareLarge(network, oldNodes);
    await transfer.prepare(0);
    await expectExactCopy();
    expect([[...ways], Math.round(transfer.sentBytes / 2 ** 20)]).toEqual([[way], 17]);
  });

  /** Calls `fault` as the first file appears on the target. */
  async function disturb(
    network: Network,
    fault: (it: Awaited<ReturnType<typeof prepareLarge>>) => void,
  ) {
    const prepared = await prepareLarge(network);
    await prepared.transfer.prepare(0);
    const watcher = fs.watch(prepared.staging(), (_, name) => {
      if (name !== "filler") return;
      watcher.close();
      fault(prepared);
    });
    return prepared;
  }

  test.each(["source", "target"] as const)(
    "continues through the leader if the %s stops listening",
    async (side) => {
      const { expectExactCopy, transfer, ways } = await disturb(
        { [side]: "manager" },
        ({ nodes }) => nodes[side].listener.close(),
      );
      await transfer.copy();
      await expectExactCopy();
      expect([...ways]).toEqual(["plain", "relayed"]);
    },
  );

  test("continues through the leader if the link loses data without TCP noticing", async () => {
    const { expectExactCopy, nodes, transfer, ways } = await disturb({ source: "manager" }, () =>
      vi.spyOn(open.mock.settledResults[0].value, "write").mockReturnValue(true),
    );
    const open = vi.spyOn(nodes.source.links, "open");
    await transfer.copy();
    await expectExactCopy();
    expect([...ways]).toEqual(["plain", "relayed"]);
  });

  test("is not relayed after a cancellation", async () => {
    const { transfer, ways } = await disturb({ source: "manager" }, ({ abort }) => abort.abort());
    await expect(transfer.copy()).rejects.toThrow("aborted");
    expect([...ways]).toEqual(["plain"]);
  });
});
