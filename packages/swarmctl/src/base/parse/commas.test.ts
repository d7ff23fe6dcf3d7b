import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  afterProgram,
  beforeConstraints,
  beforeKeys,
  beforePairs,
  beforePlaces,
  beforeVariables,
  betweenWords,
  type CommaRule,
  noComma,
} from "./commas.ts";
import { splitList } from "./csv.ts";

/** The values, then what is in doubt, if anything. */
function read(rule: CommaRule, text: string): readonly string[] {
  const parsed = rule(text);
  if (!parsed.ok) return [`refused: ${parsed.why}`];
  const { values, doubt } = parsed.value;
  return doubt === undefined ? values : [...values, `(${doubt})`];
}

describe("variables", () => {
  test.each([
    "KAFKA_BROKERS=k1:9092,k2:9092,k3:9092",
    "NO_PROXY=localhost,127.0.0.1,.corp.example",
    `CFG={"a":1,"b":[2,3],"url":"http://x/?q=1,2"}`,
    `CFG={'a':1,'b':2}`,
    "URL=jdbc:mysql://a:3306,b:3306/db?ssl=true&x=y",
    "URL=mongodb://a:1,b:2/db?replicaSet=rs0",
    'JAVA_OPTS=-Dx="a b" -Dy=1',
    "JAVA_OPTS=-Xmx1g,-Dx=1",
    "GREETING=Hello, world",
    "RULE=any(a=1,b=2)",
    "NOTE=it's, isn't it",
    "EMPTY=",
    "TRAILING=a,",
    "EQUALS===",
    " SPACE= a ,  b ",
    "ÄÖ=ü,ß,日本",
    "LINES=a,\nb",
    'QUOTED="a,b"',
  ])("%s is a single variable", (text) => {
    expect(read(beforeVariables, text)).toEqual([text]);
  });

  test.each([
    ["A=1,B=2", ["A=1", "B=2", "(several)"]],
    ["A=1,2,B=3", ["A=1,2", "B=3", "(several)"]],
    ["A=x=y,b.c-d=2", ["A=x=y", "b.c-d=2", "(several)"]],
    ["A=(,B=2", ["A=(", "B=2", "(several)"]],
    ["A=don't,B=can't", ["A=don't", "B=can't", "(several)"]],
    ["A,B=2", ["A", "B=2", "(several)"]],
    ['"A=1,B=2"', ["A=1,B=2"]],
    ['"A=1,2",B=3', ["A=1,2", "B=3"]],
    ['A=1,"B=2,3"', ["A=1", "B=2,3", "(several)"]],
    ['A="1",B=2', ['A="1",B=2', "(one)"]],
    ["", []],
  ])("%s is %j", (text, values) => {
    expect(read(beforeVariables, text)).toEqual(values);
  });
});

describe("keys", () => {
  test.each([
    ["a=1,b=2", ["a=1", "b=2", "(several)"]],
    ["traefik.http.routers.x.rule=Host(`a.b`,`c.d`) && Path(`/x=1`)", undefined],
    ["com.example/list=a,b", undefined],
    ["labels=a,b,env=c", ["labels=a,b", "env=c", "(several)"]],
    ["novalue", undefined],
  ])("%s", (text, values = [text]) => {
    expect(read(beforeKeys, text)).toEqual(values);
  });
});

describe("arguments", () => {
  test.each([
    ["sh,-c", ["sh", "-c", "(several)"]],
    ["-c,echo hello, world; sleep 9", ["-c", "echo hello, world; sleep 9", "(several)"]],
    ["-c, echo hi", ["-c", " echo hi", "(several)"]],
    ["a,,b,", ["a", "", "b", "", "(several)"]],
    ["echo hello, world; sleep 9", undefined],
    ["print('a,b')", undefined],
    ["print(1,2)", undefined],
    ['{"a":1,"b":2}', undefined],
    ['["a","b"]', undefined],
    ['-Dx="a b"', undefined],
    ['"echo a,b","say ""hi"""', ["echo a,b", 'say "hi"']],
    ['sh,-c,echo "hi"', ['sh,-c,echo "hi"', "(one)"]],
  ])("%s", (text, values = [text]) => {
    expect(read(betweenWords, text)).toEqual(values);
  });

  test("are split at a comma after the program name, as in sh,-c", () => {
    expect(read(afterProgram, "sh,-c")).toEqual(["sh", "-c"]);
    expect(read(afterProgram, "echo a,b")).toEqual(["echo a", "b", "(several)"]);
  });
});

describe("mounts and constraints", () => {
  test.each([
    [beforePairs, "/a:/b,/c:/d", ["/a:/b", "/c:/d"]],
    [beforePairs, "/a:/b:ro,z,/c:/d:rshared,rw", ["/a:/b:ro,z", "/c:/d:rshared,rw"]],
    [beforePairs, "/a,b:/c", ["/a,b:/c"]],
    [beforePlaces, "/a,/b", ["/a", "/b"]],
    [beforePlaces, "/a,pg:/b:ro,nocopy,x:/c", ["/a", "pg:/b:ro,nocopy", "x:/c"]],
    [
      beforeConstraints,
      "node.role==worker,node.labels.a != b",
      ["node.role==worker", "node.labels.a != b"],
    ],
    [beforeConstraints, "node.labels.a==b,c", ["node.labels.a==b,c"]],
    [noComma, 'A=1,B="2"', ['A=1,B="2"']],
  ])("%o: %s", (rule, text, values) => {
    expect(read(rule, text)).toEqual(values);
  });
});

const rules = {
  beforeVariables,
  beforeKeys,
  betweenWords,
  beforePairs,
  beforePlaces,
  beforeConstraints,
};
const sign = fc.constantFrom(...`aB1=,:/"'([{}])\`.- \n`);
const anyText = fc.oneof(fc.string({ unit: sign }), fc.string({ unit: "grapheme" }));

test.each(Object.entries(rules))("%s loses no character of any text", async (_, rule) => {
  await fc.assert(
    fc.property(anyText, (text) => {
      const parsed = rule(text);
      expect(parsed.ok).toBe(true);
      if (!parsed.ok || (splitList(text).ok && text.includes('"'))) return;
      expect(parsed.value.values.join(",")).toBe(text);
    }),
    { seed: 7 },
  );
});

test("lists of plain variables and labels are still split at commas", async () => {
  const name = fc.stringMatching(/^[A-Za-z_][A-Za-z0-9_.-]{0,5}$/);
  const value = fc.stringMatching(/^[A-Za-z0-9:/=_. -]{0,6}$/);
  const pairs = fc.array(
    fc.tuple(name, value).map((pair) => pair.join("=")),
    { minLength: 1 },
  );
  await fc.assert(
    fc.property(pairs, (items) => {
      for (const rule of [beforeVariables, beforeKeys]) {
        const parsed = rule(items.join(","));
        expect(parsed.ok && parsed.value.values).toEqual(items);
      }
    }),
    { seed: 7 },
  );
});
