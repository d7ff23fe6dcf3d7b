// What `stack deploy` refuses before its first change, and what it says.
import { describe, expect, test } from "vitest";
import { type Command, DeployWorld } from "./deploy-world.ts";

function deploy(compose: string, flags = "shop", more: Command["files"] = {}): Command {
  return { line: `stack deploy ${flags}`, files: { "compose.yaml": compose, ...more } };
}

async function aWorldWith(...commands: readonly Command[]): Promise<DeployWorld> {
  const world = new DeployWorld();
  for (const command of commands) {
    const { exitCode, stderr } = await world.run(command);
    expect(exitCode, stderr).toBe(0);
  }
  return world;
}

/** The error of a command that must change nothing, with and without --dry-run. */
async function refusalOf(world: DeployWorld, command: Command): Promise<string> {
  const dry = await world.run({ ...command, line: `${command.line} --dry-run` });
  const { exitCode, stderr, writes } = await world.run(command);
  expect({ exitCode, writes }, stderr).toEqual({ exitCode: 1, writes: [] });
  expect([dry.exitCode, dry.stderr]).toEqual([1, stderr]);
  return stderr;
}

const web = "services:\n  web:\n    image: box\n";

describe("a spec that the managers would refuse", () => {
  const global =
    '    deploy:\n      mode: global\n      placement: {constraints: ["node.role = manager"]}';
  const cases = [
    [global, "6:7: services.web.deploy.placement is invalid: constraint expected one operator"],
    ["    mem_limit: 1k", "2:3: services.web.deploy.resources is invalid: invalid memory value"],
    [`    hostname: ${"a".repeat(70)}`, "4:5: services.web.hostname is invalid"],
    [
      "    ports: ['80:80']\n    deploy: {endpoint_mode: dnsrr}",
      "4:5: services.web.ports is invalid",
    ],
    ["networks: {default: {ipam: {config: [{subnet: 10.1.0.0/33}]}}}", "4:12: networks.default is"],
  ];

  test.each(cases)("%s", async (lines, message) => {
    const world = await aWorldWith(deploy(`${web}    networks: [old]\nnetworks: {old: }`));
    const command = deploy(`${web}${lines}`);
    expect(await refusalOf(world, command)).toContain(`compose.yaml:${message}`);
    const older = { ...command, lacksDryRun: true };
    expect(await refusalOf(world, older)).toContain(`compose.yaml:${message}`);
  });

  test("a template in a renamed service does not cause the old service's removal", async () => {
    const world = await aWorldWith(deploy(web));
    const www =
      "services:\n  www:\n    image: box\n    environment: {NAME: 'a.{{ .Task.Extension }}'}";
    expect(await refusalOf(world, deploy(www, "--prune shop"))).toContain(
      "compose.yaml:4:5: services.www.environment is invalid: ContainerSpec: template in environment variable NAME",
    );
  });

  test.each([
    [
      "a subnet of another network",
      "networks: {default: {ipam: {config: [{subnet: 10.0.0.0/24}]}}}",
      /networks\.default is invalid: .* overlaps with network ingress/,
    ],
    [
      "a config whose template fails",
      "    configs: [site]\nconfigs: {site: {content: '{{ nothing }}', template_driver: golang}}",
      /compose\.yaml:4:5: services\.web\.configs is invalid/,
    ],
    [
      "a spec that is too large for the log",
      `    labels: {note: ${"x".repeat(1_600_000)}}`,
      /services\.web is invalid: .* is \d+ bytes including its previous spec; the limit is 1572864/,
    ],
  ])("%s", async (_, lines, message) => {
    expect(await refusalOf(new DeployWorld(), deploy(`${web}${lines}`))).toMatch(message);
  });
});

describe("a network that is in use", () => {
  const onBack = (network: string) => `${web}    networks: [back]\nnetworks:\n  back: ${network}`;

  test.each([
    ["{}", "{internal: true, driver_opts: {encrypted: 'true'}}", "internal, driver_opts.encrypted"],
    ["{driver_opts: {encrypted: ''}}", "{}", "driver_opts.encrypted"],
    ["{}", "{attachable: true}", "attachable"],
    ["{}", "{enable_ipv6: true}", "enable_ipv6"],
    ["{labels: {a: b}}", "{labels: {a: c}}", "labels.a"],
    ["{}", "{driver: macvlan}", "driver"],
    ["{}", "{ipam: {config: [{subnet: 10.9.0.0/24}]}}", "ipam"],
  ])("cannot go from %s to %s", async (before, after, fields) => {
    const world = await aWorldWith(deploy(onBack(before)));
    const message = await refusalOf(world, deploy(onBack(after), "--lenient shop"));
    expect(message).toContain(`compose.yaml:6:3: networks.back cannot be changed`);
    expect(message).toContain(`(${fields})`);
  });

  test("changes under the new name that the refusal suggests", async () => {
    const world = await aWorldWith(
      deploy(onBack("{}")),
      deploy(onBack("{internal: true, name: shop_back-2}"), "--prune shop"),
    );
    const networks = world.view.find("network", { by: "name-prefix", prefix: "shop_" });
    expect(networks.map(({ spec }) => [spec.annotations.name, spec.internal])).toEqual([
      ["shop_back-2", true],
    ]);
  });

  test("matches a file that names the subnet it was given", async () => {
    const world = await aWorldWith(deploy(onBack("{}")));
    const [network] = world.view.find("network", { by: "name", name: "shop_back" });
    const pinned = onBack(`{ipam: {config: [{subnet: ${network?.ipam?.configs[0]?.subnet}}]}}`);
    expect(await world.run(deploy(pinned))).toMatchObject({ exitCode: 0, writes: [] });
  });
});

test("a fixed address is kept from the stack's earlier services, and refused to a second one", async () => {
  const file = (first: string, second: string) =>
    deploy(`services:
  app: {image: box, networks: {back: {${first}}}}
  web: {image: box, depends_on: [app], networks: {back: {ipv4_address: ${second}}}}
networks:
  back: {ipam: {config: [{subnet: 10.9.0.0/24}]}}`);
  const world = await aWorldWith(file("", "10.9.0.2"), file("", "10.9.0.99"));
  const message = await refusalOf(world, file("ipv4_address: 10.9.0.99", "10.9.0.99"));
  expect(message).toContain("reserved for service shop_web");
});

describe("fixed addresses in a stack", () => {
  const file = (hosts: Record<string, number>, more = "", pool = "") => {
    const services = Object.entries(hosts).map(
      ([name, host]) =>
        `${name}: {image: box, networks: {back: {ipv4_address: 10.9.0.${host}}}${more}}`,
    );
    return deploy(
      `services: {${services.join()}}\nnetworks: {back: {ipam: {config: [{subnet: 10.9.0.0/24${pool}}]}}}`,
      "--prune shop",
    );
  };
  const first = file({ x: 220, y: 221 });

  async function followAdvice(world: DeployWorld, command: Command): Promise<void> {
    const { exitCode, stderr } = await world.run(command);
    expect(exitCode, stderr).toBe(1);
    expect(stderr).not.toContain("new name");
    for (const [, line = ""] of stderr.matchAll(/'swarmctl (.*?)'/g)) {
      const step = await world.run({ line, files: {} });
      expect(step.exitCode, step.stderr).toBe(0);
    }
  }

  test.each([
    ["a swap", file({ x: 221, y: 220 })],
    ["a new range", file({ x: 220, y: 221 }, "", ", ip_range: 10.9.0.0/25")],
    [
      "a handover that may be rolled back",
      file({ x: 223, y: 220 }, ", deploy: {update_config: {failure_action: rollback}}"),
    ],
  ])("%s works after the advised steps", async (_, next) => {
    const world = await aWorldWith(first);
    await followAdvice(world, next);
    const { exitCode, stderr } = await world.run(next);
    expect(exitCode, stderr).toBe(0);
  });

  test("a renamed service keeps its address with --prune", async () => {
    await aWorldWith(first, file({ z: 220, y: 221 }), { line: "stack rollback shop", files: {} });
  });

  test("a swap is rolled back by the advised steps", async () => {
    const world = await aWorldWith(first, file({ x: 223, y: 220 }), file({ x: 221, y: 220 }));
    await followAdvice(world, { line: "stack rollback shop --to 1", files: {} });
    const [x] = world.view.find("service", { by: "name", name: "shop_x" });
    expect(x?.spec.task.networks[0]?.addresses).toEqual(["10.9.0.220"]);
  });

  test("--network-add keeps the address", async () => {
    const line = "service update shop_x --network-add name=shop_back,alias=foo";
    const world = await aWorldWith(first, { line, files: {} });
    const [x] = world.view.find("service", { by: "name", name: "shop_x" });
    expect(x?.spec.task.networks).toMatchObject([{ aliases: ["foo"], addresses: ["10.9.0.220"] }]);
  });
});

describe("a volume", () => {
  const withData = (volume: string) =>
    `${web}    volumes: ['data:/data']\nvolumes:\n  data: ${volume}`;
  const nfs = (options: string) => `{driver_opts: {type: nfs, o: '${options}', device: ':/a'}}`;
  const cluster = (more: string) => `{driver: csi, x-cluster-spec: {group: one}, ${more}}`;

  test.each([
    [nfs("addr=old,password=hush"), nfs("addr=new,password=hush"), "driver_opts.o"],
    [nfs("addr=old"), "{}", "driver_opts.type, driver_opts.o, driver_opts.device"],
    ["{}", "{driver: local, labels: {a: b}}", "labels.a"],
  ])("cannot go from %s to %s", async (before, after, fields) => {
    const world = await aWorldWith(deploy(withData(before)));
    const message = await refusalOf(world, deploy(withData(after)));
    expect(message).toContain("compose.yaml:6:3: volumes.data cannot be changed");
    expect(message).toContain(`(${fields})`);
    expect(message).not.toContain("hush");
  });

  test("that is a cluster volume gets new labels, but no new options", async () => {
    const only = (volume: string) => deploy(`${web}volumes:\n  data: ${volume}`);
    const world = await aWorldWith(only(cluster("")));
    const { stdout } = await world.run(only(cluster("labels: {a: b}")));
    expect(stdout).toContain("~ volume  shop_data  labels\n");
    const [volume] = world.view.find("volume", { by: "all" });
    expect(volume?.spec.annotations.labels).toMatchObject({ a: "b" });
    const message = await refusalOf(world, only(cluster("driver_opts: {tier: ssd}")));
    expect(message).toMatch(/volumes\.data cannot be changed: .*\(driver_opts\)/);
  });
});

describe("an object of another stack", () => {
  const service = (key: string, more = "") => `services: {${key}: {image: box, ${more}}}\n`;
  const files = { password: "hush" };
  const secret = (key: string) => `secrets: {${key}: {file: password}}`;

  test.each([
    ["service", service("api_db"), service("db")],
    ["service", service("api_DB"), service("db")],
    [
      "network",
      `${service("a", "networks: [api_back]")}networks: {api_back: }`,
      `${service("b", "networks: [back]")}networks: {back: }`,
    ],
    [
      "volume",
      `${service("a", "volumes: ['api_data:/d']")}volumes: {api_data: }`,
      `${service("b", "volumes: ['data:/d']")}volumes: {data: }`,
    ],
    [
      "secret",
      `${service("a", "secrets: [api_key]")}${secret("api_key")}`,
      `${service("b", "secrets: [key]")}${secret("key")}`,
    ],
  ])("%s is not taken over", async (kind, first, second) => {
    const world = await aWorldWith(deploy(first, "shop", files));
    expect(await refusalOf(world, deploy(second, "shop_api", files))).toMatch(
      new RegExp(`: ${kind} shop_api_\\w+ already exists and belongs to stack shop\n`),
    );
  });

  test("a manually created service is not taken over", async () => {
    const world = await aWorldWith({ line: "service create --name shop_web --image box" });
    expect(await refusalOf(world, deploy(web))).toContain("was not created by a stack");
  });

  test("a network that was created by hand is used, and never pruned", async () => {
    const world = await aWorldWith({ line: "network create --attachable proxy" });
    const onProxy = `${web}    networks: [proxy]\nnetworks: {proxy: {name: proxy}}`;
    const { exitCode, stderr } = await world.run(deploy(onProxy));
    expect([exitCode, stderr]).toEqual([0, expect.stringContaining("add external: true")]);
    expect((await world.run(deploy(web, "--prune shop"))).writes).not.toContain("RemoveNetwork");
  });
});

describe("a constraint that no node meets", () => {
  const typo = (mode: string) =>
    `    deploy: {mode: ${mode}, placement: {constraints: [node.rol==manager]}}`;

  test.each(["global", "replicated"])("does not stop the tasks of a %s service", async (mode) => {
    const world = await aWorldWith(deploy(`${web}    deploy: {mode: ${mode}}`));
    expect(await refusalOf(world, deploy(`${web}${typo(mode)}`))).toMatch(
      /compose\.yaml:4:\d+: services.web.deploy.placement matches no node: .* running tasks would stop/,
    );
  });

  test("does not let a migration count as completed", async () => {
    const app =
      "\n  app: {image: box, depends_on: {web: {condition: service_completed_successfully}}}";
    const message = await refusalOf(new DeployWorld(), deploy(`${web}${typo("global-job")}${app}`));
    expect(message).toContain("it would be considered complete without ever running");
  });

  test("is a warning for a new global service", async () => {
    const { exitCode, stderr } = await new DeployWorld().run(deploy(`${web}${typo("global")}`));
    expect([exitCode, stderr]).toEqual([0, expect.stringContaining("so it has no tasks")]);
  });
});

test("the advice for a mistyped volume is not to declare it", async () => {
  const command = deploy(`${web}    volumes: ['dta:/data']\nvolumes: {data: }`);
  expect(await refusalOf(new DeployWorld(), command)).toContain("did you mean data?");
});

test.each(["!Passw0rd", "&Passw0rd"])("%s without quotes is not emptied silently", async (word) => {
  const command = deploy(`${web}    environment:\n      KEY: ${word}\n`, "--dry-run shop");
  const { stderr } = await new DeployWorld().run(command);
  expect(stderr).toMatch(/^Warning: compose\.yaml:5:\d+: the value is empty: .* in quotes$/m);
  expect(stderr).not.toContain("Passw0rd");
});

test("a mistyped profile is named", async () => {
  const command = deploy(`${web}  debug: {image: box, profiles: [debug]}`, "--profile degub shop");
  expect((await new DeployWorld().run(command)).stderr).toContain(
    "profile degub has no effect: no service uses it; the available profiles are debug",
  );
});

test("a renamed service needs --prune to get its port", async () => {
  const publishing = (key: string) => `services: {${key}: {image: box, ports: ['80:80']}}`;
  const world = await aWorldWith(deploy(publishing("web")));
  expect(await refusalOf(world, deploy(publishing("www")))).toContain(
    "add --prune to remove shop_web, which is no longer in the files",
  );
  expect((await world.run(deploy(publishing("www"), "--prune shop"))).exitCode).toBe(0);
});
