import { expect, test } from "vitest";
import { parseOutputFormat } from "./output-format.ts";
import { type Parsed, parsed } from "./parsed.ts";
import { fromJson } from "./read-json.ts";
import type { TemplateValue } from "./template-values.ts";

function format(text: string, dot: TemplateValue): Parsed<string> {
  const made = parseOutputFormat(text);
  return made.ok ? made.value(dot) : made;
}

const labels: Readonly<Record<string, string>> = { tier: "front", app: "shop" };

const dot: TemplateValue = {
  fields: {
    Name: "web",
    Version: { fields: { Index: 13 }, form: { always: [], text: "13" } },
    Spec: {
      fields: {
        Labels: { entries: labels },
        Env: ["A=1", "B=2"],
        Ratio: 0.5,
        Mode: null,
        Hosts: [],
      },
      form: { always: ["Labels"] },
    },
    Ports: [{ fields: { Target: 80, Published: 8080 }, form: { always: "all" } }],
    Meta: { fields: { Created: "today" } },
    Label: {
      call: ([key]) => parsed(labels[String(key)] ?? ""),
    },
    Large: 2n ** 63n,
    Delay: { type: "duration", json: () => 1e10, print: () => "10s", isEmpty: false },
    Data: {
      type: "list of bytes",
      json: () => "w6Q=",
      print: () => "[195 164]",
      isEmpty: false,
      bytes: Uint8Array.of(195, 164),
    },
  },
  embeds: ["Meta"],
};

// What Docker's own command gives for a service with such parts.
test.each([
  ["{{.Name}} {{ .Created }} {{.Meta.Created}}", "web today today"],
  [
    "{{.Spec.Labels}} {{json .Spec.Labels}}",
    'map[app:shop tier:front] {"app":"shop","tier":"front"}',
  ],
  [
    '{{.Spec.Labels.none}}|{{index .Spec.Labels "none"}}|{{json .Spec.Labels.none}}',
    "<no value>||null",
  ],
  ['{{eq .Spec.Labels.none "x"}} {{ne .Spec.Labels.none "x"}}', "false true"],
  ["{{if .Spec.Labels.none}}y{{else}}n{{end}} {{with .Spec.Mode}}y{{else}}n{{end}}", "n n"],
  ["{{.Spec.Mode}} {{.Version}} {{json .Version}} {{.Spec.Ratio}}", '<nil> 13 {"Index":13} 0.5'],
  ["{{.Ports}} {{(index .Ports 0).Published}} {{len .Ports}}", "[{80 8080}] 8080 1"],
  ["{{range $i, $p := .Ports}}{{$i}}:{{$p.Target}}{{end}}", "0:80"],
  ["{{range .Spec.Env}}{{println .}}{{end}}", "A=1\nB=2\n"],
  ['{{join .Spec.Env ","}} {{join .Spec.Labels "/"}}', "A=1,B=2 front/shop"],
  ['{{.Label "tier"}} {{"app" | .Label}}', "front shop"],
  ['{{title "abc d_e 1f-g é"}} {{upper "aß"}} {{lower "ÄB"}}', "Abc D_e 1f-G É Aß äb"],
  [
    '{{truncate "abcdef" 3}} {{truncate "ab" 3}} [{{pad "a" 2 3}}] [{{pad "" 2 3}}]',
    "abc ab [  a   ] []",
  ],
  [
    '{{split "a,b" ","}} {{json (split "a,b" ",")}} {{index (split "a,b" ",") 1}}',
    '[a b] ["a","b"] b',
  ],
  ['{{printf "%.2s|%5.1f|%v|%-5d|" .Name .Spec.Ratio .Spec.Env 7}}', "we|  0.5|[A=1 B=2]|7    |"],
  ["{{slice .Name 1}} {{slice .Name 0 2}} {{slice .Spec.Env 1}}", "eb we [B=2]"],
  ["{{.Large}} {{json .Large}} {{gt .Large 5}}", "9223372036854775808 9223372036854775808 true"],
  [
    '{{.Delay}} {{json .Delay}} {{gt .Delay 5}} {{printf "%s %d" .Delay .Delay}}',
    "10s 10000000000 true 10s 10000000000",
  ],
  ['{{.Data}} {{json .Data}} {{printf "%s" .Data}} {{len .Data}}', '[195 164] "w6Q=" ä 2'],
  ["{{json .Spec}}", '{"Labels":{"app":"shop","tier":"front"},"Env":["A=1","B=2"],"Ratio":0.5}'],
  ["{{gt .Spec.Ratio 0.4}} {{eq .Spec.Mode nil}} {{ne .Ports nil}}", "true true true"],
  ["{{json .Spec.Hosts}} {{.Spec.Hosts}} {{range .Spec.Hosts}}x{{end}}", "null [] "],
  ["no action", "no action"],
] as const)("%s", (text, output) => {
  expect(format(text, dot)).toEqual(parsed(output));
});

test.each([
  [
    "{{.Spec.Nope}}",
    "line 1: can't evaluate field Nope: the available fields are Labels, Env, Ratio, Mode, Hosts",
  ],
  ["{{.Spec.Mode.Replicas}}", "line 1: can't evaluate field Replicas: Mode is not set"],
  ["{{.Nope}}", /the available fields are Name, .*, Created, Label, /],
  ["{{index .Ports 5}}", "line 1: index out of range: 5"],
  ['{{index .Ports "a"}}', /a list index must be a non-negative integer, not a string$/],
  ['{{truncate "abc" -1}}', /expected a string and a length in bytes$/],
  ["{{upper 1}}", /expected a string, not a number$/],
  ['{{join "," .Spec.Env}}', /join: expected a list and a separator$/],
  ["{{.Name 1}}", /cannot pass arguments to a value that is not a function$/],
  ["{{.Label}}", /an argument is missing$/],
  ["{{(index .Ports 0) .Target}}", /cannot pass arguments to a value that is not a function$/],
  ['{{pad "a" 9999999 1}}', /too many spaces$/],
  ['{{printf "%d" .Name}}', /%d does not match its argument$/],
  ["{{nope 1}}", /function "nope" not defined: the available functions are join, /],
  ["{{.", /is not closed/],
] as const)("%s is refused with its cause", (text, message) => {
  const expected = typeof message === "string" ? message : expect.stringMatching(message);
  expect(format(text, dot)).toEqual({ ok: false, message: expected });
});

test("a template can access the fields of any JSON value", () => {
  const value = fromJson({ list: [1.5, null, { deep: true }], empty: {}, none: null });
  const text = "{{json .}} {{(index .list 2).deep}} {{.none}} {{.nope}} {{.empty}} {{.list}}";
  const json = '{"empty":{},"list":[1.5,null,{"deep":true}],"none":null}';
  const rest = "true <no value> <no value> map[] [1.5 <no value> map[deep:true]]";
  expect(format(text, value)).toEqual(parsed(`${json} ${rest}`));
});
