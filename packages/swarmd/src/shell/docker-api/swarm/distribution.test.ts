import { afterEach, beforeEach, expect, test } from "vitest";
import { RefusalError } from "../../base/refusal-error.ts";
import { DockerApiWorld, testDigest } from "../testing/docker-api-world.ts";

let world: DockerApiWorld;

beforeEach(async () => {
  world = new DockerApiWorld();
  await world.open();
});
afterEach(() => world.close());

test("an image is looked up with the caller's credentials", async () => {
  const asked: string[] = [];
  world.describeImage = async (...words) => {
    asked.push(...words);
    const platforms = [{ architecture: "amd64", os: "linux" }];
    return { digest: testDigest, mediaType: "application/x", size: 7, platforms };
  };
  const path = "/distribution/host:5000/team/shop:1/json";
  const { text } = await world.ask({ path, headers: { "x-registry-auth": "e30=" } });
  expect(asked).toEqual(["host:5000/team/shop:1", "e30="]);
  expect(JSON.parse(text)).toEqual({
    Descriptor: { mediaType: "application/x", digest: testDigest, size: 7 },
    Platforms: [{ architecture: "amd64", os: "linux" }],
  });
});

test.each([
  ["not-found", 404],
  ["failed-precondition", 401],
  ["invalid-argument", 400],
  ["unavailable", 500],
] as const)("a registry's %s maps to status %i", async (code, status) => {
  world.describeImage = async () => {
    throw new RefusalError(code, "manifest unknown");
  };
  const answer = await world.ask({ path: "/distribution/shop:1/json" });
  expect([answer.status, JSON.parse(answer.text).message]).toEqual([status, "manifest unknown"]);
});
