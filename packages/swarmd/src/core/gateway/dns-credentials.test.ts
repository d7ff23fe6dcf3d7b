import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseCredentials } from "./dns-credentials.ts";

const secret = "ab//cd+0123456789=";
const keyFile = `key "acme." {\n\talgorithm hmac-sha256;\n\tsecret "${secret}";\n};\n`;

test.each([
  keyFile,
  `\ufeff${keyFile.replaceAll("\n", "\r\n")}`,
  `# old\n/* key "x" {}; */ key acme.{secret "${secret}";algorithm "hmac-sha256";} // new`,
])("reads the TSIG key %j", (text) => {
  const value = { name: "acme.", algorithm: "hmac-sha256", secret };
  expect(parseCredentials("nsupdate", text)).toEqual({ ok: true, value });
});

test("reads variables as text", () => {
  const text = "\ufeff# c\r\nexport DNS_A='$(id) #=x'\r\n\r\nDNS_B = b ";
  expect(parseCredentials("hook", text).value).toEqual({ DNS_A: "$(id) #=x", DNS_B: "b" });
});

test.each([
  ["nsupdate", "", "needs credentials"],
  ["lexicon:ovh", "", "needs credentials"],
  ["nsupdate", keyFile + keyFile, "not one TSIG key"],
  ["nsupdate", keyFile.replace("acme.", "a\nsend"), "not one TSIG key"],
  ["nsupdate", keyFile.replace("algorithm", "secret"), "not one TSIG key"],
  ["lexicon:ovh", `LEXICON_A=a\nPYTHONPATH=${secret}`, "line 2 is not"],
  ["hook", `LD_PRELOAD=${secret}`, "starts with DNS_"],
  ["hook", secret, "line 1 is not"],
  ["hook", `DNS_A=${secret}\0`, "line 1 is not"],
  ["hook", `DNS_A=${secret.repeat(1000)}`, "larger than"],
])("refuses invalid credentials for %s without quoting them (%#)", (provider, text, why) => {
  const { message } = parseCredentials(provider, text);
  expect(message).toContain(why);
  expect(message).not.toContain(secret);
});

test("no damaged file yields a key with white space, or a foreign variable", async () => {
  const insertion = fc.string({ unit: fc.constantFrom(...'\n\r"; {}#/*=a\0'), maxLength: 4 });
  const property = fc.property(fc.nat(70), fc.nat(3), insertion, (at, length, text) => {
    const damage = (file: string) => file.slice(0, at) + text + file.slice(at + length);
    const key = parseCredentials("nsupdate", damage(keyFile)).value ?? {};
    expect(Object.values(key).join("")).toMatch(/^[\w.+/=-]*$/);
    const variables = parseCredentials("hook", damage("DNS_A=PATH=a\n".repeat(6))).value ?? {};
    for (const name of Object.keys(variables)) expect(name).toMatch(/^DNS_\w*$/);
  });
  await fc.assert(property, { seed: 1, numRuns: 2000 });
});
