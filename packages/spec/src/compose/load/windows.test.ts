import { win32 } from "node:path";
import { expect, test } from "vitest";
import { toStack } from "../convert/stack.ts";
import { formatProblem, loadTexts } from "../testing/load-texts.ts";

function convert(files: Record<string, string>, environment = {}, folder = "C:\\proj\\Shop") {
  const texts = Object.entries(files).map(([path, text]) => [win32.resolve(folder, path), text]);
  const { loaded, problems } = loadTexts(Object.fromEntries(texts), { folder, environment });
  const stack = loaded && toStack(loaded, problems);
  const containers = stack?.services.map(({ spec }) => spec.task?.container);
  return { stack, containers, messages: problems.all.map(formatProblem) };
}

test.each(["C:\\Shop\\src", "\\\\server\\share\\Shop\\src"])(
  "discovery from %s stops at the root",
  (folder) => {
    expect(
      convert({ "../compose.yaml": "services: {a: {image: a}}" }, {}, folder).stack?.name,
    ).toBe("shop");
    expect(convert({}, {}, folder).messages).toEqual([expect.stringContaining("no Compose file")]);
  },
);

test("every kind of file reference follows Windows' rules", () => {
  const files = {
    "a.yaml": String.raw`include: [sub\part.yaml]`,
    "sub/part.yaml": String.raw`services: {web: {extends: {file: ..\base\b.yaml, service: b}}}`,
    "base/b.yaml": String.raw`services: {b: {env_file: [~\a.env], volumes: ['.\conf:/conf:ro', '/srv:/srv']}}`,
    "D:/b.yaml": String.raw`services: {web: {build: {context: app, dockerfile: x\File, additional_contexts: {lib: 'D:\lib'}}}}`,
    "C:/me/a.env": "A=1\r\n",
  };
  const environment = { COMPOSE_FILE: "a.yaml;D:/b.yaml", USERPROFILE: "C:\\me", HOME: "/c/other" };
  const { stack, containers, messages } = convert(files, environment);
  expect(messages).toEqual([]);
  expect(containers).toMatchObject([{ env: ["A=1"] }]);
  const [web] = stack?.services ?? [];
  expect(web?.bindSources).toMatchObject([
    { path: "C:\\proj\\Shop\\base\\conf" },
    { path: "/srv" },
  ]);
  expect(web?.build?.words.slice(1).join(" ")).toBe(
    String.raw`--file=C:\proj\Shop\app\x\File --build-context=lib=D:\lib -- C:\proj\Shop\app`,
  );
});

test("interpolation ignores case only on Windows, and prefers an exact match", () => {
  const files = {
    "compose.yaml": "include: [sub/c.yaml]",
    "sub/c.yaml": "services: {a: {image: a, command: [$username, $os, $Tag]}}",
    "sub/.env": "username=app\nTAG=1",
  };
  const environment = { USERNAME: "me", OS: "NT" };
  expect(convert(files, environment).containers).toMatchObject([{ args: ["app", "NT", "1"] }]);
  expect(loadTexts(files, { environment }).messages).toHaveLength(2);
});

test("PWD defaults to the working directory, and the environment overrides .env", () => {
  const files = {
    "../compose.yaml": "services: {a: {image: a, command: [$PWD, $OS]}}",
    ".env": "PWD=/file\nOS=alpine",
  };
  expect(convert(files).containers).toMatchObject([{ args: ["C:\\proj\\Shop", "alpine"] }]);
  const { containers } = convert(files, { PWD: "/srv", OS: "NT" });
  expect(containers).toMatchObject([{ args: ["/srv", "NT"] }]);
});

test.each(["$PWD/conf", "C:\\data", "c:/data", "\\\\server\\share", "data"])(
  "%s cannot be mounted on a node",
  (source) => {
    const text = `services: {a: {image: a, volumes: ['${source}:/data']}}
volumes: {data: {driver_opts: {o: bind, device: ./data}}}`;
    expect(convert({ "compose.yaml": text }).messages).toEqual([
      expect.stringContaining("Windows path"),
    ]);
  },
);
