// The downloads of swarmctl over loopback, packed from stand-ins. test/integration/gateway-web.test.ts has the real programs.
import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { type AddressInfo, connect, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { programParts, templatesName } from "../../../local/program-parts.ts";
import { packClient } from "./pack-client.ts";
import { ClientDownloads, downloadsMax, type PackClient } from "./serve-client.ts";

const origin = "https://ops.example.com";
const small = { chunks: [Buffer.from("ab"), Buffer.from("c")], digest: "1" };

async function serve(pack: PackClient) {
  const downloads = new ClientDownloads(pack);
  const server = createServer((request, response) => {
    if (!downloads.serve(request, response)) response.end("page");
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;
  const get = (path: string, init?: RequestInit) => fetch(`http://127.0.0.1:${port}${path}`, init);
  return { get, port, server };
}

/** An installation whose Node is the shell script `node`. */
function install(node: string) {
  const dir = mkdtempSync(join(tmpdir(), "swarmctl-client-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  for (const name of [...programParts, "swarmctl.cjs", ".env"])
    writeFileSync(join(dir, name), name);
  const text = '#!/bin/sh\nexec "$(dirname "$0")/../lib/swarmkit/node"\n';
  const files = { linux: [{ path: "bin/swarmctl", mode: 0o755, text }], npm: [] };
  const templates = JSON.stringify({ licenses: "MIT", files });
  writeFileSync(join(dir, templatesName), `export default ${templates}`);
  writeFileSync(join(dir, "node"), `#!/bin/sh\n${node}\n`);
  const env = { PATH: process.env["PATH"], XDG_CACHE_HOME: dir };
  return {
    source: { program: join(dir, "swarmctl.cjs"), node: join(dir, "node"), origin },
    async run(command: string, chunks: readonly Uint8Array[]): Promise<string> {
      writeFileSync(join(dir, "download"), Buffer.concat(chunks));
      const running = promisify(execFile)("sh", ["-c", command], { cwd: dir, env });
      return await running.then(({ stdout }) => stdout, String);
    },
  };
}

test("a package is made once, and has a length and an ETag", async () => {
  const packed: string[] = [];
  const { get } = await serve(async (kind) => {
    packed.push(kind);
    return small;
  });
  const [first, head] = await Promise.all([get("/swarmctl"), get("/swarmctl", { method: "HEAD" })]);
  expect([await first.text(), head.headers.get("content-length")]).toEqual(["abc", "3"]);
  const revalidate = async (etag: string) =>
    (await get("/swarmctl?a", { headers: { "if-none-match": etag } })).status;
  expect(await revalidate(first.headers.get("etag") ?? "")).toBe(304);
  expect(await revalidate('"2"')).toBe(200);
  expect(await (await get("/swarmctl.cjs")).text()).toBe("page");
  expect(packed).toEqual(["linux"]);
});

test("waiting downloads leave the page alone, and free their places when they disconnect", async () => {
  const packing = Promise.withResolvers<typeof small>();
  const { get, port, server } = await serve(() => packing.promise);
  const pairs: (readonly [Socket, Socket])[] = [];
  while (pairs.length < downloadsMax) {
    const client = connect(port, "127.0.0.1");
    client.write("GET /swarmctl HTTP/1.1\r\nHost: a\r\n\r\n".repeat(2));
    pairs.push([client, (await once(server, "request"))[0].socket]);
  }
  const refused = await get("/swarmctl.tgz");
  expect([refused.status, refused.headers.get("retry-after")]).toEqual([503, "10"]);
  expect(await (await get("/")).text()).toBe("page");
  for (const [client, accepted] of pairs) await once(client.destroy() && accepted, "close");
  packing.resolve(small);
  expect(await (await get("/swarmctl")).text()).toBe("abc");
});

test("a missing file is an error with a remedy, until it is back", async () => {
  const { source } = install("");
  const { get } = await serve((kind) => packClient(kind, { ...source, node: `${source.node}s` }));
  const response = await get("/swarmctl");
  expect(response.status).toBe(500);
  expect(await response.text()).toMatch(/ENOENT.*swarmctl web enable/);
  writeFileSync(`${source.node}s`, "");
  expect((await get("/swarmctl")).status).toBe(200);
});

test("a package has only the programs and their licenses, and is reproducible", async () => {
  const { run, source } = install("echo ok");
  expect(
    (await run("tar -tzf download", (await packClient("npm", source)).chunks)).split("\n"),
  ).toEqual([
    "package/share/doc/swarmkit/copyright",
    ...["swarmctl.cjs", ...programParts].map((name) => `package/lib/swarmkit/${name}`),
    "",
  ]);
  const { chunks, digest } = await packClient("linux", source);
  expect((await packClient("linux", install("echo ok").source)).digest).toBe(digest);
  const truncated = [Buffer.concat(chunks).subarray(0, -4)];
  expect(await run("sh download", truncated)).toContain("this file is corrupt");
  expect(await run("sh download", chunks)).toBe("ok\n");
});

test("the executable names the npm package where its Node does not run", async () => {
  const { run, source } = install("exit 126");
  expect(await run("sh download", (await packClient("linux", source)).chunks)).toMatch(
    /does not run on this machine \(.+\); it needs Linux .+ 'npm install --global https:\/\/ops.example.com\/swarmctl.tgz'/,
  );
});
