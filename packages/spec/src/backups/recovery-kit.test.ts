import { expect, test } from "vitest";
import { selectCredentials } from "./recovery-kit.ts";

const environment = {
  RESTIC_PASSWORD: "password",
  RESTIC_REPOSITORY: "/other",
  AWS_ACCESS_KEY_ID: "key",
  AWS_SESSION_TOKEN: "",
  B2_ACCOUNT_ID: "account",
  HOME: "/root",
};

test.each([
  ["s3:https://example.com/bucket", { AWS_ACCESS_KEY_ID: "key" }],
  ["b2:bucket", { B2_ACCOUNT_ID: "account" }],
  ["/backups", {}],
  ["unknown:place", {}],
])("a kit for %s takes only its own variables from the environment", (location, own) => {
  expect(selectCredentials(location, environment)).toEqual({
    RESTIC_REPOSITORY: location,
    RESTIC_PASSWORD: "password",
    ...own,
  });
});
