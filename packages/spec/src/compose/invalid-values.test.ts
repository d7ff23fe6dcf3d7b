import { expect, test } from "vitest";
import { toStack } from "./convert/stack.ts";
import { convertService, convertText } from "./testing/convert-text.ts";
import { loadTexts } from "./testing/load-texts.ts";
import { formatProject } from "./to-output.ts";

/** The settings whose values are processed further, by a reader or by the conversion. */
const settings = {
  build: { context: ".", secrets: [{ source: "key" }], additional_contexts: { a: "b" } },
  command: "run",
  depends_on: { db: { condition: "service_started", required: false } },
  devices: [{ source: "/dev/a", target: "/dev/b" }],
  env_file: [{ path: "a.env", required: false }],
  extends: { file: "other.yaml", service: "db" },
  extra_hosts: ["db=10.0.0.1"],
  gpus: [{ count: 1 }],
  healthcheck: { test: ["CMD", "true"] },
  ports: [{ target: 80, published: 8080 }],
  secrets: [{ source: "key", mode: "0400" }],
  ulimits: { nofile: { soft: 1, hard: 2 } },
  volumes: [{ type: "bind", source: ".", target: "/a", consistency: "cached" }],
};
const places = { requisite: [{ segments: { zone: "a" } }] };
const sections = {
  include: [{ path: "other.yaml" }],
  networks: { default: { ipam: { config: [{ subnet: "10.1.0.0/24" }] } } },
  volumes: { data: { "x-cluster-spec": { accessibility_requirements: places } } },
};

/** Returns copies of a value, each with one part replaced. */
function damage(value: unknown): readonly unknown[] {
  const parts = typeof value === "object" && value !== null ? Object.entries(value) : [];
  const inner = parts.flatMap(([key, part]) =>
    damage(part).map((other) =>
      Array.isArray(value) ? value.with(Number(key), other) : { ...Object(value), [key]: other },
    ),
  );
  return [null, "", 5, "$X", "constructor", [], {}, { constructor: 1 }, ...inner];
}

test.for([...Object.entries(settings), ...Object.entries(sections)])(
  "an invalid value under %s is explained, and does not crash",
  ([key, value]) => {
    const isSection = Object.values<unknown>(sections).includes(value);
    for (const damaged of damage(value)) {
      const part = { [key]: damaged };
      const web = { image: "web", ...(!isSection && part) };
      const text = JSON.stringify({ services: { web }, ...(isSection && part) });
      const files = { "compose.yaml": text, "other.yaml": "services: {db: {image: db}}" };
      for (const keepsVariables of [false, true]) {
        const { loaded, problems } = loadTexts(files, { keepsVariables });
        if (loaded !== undefined) formatProject(loaded.project);
        if (loaded !== undefined && !keepsVariables) toStack(loaded, problems);
        expect(JSON.stringify(problems.all), text).not.toContain("undefined");
        for (const { remedy } of problems.all) expect(remedy, text).toBeTypeOf("string");
      }
    }
  },
);

test("a required key without a value is reported as missing", () => {
  expect(convertService("ports: [{target: , published: 80}]").messages).toEqual([
    expect.stringContaining('"target" is missing'),
  ]);
});

test("short ports keep their variables when interpolation is off", () => {
  const files = { "compose.yaml": "services: {web: {image: web, ports: [$PORT:80]}}" };
  const { loaded } = loadTexts(files, { keepsVariables: true });
  expect(loaded?.project.services.get("web")?.ports).toEqual(["$PORT:80"]);
});

test("warnings do not crowd out the error that blocks a deployment", () => {
  const unset = Array.from({ length: 250 }, (_, index) => `$V${index}`).join();
  const { messages } = convertService(`command: [${unset}]\nimagee: web`);
  expect(messages.at(-1)).toContain('did you mean "image"?');
});

test("pull_refresh_after is a duration", () => {
  const convert = (text: string) =>
    convertService(`pull_policy: refresh\npull_refresh_after: ${text}`);
  expect(convert("soon").messages).toEqual([expect.stringContaining("not a valid duration")]);
  expect(convert("1.5h").service?.refreshAfterMs).toBe(5_400_000);
  expect(convert("1.5d").service?.refreshAfterMs).toBe(129_600_000);
});

test("a name that is too long is not blamed on the image", () => {
  const key = "a".repeat(63);
  expect(convertText(`services: {${key}: {image: web}}`).messages).toEqual([
    expect.stringContaining(`services.${key} cannot be used`),
  ]);
});

test("an invalid setting of a cluster volume is not silently ignored", () => {
  const spec = "{access_mode: {scope: many}, capacity_range: {limit_bytes: lots}}";
  expect(convertService("", `volumes: {data: {x-cluster-spec: ${spec}}}`).messages).toEqual([
    expect.stringMatching(/^warning: .*scope is ignored: "many"/),
    expect.stringMatching(/^warning: .*limit_bytes is ignored: "lots"/),
  ]);
});
