import { describe, expect, test } from "vitest";
import { convertText } from "../testing/convert-text.ts";

const labels = { "com.docker.stack.namespace": "app" };

function convertData(section: "secrets" | "configs", data: string) {
  const text = `services: {web: {image: web}}\n${section}:\n  site: ${data}\n`;
  const { stack, messages } = convertText(text, { TOKEN: "hush" });
  return { data: stack[section][0], messages };
}

describe.each(["secrets", "configs"] as const)("%s", (section) => {
  test.each([
    ["{file: ./site.conf}", { source: { kind: "file", path: "/shop/site.conf" }, isNamed: false }],
    ["{environment: TOKEN}", { source: { kind: "text", text: "hush" } }],
    ["{content: 'cost: $$5 of $TOKEN'}", { source: { kind: "text", text: "cost: $5 of hush" } }],
    ["{file: /a, name: my-site}", { name: "my-site", isNamed: true }],
    ["{file: /a, labels: [a=b]}", { spec: { annotations: { labels: { ...labels, a: "b" } } } }],
    ["{file: /a, template_driver: golang}", { spec: { templating: { name: "golang" } } }],
    [
      "{driver: vault, driver_opts: {path: a}}",
      {
        source: { kind: "elsewhere" },
        spec: { driver: { name: "vault", options: { path: "a" } } },
      },
    ],
    ["{external: true}", { name: "site", isNamed: true, spec: undefined }],
    ["{external: true, name: old}", { name: "old", isNamed: true, spec: undefined }],
  ])("%s", (written, expected) => {
    const { data, messages } = convertData(section, written);
    expect(messages).toEqual([]);
    expect(data).toMatchObject({ key: "site", name: "app_site", ...expected });
  });
});

test("an unset variable is rejected with its location", () => {
  expect(convertData("secrets", "{environment: LOST}").messages).toEqual([
    "error: compose.yaml:3:10: secrets.site cannot be used: variable LOST is not set; set it, or use file instead",
  ]);
});
