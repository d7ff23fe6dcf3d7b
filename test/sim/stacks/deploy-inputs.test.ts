// What `stack deploy` says about its files, and about the settings in them that would have no effect.
import { expect, test } from "vitest";
import { Swarm } from "./user-swarm.ts";

const web = (more = "") => `services: {web: {image: web, ${more}}}\n`;

test("the files and the ports are printed on stderr, unless the command is quiet", async () => {
  const swarm = new Swarm();
  const base = {
    "compose.yaml": web("ports: ['80:8000'], env_file: web.env"),
    "web.env": "A=1",
    ".env": "",
  };
  await swarm.ctl("stack deploy -d", base);
  const files = {
    ...base,
    "docker-compose.yml": web(),
    "compose.override.yaml": web("ports: ['5678:5678', '127.0.0.1:9000:9000', '81']"),
  };
  for (const line of ["stack diff", "stack deploy --dry-run", "stack deploy -d"]) {
    const { stdout, stderr } = await swarm.run({ line, files });
    expect(stderr).toContain(
      "Using compose.yaml, compose.override.yaml (merged automatically), .env, web.env\n",
    );
    expect(stderr).toContain(
      "Ports of shop_web: 5678->5678/tcp, auto->81/tcp on every node (new); 80->8000/tcp on every node; " +
        "9000->9000/tcp on its tasks' nodes, loopback only (new)\n",
    );
    expect(stdout).not.toMatch(/Using|Ports/);
  }
  expect(await swarm.ctl("stack deploy -dq", base)).toBe("");
  const selected = {
    ".env": "COMPOSE_FILE=a.yaml",
    "a.yaml": `${web()}include: [b.yaml]`,
    "b.yaml": web(),
  };
  expect(await swarm.ctl("stack diff", selected)).toContain(
    "Using a.yaml (from COMPOSE_FILE), .env, b.yaml\n",
  );
});

test.each([
  [web("deploy: {x-pre_deploy: {command: migrate}}"), 1, "move it directly under the service"],
  [
    web("deploy: {update_config: {x-pre-deploy: {command: migrate}}}"),
    1,
    "service, as x-pre_deploy",
  ],
  [web("x-predeploy: {command: migrate}"), 1, "rename it to x-pre_deploy"],
  [web("deploy: {x-upload-binds: true}"), 1, "move it to the top level"],
  [`${web()}x-upload_binds: true`, 1, "rename it to x-upload-binds"],
  [`${web()}x-pre_deploy: {command: migrate}`, 0, "x-pre_deploy is ignored"],
  [
    `x-pre-deploy: &hook {command: migrate}\n${web("x-pre_deploy: *hook")}`,
    0,
    "Using compose.yaml\n",
  ],
])("%s exits with %i and says: %s", async (compose, exitCode, text) => {
  const output = await new Swarm().ctl("stack diff", { "compose.yaml": compose }, exitCode);
  expect(output).toContain(text);
  expect(output.includes("Warning")).toBe(text.includes("ignored"));
});

test("a forgotten profile is reported once its service is deployed", async () => {
  const swarm = new Swarm();
  const files = {
    "compose.yaml": "services: {web: {image: web}, my.db: {image: db, profiles: [data]}}",
  };
  expect(await swarm.ctl("stack diff", files)).not.toContain("Warning");
  await swarm.ctl("stack deploy -d --profile data", files);
  expect(await swarm.ctl("stack diff", files)).toContain("shop_my-db is not updated");
  expect(await swarm.ctl("stack diff --prune", files)).toContain("shop_my-db is removed");
});

test("a cron job is reported by its next run", async () => {
  const files = { "compose.yaml": web("deploy: {labels: {swarmkit.ts.cron: '@daily'}}") };
  const output = await new Swarm().ctl("stack deploy", files);
  expect(output).toContain("shop_web: next run at");
  expect(output).not.toContain("0/0");
});
