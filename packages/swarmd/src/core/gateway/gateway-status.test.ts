import { acmeKey, acmeRecords, noAcme } from "@swarmkit/spec/gateway";
import { expect, test } from "vitest";
import { testEpoch } from "../../testing/builders.ts";
import { aRoutedSpec, createGatewayWorld } from "../../testing/gateway-world.ts";
import { putRecord } from "../records/records.ts";
import { describeGateway } from "./gateway-status.ts";
import { beginAttempt, recordFailure } from "./order-steps.ts";
import { configureAcme } from "./requests.ts";

test("a failure is no longer reported once the CA has changed", () => {
  const api = createGatewayWorld();
  api.resultOf("CreateService", { spec: aRoutedSpec("shop", "a.test:80") });
  api.change((tx) => beginAttempt(tx, "a.test", { now: testEpoch, newKeyPem: "key" }));
  api.change((tx) => recordFailure(tx, "a.test", { type: "rateLimited", detail: "" }, testEpoch));
  const readProblem = () => describeGateway(api.store.view(), testEpoch).certificates[0]?.problem;
  expect(readProblem()).toContain("rate limit");
  const settings = { directoryUrl: "https://other.test", email: "", rootsPem: "" };
  api.change((tx) => configureAcme(tx, settings, { keyPem: "", thumbprint: "" }));
  expect(readProblem()).toBe("");
});

test("settings that an earlier release has kept get the defaults of newer fields", () => {
  const api = createGatewayWorld();
  api.resultOf("RemoveService", { serviceId: "gateway" });
  const lastSettings = JSON.stringify({ image: "traefik", constraints: [], httpPort: 80 });
  api.change((tx) => putRecord(tx, acmeRecords, acmeKey, { ...noAcme, lastSettings }));
  expect(describeGateway(api.store.view(), testEpoch).lastSettings).toMatchObject({
    image: "traefik",
    isolated: false,
  });
});
