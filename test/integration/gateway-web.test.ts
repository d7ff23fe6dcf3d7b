// `swarmctl web enable` on a host with a real engine and Traefik, and no registry. The tests run in order.
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { versionText } from "../../packages/swarmctl/src/base/version.ts";
import { formatInstallCommands } from "../../packages/swarmctl/src/view-model/client-downloads.ts";
import { hasCondaProgramsFor } from "../../scripts/lib/debian/conda-programs.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { installImage } from "../../scripts/lib/images/install-image.ts";
import { buildBareRunner } from "../lib/apps/bare-runner.ts";
import { GatewayLab } from "../lib/apps/gateway-lab.ts";

const what = "the team's web UI behind the gateway";
const isPossible =
  hasGoEngine("gateway-web.test.ts") &&
  hasNetworkLabFor(what) &&
  hasProgramsFor(what, ["openssl", "pebble"]) &&
  hasCondaProgramsFor(what, ["traefik"]);

const origin = "https://ops.example.com";
const enable = "web enable --route ops.example.com";
const blocking = ["INPUT", "-p", "tcp", "--dport", "4243", "-j", "REJECT"];
let lab: GatewayLab;

const ctl = (line: string) => lab.hosts.local.mustCtl(...line.split(" "));
const findContainers = () => lab.hosts.engine("one").findContainers("^swarmkit-web\\.");

async function refusalOf(line: string): Promise<string> {
  const { status, stderr } = await lab.hosts.local.ctl(...line.split(" "));
  expect(status).not.toBe(0);
  return stderr;
}

function post(step: string, body = ""): Promise<string> {
  const jar = lab.pebble.path("cookies");
  const flags = ["-b", jar, "-c", jar, "-H", `Origin: ${origin}`, "--data-raw", body];
  return lab.pebble.curl(lab.addresses[0] ?? "", `${origin}/login/${step}`, "root.pem", ...flags);
}

if (isPossible) {
  beforeAll(async () => {
    lab = await GatewayLab.start({}, ["one"]);
  });
  afterAll(() => lab?.destroy());
}

describe.runIf(isPossible)("web enable", () => {
  test("checks the gateway, the users' listener and the host before it changes anything", async () => {
    const { local } = lab.hosts;
    expect(await refusalOf(enable)).toContain("the gateway is disabled");
    await ctl(`gateway enable --email ops@example.com ${lab.pebble.gatewayFlags.join(" ")}`);
    expect(await refusalOf(enable)).toContain("no manager listens for users");
    await local.manager.stop();
    local.manager.start(["--listen-users", "0.0.0.0:4243"]);
    await local.manager.waitUntilReady();
    await ctl(
      "service create -d --name app --replicas 0 --no-resolve-image --image app:1 --route app.example.com/a:80",
    );
    expect(await refusalOf("web enable --route app.example.com")).toContain(
      "service app has the route app.example.com/a",
    );
    await ctl("service rm app");
    expect(await ctl("image ls -q")).toBe("");
  });

  test("runs this swarmctl without privileges, and a link logs in through the gateway", async () => {
    expect(await lab.hosts.local.ctl(...enable.split(" "))).toMatchObject({
      status: 0,
      stdout: `${origin}\n`,
      stderr: expect.stringContaining(`${origin}/swarmctl`),
    });
    const format = "{{.Config.User}} {{.HostConfig.ReadonlyRootfs}} {{len .Mounts}}";
    const engine = lab.hosts.engine("one");
    expect(await engine.docker("inspect", "-f", format, ...(await findContainers()))).toMatch(
      /^65534:65534 true 0$/m,
    );
    await ctl("user add ann --role viewer");
    const [address, token] = (await ctl("web link --user ann")).trim().split("/#login=");
    expect(address).toBe(origin);
    await lab.hosts.until("the certificate", () => post("status"), /"isLoggedIn":false/);
    await post("redeem", token);
    expect(await post("status")).toContain('"isLoggedIn":true');
  });

  test("the team guide's job gets swarmctl and deploys, without Node.js or libatomic", async () => {
    const engine = lab.hosts.engine("one");
    await installImage(engine, await buildBareRunner("runner:1"));
    const user = await lab.hosts.local.ctl(
      ..."user add ci --role deployer --stack notes".split(" "),
    );
    expect(user.stderr).toContain(`${origin}/swarmctl`);
    const guide = readFileSync("docs/how-to/team.md", "utf8");
    const job = /\*\*The job\*\*.*?```sh\n(.*?)\n```/s.exec(guide)?.[1] ?? "";
    expect(guide).toContain(formatInstallCommands(origin).linux);
    const web = { image: "app:1", deploy: { update_config: { monitor: "1ms" } } };
    const script = [
      `echo '${readFileSync(lab.pebble.path("root.pem"))}' > root.pem`,
      `printf 'cacert root.pem\\nconnect-to "::${engine.address}:"\\n' > ~/.curlrc`,
      `echo '${JSON.stringify({ name: "notes", services: { web } })}' > compose.yaml`,
      `${job} --no-resolve-image`,
      "swarmctl --version",
    ];
    const flags = ["--rm", "--network=host", `--env=SWARM_CREDENTIAL=${user.stdout.trim()}`];
    const output = await engine.docker("run", ...flags, "runner:1", "sh", "-ec", script.join("\n"));
    expect(output).toContain(versionText);
    expect(await ctl("stack history notes")).toMatch(/ deployed .* ci$/m);
  });
});

describe.runIf(isPossible)("web enable, repeated", () => {
  test("keeps the task and its sessions if nothing has changed", async () => {
    const before = await findContainers();
    expect(await ctl("web enable")).toBe(`${origin}\n`);
    expect(await findContainers()).toEqual(before);
    expect(await post("status")).toContain('"isLoggedIn":true');
  });

  test("fails if the service cannot reach a manager, and keeps the previous version", async () => {
    await lab.hosts.runOn("one", "iptables", "-I", ...blocking);
    expect(await refusalOf("web enable")).toContain("cannot reach swarmd");
    const refusal = await refusalOf("web enable --route new.example.com");
    expect(refusal).toContain("firewalls must let containers connect");
    expect(refusal).toContain("ufw allow from 172.16.0.0/12 to any port 4243 proto tcp");
    expect(refusal).toMatch(/cannot reach swarmd[\s\S]*was rolled back/);
    await lab.hosts.runOn("one", "iptables", "-D", ...blocking);
    await lab.hosts.until("the route", () => post("status"), /"isLoggedIn":true/);
  });

  test("keeps an image that was named, and is undone by web disable", async () => {
    const [container = ""] = await findContainers();
    await lab.hosts.engine("one").docker("commit", container, "swarmkit:own");
    await ctl("web enable --image swarmkit:own --no-resolve-image");
    await ctl("web enable");
    expect(await ctl("service inspect swarmkit-web")).toContain("swarmkit:own");
    await ctl("web disable");
    await ctl("web disable");
    expect(await refusalOf("web link --user ann")).toContain("the web UI is disabled");
    await lab.hosts.until(
      "the task to stop",
      () => lab.hosts.countContainers("swarmkit-web"),
      /^0$/,
    );
  });
});
