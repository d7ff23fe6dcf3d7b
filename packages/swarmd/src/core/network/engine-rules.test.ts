import { expect, test } from "vitest";
import { type EngineRules, findLandmarks, judgeEngineRules } from "./engine-rules.ts";

const nat = [
  "-A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER",
  "-A POSTROUTING -s 172.17.0.0/16 ! -o docker0 -j MASQUERADE",
];
const engines = [
  [...nat, "-A FORWARD -j DOCKER-ISOLATION-STAGE-1"],
  [...nat, "-A FORWARD -j DOCKER-FORWARD"],
  ["table ip docker-bridges"],
  [],
];

test("a rule is lost until it returns or the engine restarts, with any firewall backend", () => {
  let expected: EngineRules | undefined;
  const isLost = (instance: number, rules: readonly string[]): boolean => {
    const landmarks = findLandmarks([...rules, "-A FORWARD -j DOCKER-USER"].join("\n"));
    const verdict = judgeEngineRules(expected, { instance: String(instance), landmarks });
    expected = verdict.expected;
    return verdict.isLost;
  };
  for (const [instance, rules] of engines.entries()) {
    expect(isLost(instance, [])).toBe(false);
    expect(
      isLost(instance, [...rules, "-A POSTROUTING -s 172.18.0.0/16 ! -o br-1 -j MASQUERADE"]),
    ).toBe(false);
    for (const index of rules.keys()) {
      expect(isLost(instance, rules)).toBe(false);
      for (const _ of [1, 2]) expect(isLost(instance, rules.toSpliced(index, 1))).toBe(true);
    }
  }
});
