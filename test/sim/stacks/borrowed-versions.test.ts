import { expect, test } from "vitest";
import { readFindings } from "../../../packages/spec/src/admission/index.ts";
import { bank, shop, World } from "./ownership-world.ts";
import { callAs } from "./user-calls.ts";

const cases = ["secret", "config"].flatMap((kind) => [
  [kind, "admin", {}],
  [kind, "deployer", { bank, shop }],
]);

test.each(cases)("both stacks hear of an outdated borrowed %s (%s)", async (kind, role, users) => {
  const world = new World();
  const deploy = async (stack, key, data = "") => {
    const web = { image: "nginx", [`${kind}s`]: ["key"] };
    const file = JSON.stringify({ services: { web }, [`${kind}s`]: { key } });
    const line = `stack deploy --resolve-image never ${stack}`;
    const { exitCode, stderr } = await world.run({
      line,
      user: users[stack],
      files: { "compose.yaml": file, data },
    });
    expect(exitCode, stderr).toBe(0);
    return stderr;
  };
  const current = () =>
    world.view.find("service", { by: "name", name: "shop_web" })[0].spec.task.container[
      `${kind}s`
    ][0][`${kind}Name`];
  const updateAsDocker = async () => {
    const [{ id, meta, spec }] = world.view.find("service", { by: "name", name: "bank_web" });
    const request = { serviceId: id, serviceVersion: meta.version, spec };
    return readFindings(await callAs(world.swarm, bank, "UpdateService", request));
  };
  await deploy("shop", { file: "data" }, "1");
  await world.ctl(`stack lend bank ${kind}/shop_key`);
  for (const data of ["2", "3", "2"]) {
    const borrowed = { external: true, name: current() };
    expect(await deploy("bank", borrowed)).not.toContain("outdated");
    expect(await updateAsDocker()).toEqual([]);
    const warning = await deploy("shop", { file: "data" }, data);
    expect(warning).toContain(
      `does not update ${role === "admin" ? "bank_web" : "services outside"}`,
    );
    expect(warning.includes("bank")).toBe(role === "admin");
    expect(await updateAsDocker()).toMatchObject([
      { reason: expect.stringContaining(`version ${current()}`) },
    ]);
    expect(await deploy("bank", borrowed)).toContain(`has the later version ${current()}`);
  }
});
