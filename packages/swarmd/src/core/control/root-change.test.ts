import { getCodec } from "@swarmkit/proto";
import type { CAConfig, DeepPartial, RootCA } from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import { testEpoch } from "../../testing/builders.ts";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import { type CheckRoot, planRootChange, type RootPlan } from "./root-change.ts";

const year: Millis = 365 * 24 * 3_600_000;
const empty = new Uint8Array();

/** PEM of a certificate that is its own name. */
function pem(name: string): Uint8Array {
  return new TextEncoder().encode(
    `-----BEGIN CERTIFICATE-----\n${name}\n-----END CERTIFICATE-----\n`,
  );
}
const key = new TextEncoder().encode("a key");
const own: DeepPartial<RootCA> = { caCert: pem("old"), caKey: key, lastForcedRotation: 4 };
const external: DeepPartial<RootCA> = { ...own, caKey: empty };
const towards = (name: string, caKey = key): DeepPartial<RootCA> => ({
  rootRotation: { caCert: pem(name), caKey, crossSignedCaCert: pem("cross") },
});
const authority = (url: string, root?: string) =>
  ({ protocol: "CFSSL", url, caCert: root === undefined ? empty : pem(root) }) as const;

function plan(
  rootCa: DeepPartial<RootCA>,
  wanted: DeepPartial<CAConfig>,
  options: {
    readonly old?: DeepPartial<CAConfig>;
    readonly root?: Outcome<Millis>;
    readonly checkRoot?: CheckRoot;
  } = {},
): Outcome<RootPlan> {
  const { create } = getCodec("CAConfig");
  return planRootChange({
    rootCa: getCodec("RootCA").create(rootCa),
    old: create(options.old ?? {}),
    wanted: create({ forceRotate: 4, ...wanted }),
    now: testEpoch,
    checkRoot: options.checkRoot ?? (() => options.root ?? succeed(testEpoch + year)),
  });
}

/** A plan in a few words. */
function summary(outcome: Outcome<RootPlan>): unknown {
  if (!outcome.ok) return outcome.message;
  const { change, demands } = outcome.value;
  const asked = demands.map(({ whose, authorities }) =>
    `${whose} ${authorities.map(({ url }) => url).join(" ")}`.trim(),
  );
  return [change.kind, ...asked];
}

describe("an update that does not affect the root CA", () => {
  test("changes nothing, and contacts no external CA", () => {
    expect(summary(plan(own, {}))).toEqual(["none"]);
    // SwarmKit refuses it while the authority is away.
    const externalCas = [authority("a")];
    expect(summary(plan(external, { externalCas }, { old: { externalCas } }))).toEqual(["none"]);
  });

  test("of external CAs checks those that will be needed", () => {
    const externalCas = [authority("a"), authority("b", "next"), authority("c", "old")];
    expect(summary(plan(own, { externalCas }))).toEqual(["none"]);
    expect(summary(plan(external, { externalCas }))).toEqual(["none", "current a c"]);
    const rotating = { ...own, ...towards("next", empty) };
    expect(summary(plan(rotating, { externalCas }))).toEqual(["none", "next b"]);
  });
});

describe("a forced rotation", () => {
  test("rotates to a root that the swarm generates", () => {
    expect(plan(own, { forceRotate: 5 })).toEqual(
      succeed({ demands: [], change: { kind: "rotate", next: undefined, signers: [] } }),
    );
  });

  test("from an external root is cross-signed by its CA", () => {
    const externalCas = [authority("a", "other"), authority("b")];
    const planned = plan(external, { forceRotate: 5, externalCas });
    expect(summary(planned)).toEqual(["rotate", "current b"]);
    expect(planned).toMatchObject({ value: { change: { signers: [{ url: "b" }] } } });
  });
});

describe("a desired root", () => {
  const desired = { signingCaCert: pem("new"), signingCaKey: key };

  test("that is new starts a rotation", () => {
    expect(plan(own, desired)).toMatchObject({
      value: { demands: [], change: { kind: "rotate", next: { caCert: pem("new"), caKey: key } } },
    });
    const midst = { ...own, ...towards("next") };
    expect(summary(plan(midst, desired))).toEqual(["rotate"]);
  });

  test("without its key requires an external CA that has the key", () => {
    const wanted = {
      signingCaCert: pem("new"),
      externalCas: [authority("a"), authority("b", "new")],
    };
    expect(summary(plan(own, wanted))).toEqual(["rotate", "desired b"]);
  });

  test("that is the current one cancels a rotation, regardless of PEM formatting", () => {
    const text = `a comment\n${new TextDecoder().decode(pem("old")).replace("old", "ol\nd")}\n`;
    const wanted = {
      signingCaCert: new TextEncoder().encode(text),
      signingCaKey: key,
      forceRotate: 9,
    };
    const planned = plan({ ...own, ...towards("next") }, wanted);
    expect(planned).toMatchObject({
      value: { change: { kind: "replace", rootCa: { caKey: key, lastForcedRotation: 9 } } },
    });
    expect(planned).toHaveProperty("value.change.rootCa.rootRotation", undefined);
  });

  test("that is the current one adds or removes its key", () => {
    const same = { signingCaCert: pem("old") };
    expect(plan(external, { ...same, signingCaKey: key })).toMatchObject({
      value: { demands: [], change: { kind: "replace", rootCa: { caKey: key } } },
    });
    const planned = plan(own, { ...same, externalCas: [authority("a")] });
    expect(summary(planned)).toEqual(["replace", "desired a"]);
    expect(planned).toMatchObject({ value: { change: { rootCa: { caKey: empty } } } });
  });

  test("that is already the rotation target only replaces its key", () => {
    const other = new TextEncoder().encode("another key");
    const wanted = { signingCaCert: pem("next"), signingCaKey: other };
    const rootRotation = { caCert: pem("next"), caKey: other, crossSignedCaCert: pem("cross") };
    expect(plan({ ...own, ...towards("next") }, wanted)).toMatchObject({
      value: { change: { kind: "replace", rootCa: { caCert: pem("old"), rootRotation } } },
    });
  });

  test.each([
    [
      own,
      { signingCaKey: key },
      "if a signing CA key is provided, the signing CA cert must also be provided",
    ],
    [
      external,
      { signingCaCert: pem("new") },
      "rotating from one external CA to a different external CA is not supported: rotate to a swarm-managed root CA first (--rotate-ca)",
    ],
  ])("is rejected if invalid (%#)", (rootCa, wanted, message) => {
    expect(plan(rootCa, wanted)).toEqual(refuse("invalid-argument", message));
  });

  test("cannot reuse the current root's key, unless it is the current root", () => {
    const sameKey = refuse("invalid-argument", "it has the same key");
    const checkRoot: CheckRoot = (_cert, _key, current) =>
      current === undefined ? succeed(testEpoch + year) : sameKey;
    expect(plan(own, desired, { checkRoot })).toEqual(sameKey);
    expect(plan({ ...own, ...towards("new") }, desired, { checkRoot })).toEqual(sameKey);
    const current = { signingCaCert: pem("old"), signingCaKey: key };
    expect(summary(plan(own, current, { checkRoot }))).toEqual(["replace"]);
  });

  test("must be a root certificate that is valid for at least a year", () => {
    const flaw = refuse("invalid-argument", "it is none");
    expect(plan(own, desired, { root: flaw })).toEqual(flaw);
    expect(summary(plan(own, desired, { root: succeed(testEpoch + year - 1) }))).toBe(
      "CA certificate expires too soon: it must be valid for at least one year",
    );
  });
});
