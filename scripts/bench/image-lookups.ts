// Measures the CPU time that image lookups take on the manager's main thread, which also runs Raft. Deploys 16 services
// without replicas, once with registry lookups and once with --resolve-image never.
import { createHash } from "node:crypto";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  challengeFor,
  issueLocalhost,
  type MockAnswer,
  startMockServer,
} from "../../packages/swarmd/src/shell/manager/registry/testing/mock-registry.ts";
import { createRootAuthority } from "../../packages/swarmd/src/shell/tls/x509.ts";
import { freePort, LocalSwarm } from "../lib/swarm/local-swarm.ts";
import type { Figure } from "./report.ts";
import { ratios, summarize } from "./statistics.ts";
import type { World } from "./world.ts";

const imageCount = 16;

/** Milliseconds of CPU time. */
interface Round {
  readonly never: number;
  readonly resolving: number;
}

interface Lab {
  readonly world: World;
  readonly engineSocket: string;
  readonly composeFile: string;
  readonly authorityFile: string;
}

export async function measureImageLookups(
  world: World,
  rounds: number,
): Promise<readonly Figure[]> {
  // Managers look up images only if a node has an engine.
  if (world.engine === undefined) return [];
  const authority = createRootAuthority(Date.now());
  const tls = issueLocalhost(authority);
  const tokens = await startMockServer(() => ({ body: '{"token":"granted"}' }), tls);
  const registry = await startMockServer(
    ({ headers }, path) =>
      headers.authorization === "Bearer granted"
        ? anIndex(path)
        : challengeFor(`https://${tokens.host}`),
    tls,
  );
  try {
    const composeFile = join(world.directory, "images.yaml");
    const authorityFile = join(world.directory, "registry-ca.crt");
    writeFileSync(composeFile, toComposeFile(registry.host));
    writeFileSync(authorityFile, authority.certificatePem);
    const lab = { world, engineSocket: world.engine.socketPath, composeFile, authorityFile };
    const [first, later]: [Round[], Round[]] = [[], []];
    for (let round = 0; round < rounds; round += 1) {
      world.signal.throwIfAborted();
      const measured = await measureNewManager(lab);
      first.push(measured.first);
      later.push(measured.later);
    }
    return [...toFigures("a manager's first lookups", first), ...toFigures("later lookups", later)];
  } finally {
    tokens.close();
    registry.close();
  }
}

/** A manager's first lookups also load the CA certificates. */
async function measureNewManager(
  lab: Lab,
): Promise<{ readonly first: Round; readonly later: Round }> {
  const swarm = new LocalSwarm({
    directory: mkdtempSync(join(lab.world.directory, "images-")),
    flags: ["--engine-addr", `unix://${lab.engineSocket}`],
    place: async () => ({
      address: `127.0.0.1:${await freePort()}`,
      launcher: ["env", `NODE_EXTRA_CA_CERTS=${lab.authorityFile}`],
    }),
  });
  try {
    const manager = await swarm.startManager();
    await swarm.waitUntilReachable();
    const deploy = async (stack: string, when: "always" | "never"): Promise<number> => {
      const before = mainThreadMs(manager.process?.pid);
      await swarm.mustCtl("stack", "deploy", "-c", lab.composeFile, "--resolve-image", when, stack);
      return mainThreadMs(manager.process?.pid) - before;
    };
    const measure = async (name: string): Promise<Round> => ({
      never: await deploy(`${name}-never`, "never"),
      resolving: await deploy(name, "always"),
    });
    // Warm up first, so that the baseline does not include compiling the code that creates services.
    await deploy("warm-up", "never");
    const measured = { first: await measure("first"), later: await measure("later") };
    const pinned =
      (await swarm.mustCtl("service", "ls", "--format", "json")).split("@sha256:").length - 1;
    if (pinned !== 2 * imageCount) throw new Error(`${pinned} images were resolved`);
    return measured;
  } finally {
    await swarm.stopAll();
  }
}

function toComposeFile(registry: string): string {
  const services = Array.from({ length: imageCount }, (_, index) => [
    `app${index}`,
    { image: `${registry}/team/app${index}:1`, deploy: { replicas: 0 } },
  ]);
  return JSON.stringify({ services: Object.fromEntries(services) });
}

function anIndex(path: string): MockAnswer {
  const manifests = ["amd64", "arm64"].map((architecture) => ({
    digest: `sha256:${createHash("sha256")
      .update(path + architecture)
      .digest("hex")}`,
    platform: { os: "linux", architecture },
  }));
  const headers = { "content-type": "application/vnd.oci.image.index.v1+json" };
  return { headers, body: JSON.stringify({ manifests }) };
}

/** Uses `schedstat`, which counts nanoseconds. `stat` has a resolution of only 10 ms. */
function mainThreadMs(pid: number | undefined): number {
  return Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/schedstat`, "utf8"), 10) / 1e6;
}

function toFigures(name: string, rounds: readonly Round[]): readonly Figure[] {
  const resolving = rounds.map((round) => round.resolving);
  const never = rounds.map((round) => round.never);
  return [
    { name: `${imageCount} images, ${name}`, unit: "ms", summary: summarize(resolving) },
    { name: "- with --resolve-image never", unit: "ms", summary: summarize(never) },
    {
      name: "- ratio",
      unit: "×",
      summary: summarize(ratios(resolving, never)),
    },
  ];
}
