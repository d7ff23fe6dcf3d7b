// Runs the installed npm package on Windows' Node under Wine, through npm's .cmd shim, against a real host.
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { readIfThere } from "../../scripts/lib/base/read-if-there.ts";
import { runOrThrow, waitUntil } from "../../scripts/lib/base/run.ts";
import { hasWineFor, Wine } from "../../scripts/lib/debian/wine.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { installSwarmctl } from "../../scripts/wine.ts";
import { OidcProvider } from "../lib/servers/oidc-provider.ts";
import { UserSwarm } from "../lib/swarm/user-swarm.ts";

const title = "swarmctl on Windows";
const isPossible = hasGoEngine(title) && hasNetworkLabFor(title) && hasWineFor(title);

const compose = `services:
  web:
    image: swarmkit-test:latest
    stop_grace_period: 1s
    env_file: ../web.env
    environment: [TINT=$TINT]
    secrets: [token]
    volumes: [./conf:/conf:ro, /etc/passwd:/host-passwd:ro]
    deploy: {update_config: {monitor: 1s}}
secrets:
  token: {file: ./secrets/token}
`;
const files = {
  "compose.yaml": compose,
  "backslashes.yaml": compose
    .replace(/\.\/[\w/]+/g, (path) => path.replaceAll("/", "\\"))
    .replaceAll("\n", "\r\n"),
  ".env": "TINT=blue\r\n",
  "../web.env": "GREETING=hello\r\n",
  "secrets/token": "s3cret\n",
  "conf/Zé 日本.txt": "text\n",
  "conf/empty": "",
  "conf/bin/show": "#!/bin/sh\necho $GREETING $TINT; cat /run/secrets/token /conf/Z*\n",
};
const deploy = "stack deploy --upload-binds --no-resolve-image";

let hosts: ContainerHosts;
let wine: Wine;

const inShop = (path: string): string => join(wine.drive, "proj/shop", path);
const linux = (line: string): Promise<string> => hosts.local.mustCtl(...line.split(" "));
const tryWindows = (line: string, before = "") =>
  wine.run(`cd proj\\shop\n${before}\ncall swarmctl ${line}`);

async function windows(line: string, before = ""): Promise<string> {
  const { status, stdout, stderr } = await tryWindows(line, before);
  expect(status, `${line}: ${stderr}`).toBe(0);
  return stdout;
}

function write(path: string, data: string | Uint8Array): void {
  mkdirSync(dirname(inShop(path)), { recursive: true });
  writeFileSync(inShop(path), data, { mode: path.includes("bin/") ? 0o755 : 0o644 });
}

/** Node stands in for the program, and so runs the script that the first argument names. */
function standIn(program: string, script: string, code: string): void {
  write(script, code);
  symlinkSync("/node/bin/node.exe", inShop(program));
}

beforeAll(async () => {
  if (!isPossible) return;
  hosts = await ContainerHosts.start("wi", ["one"], {
    flags: ["--listen-users", "0.0.0.0:4243"],
  });
  return () => hosts.destroy();
});

beforeAll(async () => {
  if (!isPossible) return;
  wine = await Wine.open(join(hosts.local.directory, "wine"), await hosts.launcherOutside());
  await installSwarmctl(wine);
  for (const [path, text] of Object.entries(files)) write(path, text);
  // This is what `>` writes in Windows PowerShell.
  write(
    "../credential",
    Buffer.from(`\ufeff${await linux("user add me --role admin")}`, "utf16le"),
  );
  await windows("context create production --credential-file - < C:\\proj\\credential");
  await windows("context use production");
  await windows(deploy);
}, 900_000);

describe.runIf(isPossible)(title, () => {
  test("the stack equals the one that Linux deploys", async () => {
    expect(await windows("task exec shop_web.1 /conf/bin/show")).toBe("hello blue\ns3cret\ntext\n");
    const lists = [
      "service inspect shop_web --format json",
      "task ls -q",
      "secret ls -q",
      "config ls -q",
    ];
    const before = await Promise.all(lists.map(linux));
    await linux(`${deploy} -c ${inShop("compose.yaml")}`);
    await windows(`${deploy} -c shop\\backslashes.yaml --env-file c:/proj/shop/.env`, "cd ..");
    await windows(deploy, "cd conf\\bin");
    expect(await Promise.all(lists.map(linux))).toEqual(before);
  });

  test("task cp copies a tree in both directions", async () => {
    await windows("task cp C:\\proj\\shop\\conf shop_web.1:/tmp");
    await windows("task cp secrets\\token shop_web.1:/tmp/renamed");
    expect(await linux("task exec shop_web.1 stat -c %a:%u:%s /tmp/renamed")).toBe("755:0:7\n");
    await windows("task cp shop_web.1:/tmp/conf C:\\out");
    await windows("task cp shop_web.1:/tmp/conf/. C:\\out\\");
    await runOrThrow("diff", ["-r", inShop("conf"), join(wine.drive, "out")]);
    await windows("task cp shop_web.1:/tmp/renamed .");
    expect(readFileSync(inShop("renamed"), "utf8")).toBe("s3cret\n");
  });

  test("image push runs the docker.exe in PATH, and never one in the project", async () => {
    write(
      "config.json",
      JSON.stringify({
        architecture: "amd64",
        os: "linux",
        rootfs: { type: "layers", diff_ids: [] },
      }),
    );
    write("manifest.json", '[{"Config": "config.json", "Layers": []}]');
    await runOrThrow("tar", ["-cf", "saved.tar", "config.json", "manifest.json"], {
      cwd: inShop("."),
    });
    standIn(
      "docker.exe",
      "image",
      'require("fs").createReadStream("saved.tar").pipe(process.stdout)',
    );
    expect((await tryWindows("image push app:1")).stderr).toContain("docker is not installed");
    await windows("image push app:1", "set PATH=%PATH%;C:\\proj\\shop");
    expect(await linux("image ls")).toContain("app");
  });

  test("context export writes its files, and prints commands for PowerShell", async () => {
    expect(await windows(`context export production --docker "..\\Bo's keys"`)).toContain(
      "$env:DOCKER_CERT_PATH='C:\\proj\\Bo''s keys'\n",
    );
    expect(existsSync(inShop("../Bo's keys/key.pem"))).toBe(true);
  });

  test.each([
    ["--context default node ls", "--credential-file"],
    ["--host ssh://127.0.0.1 node ls", "--credential-file"],
    ["context create other --host ssh://127.0.0.1", "--credential-file"],
    ["up 127.0.0.1", "WSL"],
    ["down 127.0.0.1", "WSL"],
    ["cluster snapshot save NUL", "regular file"],
    ["service create -d --name n --volume C:\\n:/n swarmkit-test", "Linux path"],
    ["service update -d shop_web --mount-add type=bind,src=C:/n,dst=/n", "Linux path"],
    ["doctor", "on a node"],
    ["stack deploy other --lenient --no-resolve-image", "--upload-binds"],
  ])("%s is refused with advice", async (line, advice) => {
    const { status, stderr } = await tryWindows(line);
    expect(stderr).toMatch(new RegExp(`Windows.*${advice}`, "s"));
    expect(status).toBeGreaterThan(0);
  });
});

describe.runIf(isPossible)("file names on Windows", () => {
  test("task cp refuses entries that would be lost, and its advice works", async () => {
    const script =
      "mkdir /tmp/odd; cd /tmp/odd; for f in A a a:b 'a?b' 'c\\d'; do echo $f >\"$f\"; done; ln -s a link";
    await hosts.local.mustCtl("task", "exec", "shop_web.1", "sh", "-c", script);
    const { status, stderr } = await tryWindows("task cp shop_web.1:/tmp/odd .");
    for (const name of ["a", "a:b", "a?b", "c\\d", "link"])
      expect(stderr.toLowerCase()).toContain(JSON.stringify(`odd/${name}`));
    expect([status, existsSync(inShop("odd"))]).toEqual([1, false]);
    await windows("task cp shop_web.1:/tmp/odd - > files.tar");
    await runOrThrow("tar", ["-tf", inShop("files.tar"), "odd/A", "odd/a", "odd/link"]);
    write("to-日本/new", "old");
    await windows(
      'task cp shop_web.1:/tmp/odd/a:b "%TO%\\new"',
      "for /d %%q in (to-*) do set TO=%%q",
    );
    expect(readFileSync(inShop("to-日本/new"), "utf8")).toBe("a:b\n");
  });

  test("context rm recognizes the current context in any case", async () => {
    const before = "set XDG_CONFIG_HOME=C:\\case";
    await windows("context create p --credential-file C:\\proj\\credential", before);
    await windows("context use p", before);
    expect((await tryWindows("context rm P", before)).stderr).toContain("is the current context");
    await windows("context rm --force P", before);
    expect(await windows("context show", before)).toBe("default\n");
  });
});

test.runIf(isPossible)("login opens the whole URL in the default browser", async () => {
  const [swarm, provider] = [await UserSwarm.start(1), await OidcProvider.start()];
  onTestFinished(() => provider.stop());
  const rule = `login-rule add ops --issuer ${provider.issuer} --client-id ${provider.clientId} --claim groups=ops --role admin`;
  const [login] =
    /swarmctl login .*--ca-hash \S+/.exec((await swarm.local.ctl(...rule.split(" "))).stderr) ?? [];
  write("../browser.cjs", 'require("fs").writeFileSync("C:/url", process.argv[2])');
  // The provider listens on this machine's loopback interface.
  const local = await Wine.open(dirname(wine.drive));
  const result = local.run(String.raw`set XDG_CONFIG_HOME=C:\login
reg delete HKCR\http\shell /f
reg add HKCR\http\shell\open\command /f /ve /d "Z:\node\bin\node.exe C:\proj\browser.cjs %%1"
call ${login}
call swarmctl whoami`);
  const url = await waitUntil(() => readIfThere(join(wine.drive, "url")) || undefined, {
    what: "the browser",
    timeoutMs: 60_000,
  });
  await fetch(await provider.authorize(url, "alice"));
  expect(await result).toMatchObject({ status: 0, stdout: expect.stringContaining("admin") });
});
