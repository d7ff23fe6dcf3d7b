import { expect, test } from "vitest";
import { Restic } from "./restic.ts";

test("an empty credential in the kit neither garbles a message nor exposes the other credentials", () => {
  const kit = { AWS_SESSION_TOKEN: "", RESTIC_PASSWORD: "sesame" };
  const restic = new Restic({ kit, cacheDirectory: "", signal: new AbortController().signal });
  expect(restic.mask("wrong password sesame")).toBe("wrong password ***");
});
