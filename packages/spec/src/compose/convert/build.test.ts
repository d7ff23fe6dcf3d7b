import { expect, test } from "vitest";
import { convertService, convertText } from "../testing/convert-text.ts";

function convertBuild(build: string, others = "") {
  const text = `services:\n  Web:\n    build: ${build}\n${others}`;
  const { stack, messages } = convertText(text, { TOKEN: "hush" });
  return { ...stack.services.find(({ key }) => key === "Web")?.build, messages };
}

test("a service without an image is built under Compose's name", () => {
  expect(convertBuild("web")).toMatchObject({
    words: ["--tag=app-web", "--file=/shop/web/Dockerfile", "--", "/shop/web"],
    messages: [],
  });
});

test.each([
  ["{args: {A: 'b c,d'}}", "--build-arg=A=b c,d"],
  ["{additional_contexts: {lib: ../lib}}", "--build-context=lib=/shop/../lib"],
  ["{target: release}", "--target=release"],
  ["{dockerfile: ops/Web.dockerfile}", "--file=/shop/ops/Web.dockerfile"],
  ["{dockerfile_inline: FROM scratch}", "--file=-"],
  ["{no_cache: true}", "--no-cache=true"],
  ["{ssh: [default]}", "--ssh=default"],
  ["{extra_hosts: ['db=10.0.0.1']}", "--add-host=db:10.0.0.1"],
])("%s becomes %s", (build, flag) => {
  expect(convertBuild(build).words).toContain(flag);
});

test("a build can start from another service's image", () => {
  const build = convertBuild("{additional_contexts: {base: 'service:base'}}", "  base: {build: .}");
  expect(build.needs).toEqual(["base"]);
  expect(build.words).toContain("--build-context=base=docker-image://app-base");
});

test("a secret's value stays out of the command line", () => {
  const build = convertBuild("{secrets: [token]}", "secrets: {token: {environment: TOKEN}}");
  expect(build.variables).toEqual({ TOKEN: "hush" });
  expect(build.words?.join(" ")).not.toContain("hush");
});

test("a secret that only a build uses stays out of the swarm", () => {
  const service = "web: {build: {secrets: [token, key]}, secrets: [key]}";
  const { stack } = convertText(
    `services: {${service}}\nsecrets: {token: {file: a}, key: {file: b}}`,
  );
  expect(stack.secrets.map(({ key }) => key)).toEqual(["key"]);
});

test("two different builds of one image are rejected", () => {
  const service = (context: string) => `{image: app, pull_policy: build, build: ${context}}`;
  const convert = (context: string) =>
    convertText(`services: {a: ${service("a")}, b: ${service(context)}}`).messages;
  expect(convert("a")).toEqual([]);
  expect(convert("b")).toEqual([
    expect.stringContaining("services.a builds image app differently"),
  ]);
});

test("a service key that is invalid in an image name is sanitized", () => {
  expect(convertText("services: {_x_: {build: .}}").stack.services[0]?.build?.image).toBe("app-x");
});

test("a service that names an image is built only on request", () => {
  expect(convertService("build: .")).toMatchObject({
    service: { build: undefined },
    messages: [expect.stringContaining("use --build")],
  });
  expect(convertService("build: .\npull_policy: build").service?.build?.image).toBe("web:1");
});
