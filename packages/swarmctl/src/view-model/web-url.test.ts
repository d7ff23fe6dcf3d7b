import { expect, test } from "vitest";
import { isWebUrl } from "./web-url.ts";

test.each(["https://shop.example.com/api", "http://127.0.0.1:8080", "http://[fd00::1]:8080"])(
  "%s is a link",
  (url) => expect(isWebUrl(url)).toBe(true),
);

test.each([
  "javascript:alert(1)",
  "db.example.com:5432",
  "https://*.example.com",
  "https://shop.example.com@other.example",
  "https://shop.example.com\\other.example",
  "https://shop.example.com/\u202etxt",
  "https://shop.example.com\n",
])("%j stays text", (url) => expect(isWebUrl(url)).toBe(false));
