import { expect, test } from "vitest";
import { parsePublicKeys, publicKeysType } from "./public-keys-type.ts";

/** What the first release with signatures accepts in the label. For any other value, it checks no image. */
const releasedKey =
  /^(?:MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQc|MHYwEAYHKoZIzj0CAQYFK4EEACI|MII...ANBgkqhkiG9w0BAQEF)[A-Za-z0-9+/]{80,1400}={0,2}$/;

test.each([
  ["P-256", `MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQc${"x".repeat(91)}==`],
  ["P-521", `MIGbMBAGByqGSM49AgEGBSuBBAAj${"x".repeat(183)}=`],
  ["Ed25519", `MCowBQYDK2VwAyEA${"x".repeat(43)}=`],
])("a %s key is stored so that an older leader still requires signatures", (_, key) => {
  const parsed = { ok: true, value: [key] };
  const label = publicKeysType.format([key]);
  expect(parsePublicKeys(`-----BEGIN PUBLIC KEY-----\n${key}\n-----END PUBLIC KEY-----`)).toEqual(
    parsed,
  );
  expect(publicKeysType.parse(label)).toEqual(parsed);
  expect(label).toMatch(releasedKey);
  expect(publicKeysType.parse(key).ok).toBe(releasedKey.test(key));
});
