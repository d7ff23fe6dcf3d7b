import { swarmdVersionLabel } from "@swarmkit/spec/swarmd-version";
import { expect, onTestFinished, test } from "vitest";
import { aNode, aService } from "../../../testing/builders.ts";
import { toBody } from "../http/proxy.ts";
import { DockerApiWorld } from "../testing/docker-api-world.ts";

/** One image for each combination of its user, whether it has a tag, and its label. */
const images = ["nobody", "container", "service", "rollback"]
  .flatMap((user) =>
    [true, false].flatMap((hasTag) => ["a", "b"].map((tier) => ({ user, hasTag, tier }))),
  )
  .map((facts, index) => ({
    ...facts,
    Id: `id${index}`,
    Created: index,
    Labels: { tier: facts.tier },
    RepoTags: facts.hasTag ? [`app:${index}`] : [],
    RepoDigests: [`app@sha256:${index.toString(16).repeat(64)}`],
  }));

function answer(present, method, { pathname, searchParams }) {
  const route = pathname.replace(/^\/v1\.\d+/, "");
  if (route === "/version") return { ApiVersion: "1.51" };
  if (route === "/system/df") return { LayersSize: present.size };
  if (route === "/containers/json")
    return images.filter(({ user }) => user === "container").map(({ Id }) => ({ ImageID: Id }));
  if (route === "/images/json")
    return [...present].filter(
      ({ hasTag }) => !(hasTag && searchParams.get("filters")?.includes("true")),
    );
  expect(method).toBe("DELETE");
  present.delete(images.find(({ Id }) => route === `/images/${Id}`));
  return [{ Deleted: route }];
}

test.each([
  [{}, (it) => !it.hasTag],
  [{ dangling: ["false"] }, () => true],
  [{ dangling: ["false"], label: ["tier=a"] }, (it) => it.tier === "a"],
  [{ dangling: ["true"], "label!": ["tier=a"] }, (it) => !it.hasTag && it.tier === "b"],
])(
  "a prune with %j removes only the matching images that nothing needs",
  async (filters, matches) => {
    const world = new DockerApiWorld();
    const engine = { engineVersion: "28.0.0", labels: { [swarmdVersionLabel]: "1.0.0" } };
    world.control.add("node", aNode({ id: "worker", description: { engine } }));
    for (const { Id: id, RepoDigests, RepoTags, user } of images) {
      const annotations = { name: id };
      const spec = { annotations, task: { container: { image: RepoTags[0] ?? RepoDigests[0] } } };
      if (user === "service") world.control.add("service", aService({ id, spec }));
      if (user === "rollback")
        world.control.add("service", aService({ id, spec: { annotations }, previousSpec: spec }));
    }
    const present = new Set(images);
    world.exchange = async (_node, { method, path }) => {
      const value = answer(present, method, new URL(path, "http://engine"));
      return { status: 200, headers: {}, body: toBody(JSON.stringify(value)) };
    };
    await world.open();
    onTestFinished(() => world.close());
    const query = new URLSearchParams({ filters: JSON.stringify(filters) });
    const { text } = await world.ask({ method: "POST", path: `/images/prune?${query}` });
    const expected = images.filter((it) => it.user === "nobody" && matches(it));
    expect(
      images.filter((it) => !present.has(it)),
      text,
    ).toEqual(expected);
    expect(JSON.parse(text).SpaceReclaimed).toBe(expected.length);
  },
);
