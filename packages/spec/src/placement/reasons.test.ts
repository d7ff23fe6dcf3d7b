import { expect, test } from "vitest";
import {
  adviseOnReason,
  formatNoNode,
  formatReason,
  hasDiagnosis,
  joinReasons,
  parseReasons,
  type ReasonCode,
} from "./reasons.ts";

const texts: Record<ReasonCode, string> = {
  unavailable: "2 nodes not available for new tasks",
  resources: "insufficient resources on 2 nodes",
  plugin: "missing plugin on 2 nodes",
  constraints: "scheduling constraints not satisfied on 2 nodes",
  platform: "unsupported platform on 2 nodes",
  "host-port": "host-mode port already in use on 2 nodes",
  "max-replicas": "max replicas per node limit exceed",
  volume: "cannot fulfill requested CSI volume mounts on 2 nodes",
  address: "networks a and b have no free address for 2 nodes",
  copy: "volumes cannot be copied on 2 nodes",
  "earlier-release": "swarmd is too old for protected data on 2 nodes",
  pressure: "low disk space, inodes or memory on 2 nodes",
  affinity: "affinity rules not satisfied on 2 nodes",
  "outdated-directory": "outdated copy of a directory on 2 nodes",
  "zone-max": "zone limit reached on 2 nodes",
};
const codes = Object.keys(texts) as ReasonCode[];
const write = (code: ReasonCode, diagnosis?: string) =>
  formatReason({
    code,
    nodeCount: 2,
    networks: ["a", "b"],
    details: diagnosis === undefined ? [] : [[diagnosis, 2]],
  });

test("each reason keeps the text that released clients match", () => {
  expect(codes.map((code) => write(code))).toEqual(Object.values(texts));
});

test("every reason round-trips, even with separators or another reason in its diagnosis", () => {
  const err = formatNoNode(joinReasons(codes.map((code) => write(code, "x; missing plugin: (y)"))));
  expect(parseReasons(err).map(({ code }) => code)).toEqual(codes);
});

test("diagnoses and networks are available without parsing text", () => {
  const reasons = parseReasons(
    formatNoNode(joinReasons([write("unavailable", "down"), write("address")])),
  );
  expect(reasons.map((reason) => [hasDiagnosis(reason, "down"), reason.networks])).toEqual([
    [true, []],
    [false, ["a", "b"]],
  ]);
});

test("an unknown reason is kept, and has a general remedy", () => {
  const reasons = parseReasons("no suitable node (cosmic rays on 1 node)");
  expect(reasons).toMatchObject([{ code: undefined, text: "cosmic rays on 1 node" }]);
  expect(reasons.map((reason) => adviseOnReason(reason, ""))).toEqual([
    expect.stringContaining("swarmctl node ls"),
  ]);
});
