import { expect, test } from "vitest";
import { aTask } from "../../../testing/builders.ts";
import { maskedLengthMax } from "./mask-text.ts";
import { maskQuotedError, maskReportedError, maskTaskError } from "./task-text.ts";

const taskWith = (env: readonly string[]) =>
  aTask({
    spec: { container: { image: "postgres:16", env, mounts: [{ source: "shop_data" }] } },
  });
const mask = (message: string, env: readonly string[], ...secrets: readonly string[]) =>
  maskTaskError(message, { task: taskWith(env), secrets: secrets.map((s) => Buffer.from(s)) });

test.each([
  ["PORT=80", "port 80", "port 80"],
  ["DEBUG=true", "true", "true"],
  ["AUTH=true", "true", "true"],
  ["LEVEL=debug", "debug", "debug"],
  ["PW=debug", "debug", "***"],
  ["A=abcdef", "mysql -pabcdef", "mysql -p***"],
  ["A=abcdef", "abc def", "abc def"],
  ["URL=postgres://shop:hush@db/shop", "wrong password hush", "wrong password ***"],
  ["DSN=host=db password=hush", "wrong password hush", "wrong password ***"],
  ["DSN=shop:hush@tcp(db:3306)/shop", "wrong password hush", "wrong password ***"],
  ["DSN=shop:h@s/h:1@unix(/run/db)/shop", "shop h@s/h:1", "shop ***"],
  ["DSN=shop:hush@/shop", "shop hush", "shop ***"],
  ['A={"at":"db:1","dsn":"shop:hush@tcp(db)/"}', "shop hush", "shop ***"],
  ["URL=mysql://shop:hush@tcp(db)/shop", "//shop:x hush", "//shop:x ***"],
  ["IMAGE=nginx:latest@sha256:0a", "latest", "latest"],
  ["URL=postgres://shop:p%40ss%2F%C3%A4@db/shop", "<p@ss/ä> <p%40ss%2F%C3%A4>", "<***> <***>"],
  ["URL=https://db/?password=h%26sh%", "<h&sh%>", "<***>"],
  ["URL=postgres://shop:%40%40@db/shop", "a@@b", "a@@b"],
  ["HEADER=Authorization: Bearer t0k.n", "invalid token t0k.n", "invalid token ***"],
  ["A=token: bearer t0k.n", "invalid token t0k.n", "invalid token ***"],
  ["DATA=/var/lib/postgresql/data", "/var/lib/docker", "/var/lib/docker"],
  ["A=0123456789abcdefghij", "(23456789abcdefgh)", "(***)"],
  ["PW=abcdefgh\0z", '"PW=abcdefgh\\x00z"', '"PW=***"'],
  ["A=abc/def/ghi", "abc%2Fdef%2...", "***%2..."],
  ["NAME_WITHOUT_VALUE", "NAME_WITHOUT_VALUE", "NAME_WITHOUT_VALUE"],
])("with the variable %j, %j becomes %j", (variable, message, expected) => {
  expect(mask(message, [variable])).toBe(expected);
});

test.each([
  ["ab\n", "ab is about tab", "*** is about tab"],
  ["hush", "aHVzaA68757368", "***"],
  ["tore", "to read a store", "to read a s***"],
  ["0123456789", "(12345678) (1234567)", "(***) (1234567)"],
  ['{\n"user": "shop",\n"password": "hush"\n}', "{hush}", "{***}"],
  ["\n", "a\nb", "a\nb"],
])("with the secret %j, %j becomes %j", (secret, message, expected) => {
  expect(mask(message, [], secret)).toBe(expected);
});

test.each([
  "unhealthy container",
  "unhealthy process",
  "task: non-zero exit (137): out of memory",
  "task: exited (1) before it became healthy",
  "starting container failed: executable file not found",
  "No such image: pull access denied",
  "failed to mount local volume: permission denied",
  "invalid mount config: bind source path does not exist",
])("%j stays unmasked even if its words are secret values", (message) => {
  const words = message.split(/[ :()]+/);
  const env = words.map((word) => `TOKEN=${word}`);
  expect(mask(message, env, ...words)).toBe(message);
  const task = aTask({ ...taskWith(env), status: { state: "FAILED", err: message } });
  expect(maskReportedError(task)).toBe(message);
});

test("a value is masked where it is not part of a known phrase or a public name", () => {
  expect(mask("unhealthy container: unhealthy", ["A=unhealthy"])).toBe("unhealthy container: ***");
  expect(mask("<my permission denied pass>", [], "my permission denied pass")).toBe("<***>");
  const env = ["PASSWORD=postgres", "VOLUME=shop_data"];
  expect(mask("postgres:16 shop_data postgres", env)).toBe("postgres:16 shop_data ***");
});

test("the output of a health check is omitted if the secrets are unknown", () => {
  const values = { task: taskWith([]), secrets: undefined };
  expect(maskTaskError("unhealthy process: a\nhush", values)).toMatch(
    /^unhealthy process: the output is omitted[^\n]*$/,
  );
  expect(maskTaskError("no such network", values)).toBe("no such network");
});

test("a long text is truncated without leaving the start of a value", () => {
  const padding = "#".repeat(maskedLengthMax - 5);
  expect(mask(`${padding}0123456789 and more`, [], "0123456789")).toBe(`${padding}***...`);
});

test("the largest secret is masked, even if it and the text are repetitive", () => {
  const secret = `${"aaaaaaa\n".repeat(63_000)}the-last-line`;
  expect(mask(`${"a".repeat(4000)} | the-last-line`, [], secret)).toBe("*** | ***");
});

test("managers do not mask what the leader wrote", () => {
  const status = { state: "PENDING", err: "no suitable node" } as const;
  expect(maskReportedError(aTask({ ...taskWith(["A=suitable"]), status }))).toBe(status.err);
  const { spec } = taskWith(["A=paused"]);
  expect(maskQuotedError("update paused (paused)", spec)).toBe("update paused (***)");
});
