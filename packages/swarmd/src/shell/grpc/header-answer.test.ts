import type { IncomingHttpHeaders } from "node:http2";
import { expect, test } from "vitest";
import { askForHeaders, toHeaders } from "./header-answer.ts";

const redirect = { redirect: "10.0.0.1:5" };
const certificate = { forwarded_cert: "true" };

test.each([
  ["a client", askForHeaders({}), true],
  ["a swarmd manager", askForHeaders({ ...redirect, ...certificate }), true],
  ["Docker 20.10", { ...askForHeaders({}), ...redirect, ...certificate }, false],
  ["Docker 28", { ...askForHeaders({}), ...certificate }, false],
])("a call from %s is answered in headers only if its sender reads them", (_, asked, expected) => {
  const headers = toHeaders(Uint8Array.of(1), asked as IncomingHttpHeaders);
  expect(headers !== undefined).toBe(expected);
});
