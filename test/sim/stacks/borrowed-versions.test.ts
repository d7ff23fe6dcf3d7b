import { expect, test } from "vitest";
import { World } from "./ownership-world.ts";

test.each(["secret", "config"])("both stacks hear of an outdated borrowed %s", async (kind) => {
  const world = new World();
  const deploy = async (stack, key, data = "") => {
    const web = { image: "nginx", [`${kind}s`]: ["key"] };
    const file = JSON.stringify({ services: { web }, [`${kind}s`]: { key } });
    const line = `stack deploy --resolve-image never ${stack}`;
    const { exitCode, stderr } = await world.run({ line, files: { "compose.yaml": file, data } });
    expect(exitCode, stderr).toBe(0);
    return stderr;
  };
  const current = () =>
    world.view.find("service", { by: "name", name: "shop_web" })[0].spec.task.container[
      `${kind}s`
    ][0][`${kind}Name`];
  await deploy("shop", { file: "data" }, "1");
  for (const data of ["2", "3", "2"]) {
    const borrowed = { external: true, name: current() };
    expect(await deploy("bank", borrowed)).not.toContain("outdated");
    expect(await deploy("shop", { file: "data" }, data)).toContain("does not update bank_web");
    expect(await deploy("bank", borrowed)).toContain(`has the later version ${current()}`);
  }
});
