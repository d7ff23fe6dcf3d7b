import { expect, test } from "vitest";
import { checkVariables, selectCredentials } from "./recovery-kit.ts";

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

test.each([
  [{ SWARM_DRILL: "true" }, undefined],
  [{ RESTIC_REPOSITORY: undefined }, "the location is not a restic repository"],
  [{ SWARM_DRILL: "yes" }, "variable SWARM_DRILL is invalid"],
  [{ B2_ACCOUNT_ID: "account" }, "variable B2_ACCOUNT_ID does not apply to this location"],
  [{ SWARM_ID: "a\nb" }, "variable SWARM_ID has a line break or a control character"],
  [{ SWARM_CA_CERT: "x".repeat(2 ** 18) }, "the credentials are too large"],
  [
    { RESTIC_REPOSITORY: "s3:example.com/bucket", AWS_ACCESS_KEY_ID: "id" },
    "it has no credentials",
  ],
])("a kit's variables are checked (%#)", (variables, why) => {
  expect(checkVariables({ RESTIC_REPOSITORY: "/backups", ...variables }).why).toBe(why);
});
