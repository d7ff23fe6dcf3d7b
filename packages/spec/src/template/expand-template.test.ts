import { describe, expect, test } from "vitest";
import { expandTemplate } from "./expand-template.ts";
import { expandedLengthMax, nestingMax, stepsMax } from "./run-template.ts";

const scope = {
  dot: {
    fields: {
      Service: {
        fields: {
          ID: "s1",
          Name: "web",
          Labels: { entries: { tier: "front", "com.example/app": "shop" } },
        },
      },
      Node: {
        fields: {
          ID: "n1",
          Hostname: "alpha",
          Platform: { fields: { Architecture: "x86_64", OS: "linux" } },
        },
      },
      Task: { fields: { ID: "t1", Name: "web.3.t1", Slot: "3" } },
    },
  },
};

// What does not use these fields was tried with Go's text/template (docker version --format).
test.each([
  ["plain }} text", "plain }} text"],
  ["{{.Service.ID}} {{.Service.Name}}", "s1 web"],
  ["{{.Service.Labels.tier}}", "front"],
  ["{{.Service.Labels}}", "map[com.example/app:shop tier:front]"],
  ['{{index .Service.Labels "com.example/app"}}-{{index .Service.Labels "none"}}', "shop-"],
  ["{{.Node.ID}} {{.Node.Hostname}}", "n1 alpha"],
  ["{{.Node.Platform.OS}}/{{.Node.Platform.Architecture}}", "linux/x86_64"],
  ["{{.Task.ID}} {{.Task.Name}} {{.Task.Slot}}", "t1 web.3.t1 3"],
  ['{{join "/" .Service.Name .Task.Slot "x"}}', "web/3/x"],
  ['{{"b" | join "-" "a"}}', "a-b"],
  ['{{join (join "" "," " ") "a" "b"}}', "a, b"],
  ['a {{- " b " -}} c', "a b c"],
  ["a {{/* hi */ -}}  z", "a z"],
  ["a {{- /* hi */ -}}  z", "az"],
  ['{{"a" -}}\n b', "ab"],
  ['{{"a\\tb\\"c\\\\"}}{{`r\\n`}}', 'a\tb"c\\r\\n'],
  ['{{ "a}}b" }}', "a}}b"],
  ['{{if and "a" ""}}1{{else if "x"}}2{{end}}', "2"],
  ["{{if 0}}a{{else if 0}}b{{else}}c{{end}}", "c"],
  ['{{if eq .Service.Labels.tier "back" "front"}}yes{{- end -}} ', "yes"],
  ['{{with index .Service.Labels "none"}}{{.}}{{else}}no {{$.Node.ID}}{{end}}', "no n1"],
  ['{{with $y := "v"}}{{.}}{{$y}}{{end}}', "vv"],
  ['{{$x := "a"}}{{if true}}{{$x = "b"}}{{end}}{{$x}}', "b"],
  ['{{$x := "a"}}{{if true}}{{$x := "b"}}{{end}}{{$x}}', "a"],
  ["{{range $k, $v := .Service.Labels}}{{$k}}={{$v}};{{end}}", "com.example/app=shop;tier=front;"],
  ["{{range .Service.Labels}}{{.}}{{break}}{{end}}", "shop"],
  ['{{range $v := .Service.Labels}}{{if eq $v "shop"}}{{continue}}{{end}}{{$v}}{{end}}', "front"],
  ['{{print "a" 1 2 "b"}}{{println "a" 1}}', "a1 2ba 1\n"],
  ['{{printf "%05d|%05d|%-5d|%5t|%6q" 42 -42 7 true "c"}}', '00042|-0042|7    | true|   "c"'],
  ['{{printf "%s%%%v" "a" false}}', "a%false"],
  ['{{ne 1 2}} {{lt "a" "b"}} {{le 2 1}} {{gt 2 1}} {{ge 1 1}}', "true true false true true"],
  ['{{not ""}} {{and 1 0 2}} {{or "" "b"}} {{len "é€𝄞"}}', "true 0 b 9"],
  ['{{define "x"}}<{{.}}>{{end}}{{template "x" "a"}}{{template "x"}}', "<a><<no value>>"],
  ['{{define "x"}}{{if .}}1{{else}}0{{end}}{{end}}{{template "x"}}{{template "x" 1}}', "01"],
  ['{{block "x" 3}}{{.}}{{$}}{{end}}{{template "x" "b"}}', "33bb"],
  ['{{define "x"}} {{end}}{{define "x"}}a{{end}}{{define "x"}}{{end}}{{template "x"}}', "a"],
  ['{{define "x"}}a{{block "y" .}}{{.}}{{end}}{{end}}{{template "x" 5}}{{template "y" 6}}', "a56"],
  ['a {{- define "x" -}} b {{- end -}} c {{template "x"}}', "ac b"],
  ['{{template "x" $z := 7}}{{$z}}{{define "x"}}{{.}}{{end}}', "77"],
  ['{{define "x"}}{{.Name}}@{{$.ID}}{{end}}{{template "x" .Service}}', "web@s1"],
])("%s", (template, text) => {
  expect(expandTemplate(template, scope)).toEqual({ ok: true, value: text });
});

test.each([
  [
    "{{.Service.Nmae}}",
    /^line 1: can't evaluate field Nmae: the available fields are ID, Name, Labels$/,
  ],
  ["\n\n{{.Service.Labels.none}}", /^line 3: map has no entry for key "none"$/],
  ["{{.Service.Name.First}}", /can't evaluate field First/],
  ["{{.Service}}", /select one of the fields/],
  ["{{.}}", /select one of the fields Service, Node, Task/],
  ["{{printf 1}}", /printf: the first argument must be a string/],
  ['{{printf "%d" "1"}}', /printf: %d does not match its argument/],
  ['{{html "1"}}', /function "html" not defined: the available functions are join, index/],
  ['{{env "A"}}', /function "env" not defined/],
  ['a\n{{template "x"}}', /^line 2: no template with this name is defined$/],
  ["{{template x}}", /^line 1: \{\{template\}\} requires a quoted name$/],
  ['{{template "x"}}{{define "x"}}{{.Service}}{{end}}', /^line 1: map has no entry/],
  [
    '{{define "x"}}a{{end}}\n{{define "x"}}b{{end}}',
    /^line 2: a template with this name is already/,
  ],
  ['{{if 1}}{{define "x"}}a{{end}}{{end}}', /unexpected \{\{define\}\}/],
  ['{{define "x" .}}a{{end}}', /unexpected \{\{define\}\}/],
  ['{{define "x"}}a{{else}}{{end}}', /unexpected \{\{else\}\}/],
  ['{{define "x"}}a', /\{\{define\}\} without \{\{end\}\}/],
  ['{{block "x"}}a{{end}}', /a value is missing/],
  ['{{$y := 1}}{{block "x" 2}}{{$y}}{{end}}', /undefined variable "\$y"/],
  ['{{range .Service.Labels}}{{block "x" 2}}{{break}}{{end}}{{end}}', /\{\{break\}\} outside/],
  ["a\n{{if .Service.Name}}{{.Nobody}}{{end}}", /^line 2: can't evaluate field Nobody/],
  ["{{if true}}a", /^\{\{if\}\} without \{\{end\}\}$/],
  ["a\n{{end}}", /^line 2: unexpected \{\{end\}\}$/],
  ["{{if true}}{{else}}{{else}}{{end}}", /unexpected \{\{else\}\}/],
  ["{{break}}", /\{\{break\}\} outside \{\{range\}\}/],
  ["{{if 0}}{{$y}}{{end}}", /undefined variable "\$y"/],
  ['{{if $z := "q"}}{{end}}{{$z}}', /undefined variable "\$z"/],
  ["{{range .Service.Name}}{{end}}", /range can't iterate over a string/],
  ['{{eq 1 "a"}}', /a number cannot be compared with a string/],
  ["{{.Service.Name", /^line 1: "\{\{" is not closed/],
  ["{{ /* no */ }}", /unsupported syntax/],
  ["{{}}", /a value is missing/],
  ['{{"a" | "b"}}', /cannot pass arguments to a value that is not a function/],
  ['{{.Service.Name "x"}}', /cannot pass arguments to a value that is not a function/],
  ['{{("a"}}', /"\(" without "\)"/],
  ["{{eq 1.5 1}}", /^line 1: numbers must be integers$/],
  ["{{eq 1 nil}}", /function "nil" not defined/],
  ["{{(.Service).Name}}", /cannot pass arguments to a value that is not a function/],
  ['{{.Service.Name "a"}}', /cannot pass arguments to a value that is not a function/],
  ['{{"a")}}', /"\)" without "\("/],
  ["{{join}}", /^line 1: join: expected a separator/],
  ["{{join .Service.Labels}}", /join: all arguments must be strings/],
  ['{{index .Service.Name "x"}}', /index: expected a map and a key/],
  ["{{constructor}}", /function "constructor" not defined/],
  ["{{.constructor}}", /can't evaluate field constructor/],
])("%j is refused with the reason", (template, reason) => {
  const expanded = expandTemplate(template, scope);
  expect(expanded.ok ? expanded.value : expanded.message).toMatch(reason);
  expect(expanded.ok).toBe(false);
});

test("nested parentheses cannot overflow the stack", () => {
  const template = `{{${"(".repeat(1e5)}"a"${")".repeat(1e5)}}}`;
  const message = "line 1: parentheses are nested more than 100 deep";
  expect(expandTemplate(template, scope)).toEqual({ ok: false, message });
});

test("nested blocks and recursive templates cannot overflow the stack", () => {
  const blocks = `${'{{block "x" 1}}'.repeat(1e4)}${"{{end}}".repeat(1e4)}`;
  expect(expandTemplate(blocks, scope)).toEqual({
    ok: false,
    message: "line 1: blocks are nested more than 100 deep",
  });
  const deep = `${"{{if 1}}".repeat(90)}{{template "x"}}${"{{end}}".repeat(90)}`;
  expect(expandTemplate(`{{define "x"}}${deep}{{end}}{{template "x"}}`, scope)).toEqual({
    ok: false,
    message: `line 1: blocks and template calls are nested more than ${nestingMax} deep`,
  });
});

test("nested loops terminate", () => {
  const labels = Object.fromEntries(Array.from({ length: 200 }, (_, key) => [`l${key}`, ""]));
  const dot = { fields: { Labels: { entries: labels } } };
  const template = `${"{{range $.Labels}}".repeat(4)}${"{{end}}".repeat(4)}`;
  const message = `line 1: execution takes more than ${stepsMax} steps`;
  expect(expandTemplate(template, { dot })).toEqual({ ok: false, message });
});

describe("a template with unbounded output is rejected", () => {
  const long = "x".repeat(2 ** 20);
  const functions = { long: () => ({ ok: true, value: long }) as const };
  const reason = { ok: false, message: expect.stringContaining(String(expandedLengthMax)) };
  test.each([
    ["in many actions", "{{long}}".repeat(5)],
    ["in one action", `{{join ""${" long".repeat(5)}}}`],
    ["on the way to nothing", "{{index .Service.Labels (long)}}".repeat(5)],
    ["by its separator", `{{join long${' "a"'.repeat(5)}}}`],
  ])("%s", (_, template) => {
    expect(expandTemplate(template, { ...scope, functions })).toEqual(reason);
  });
});
