// A differential test of DNS: the same services run on a Docker swarm and on ours, and every client looks up every
// name.

import { isDeepStrictEqual } from "node:util";
import { beforeAll, describe, expect, test } from "vitest";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { buildClients } from "../lib/dns/clients.ts";
import { type Cell, describeCells, toCells } from "../lib/dns/compare.ts";
import { type Difference, expectedIn, listDifferences } from "../lib/dns/differences.ts";
import { survey } from "../lib/dns/survey.ts";

const title = "DNS resolution compared with Docker's";
const isPossible =
  hasGoEngine("name-resolution.test.ts") &&
  hasNetworkLabFor(title) &&
  hasProgramsFor(title, ["musl-gcc"]);

describe.runIf(isPossible)(title, () => {
  let cells: readonly Cell[];
  let listed: readonly Difference[];

  beforeAll(async () => {
    const clients = await buildClients();
    cells = toCells(await survey("docker", clients), await survey("ours", clients));
    listed = listDifferences(await readEngineMajor());
  }, 900_000);

  test("every response matches Docker's, except for the listed differences", () => {
    const wrong = cells
      .map((cell) => ({ ...cell, expected: expectedIn(cell, listed).response }))
      .filter(({ ours, expected }) => !isDeepStrictEqual(ours, expected));
    expect(describeCells(wrong), `${wrong.length} of ${cells.length} cells`).toEqual([]);
  });

  test("every listed difference still applies", () => {
    const different = cells.filter(({ docker, ours }) => !isDeepStrictEqual(docker, ours));
    const used = new Set(different.map((cell) => expectedIn(cell, listed).difference));
    expect(listed.filter((one) => !used.has(one)).map(({ what }) => what)).toEqual([]);
  });

  // A broken lab would make both swarms fail alike.
  test.each([
    ["one-network@one", "udp A", "www", "ok vip:web/front"],
    ["one-network@one", "musl host", "web@two", "ok web@two/front"],
    ["one-network@one", "busybox-nslookup host", "server.example.test", "ok upstream:stub"],
    ["engine-dns@two", "glibc host", "server.example.test", "ok upstream:engine"],
    ["own-dns@one", "tcp A", "server.example.test", "ok upstream:service"],
    ["ndots@one", "glibc host", "wiki", "ok 203.0.113.1"],
    ["manual-two@two", "udp A", "large.example.test", "truncated some"],
    ["restarted@two", "udp A", "restarted", "ok vip:restarted/alone"],
    ["new-task@one", "udp A", "www", "ok vip:web/front"],
  ])("Docker answers %s (%s) for %s with %s", (asker, method, target, answer) => {
    expect(dockersAnswer(asker, method, target)).toBe(answer);
  });

  test("the largest answer for swarm names exceeds 512 bytes", () => {
    expect(dockersAnswer("one-network@one", "udp A", "tasks.CROWD")).toMatch(/^truncated/);
    expect(
      dockersAnswer("one-network@one", "tcp A", "tasks.CROWD").split(" ").length,
    ).toBeGreaterThan(16);
  });

  function dockersAnswer(asker: string, method: string, target: string): string {
    const cell = cells.find(
      (one) =>
        one.asker === asker && `${one.client} ${one.type}` === method && one.target === target,
    );
    return [cell?.docker.status, ...(cell?.docker.records ?? [])].join(" ");
  }
});

async function readEngineMajor(): Promise<number> {
  const program = process.env["SWARMKIT_TEST_ENGINE_BINARY"] ?? "dockerd";
  const { stdout } = await runOrThrow(program, ["--version"]);
  return Number(/\d+/.exec(stdout)?.[0]);
}
