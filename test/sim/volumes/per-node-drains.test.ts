// A global service's volume stays on a drained node, whatever its name.
import { expect, test } from "vitest";
import { present } from "../engine/present.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

test.each(["own", "own-{{.Node.Hostname}}", "own-{{.Node.ID}}", "own-{{.Task.Slot}}"])(
  "a drain with --move-volumes keeps %s",
  async (name) => {
    const world = new AnonymousWorld();
    await world.ctl(
      "cluster update --defaults safe",
      `service create --name agent --mode global --mount type=volume,source=${name},target=/a --accept-risk drop:agent:/a box`,
    );
    const files = world.write("row");
    await world.wait(3000);
    const { host, node, source } = present(world.list()[0], "a task");
    const output = await world.ctl(`node drain ${host} --move-volumes`);
    expect(output.match(/the data in volume \S+ stays/g)).toEqual([
      `the data in volume ${source} stays`,
    ]);
    await world.wait(600_000);
    await node.report();
    expect([...node.prune().keys()]).toEqual([]);
    const { exitCode } = await world.run({ line: `volume rm --node ${host} ${source}` });
    expect(exitCode).not.toBe(0);
    await world.ctl(`node activate ${host}`);
    await world.wait(20_000);
    expect(world.read()).toEqual(files);
  },
);
