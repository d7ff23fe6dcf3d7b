// Three hosts with their own engines, and MinIO on a fourth machine.
import { hash } from "node:crypto";
import { mkdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { type RunResult, run, runOrThrow } from "../base/run.ts";
import { ensureCondaProgram, hasCondaProgramsFor } from "../debian/conda-programs.ts";
import { hasProgramsFor } from "../debian/test-programs.ts";
import type { LocalNode } from "../swarm/local-node.ts";
import { makeTestDir, type TestDir } from "../swarm/swarmd-run.ts";
import { ContainerHosts, type HostsOptions, productionHeartbeat } from "./container-hosts.ts";
import { hasGoEngine } from "./go-engine.ts";
import { Minio, minioCredentials } from "./minio.ts";
import { hasNetworkLabFor } from "./network-lab.ts";
import { toQuickKey } from "./restic-key.ts";

export type ResticBuild = "debian" | "conda-forge";

export function hasBackupLabFor(what: string): boolean {
  return (
    hasGoEngine(what) &&
    hasNetworkLabFor(what) &&
    hasProgramsFor(what, ["restic", "rsync"]) &&
    hasCondaProgramsFor(what, ["minio", "restic"])
  );
}

export class BackupLab {
  readonly hosts: ContainerHosts;
  readonly minio: Minio;
  readonly #dir: TestDir;

  private constructor(hosts: ContainerHosts, minio: Minio, dir: TestDir) {
    this.hosts = hosts;
    this.minio = minio;
    this.#dir = dir;
  }

  /** The first host is the leader. MinIO's disk is a tmpfs of the given size, such as `2g`, or else a directory. */
  static async start(
    tag: string,
    names: readonly string[],
    diskSize: string | undefined,
    options: HostsOptions = { ...productionHeartbeat, managers: 3 },
  ): Promise<BackupLab> {
    const dir = makeTestDir();
    const [bin, directory] = [join(dir.path, "bin"), join(dir.path, "minio")];
    for (const path of [bin, directory]) mkdirSync(path);
    // swarmd and swarmctl inherit these.
    Object.assign(process.env, minioCredentials, { PATH: `${bin}:${process.env["PATH"]}` });
    const hosts = await ContainerHosts.start(tag, names, options);
    if (diskSize !== undefined)
      await runOrThrow("mount", ["-t", "tmpfs", "-o", `size=${diskSize}`, "minio", directory]);
    const [, address = ""] =
      /inet (\S+)\//.exec(await hosts.runOutside("ip", "address", "show", "eth0")) ?? [];
    const minio = new Minio({ launcher: await hosts.launcherOutside(), address, directory });
    const lab = new BackupLab(hosts, minio, dir);
    try {
      await minio.start();
      await lab.untilReady();
      await hosts.local.mustCtl("backup", "enable", minio.locate("swarm"), "--output", lab.kit);
      return lab;
    } catch (error) {
      await lab.destroy();
      throw error;
    }
  }

  get kit(): string {
    return join(this.#dir.path, "recovery-kit.txt");
  }

  get directory(): string {
    return this.#dir.path;
  }

  node(name: string): LocalNode {
    const node = this.hosts.local.nodes.find((other) => other.name === name);
    if (node === undefined) throw new Error(`there is no host ${name}`);
    return node;
  }

  /** Selects the restic that the managers start from now on. */
  async useRestic(build: ResticBuild): Promise<void> {
    const link = join(this.#dir.path, "bin", "restic");
    rmSync(link, { force: true });
    if (build === "conda-forge") symlinkSync(await ensureCondaProgram("restic"), link);
  }

  /** Replaces the repository's key file with one that restic opens without a costly key derivation. */
  async useQuickKey(): Promise<void> {
    const read = await this.withKit(
      'echo "$RESTIC_PASSWORD"; restic list keys; restic cat masterkey',
    );
    const [password = "", oldId, ...masterKey] = read.stdout.split("\n");
    const key = toQuickKey(masterKey.join(""), password);
    const id = hash("sha256", key);
    await this.minio.put(`swarm/keys/${id}`, key);
    const { status, stderr } = await this.withKit(`restic --key-hint ${id} key remove ${oldId}`);
    if (status !== 0) throw new Error(`cannot replace the key: ${read.stderr}${stderr}`);
  }

  /** Runs a script on MinIO's machine, with nothing of the swarm but the kit. */
  async withKit(
    script: string,
    launcher?: readonly string[],
    timeoutMs = 300_000,
  ): Promise<RunResult> {
    const [program = "", ...words] = launcher ?? (await this.hosts.launcherOutside());
    const input = `${readFileSync(this.kit, "utf8")}set -e\n${script}`;
    const environment = { PATH: process.env["PATH"], HOME: this.#dir.path };
    return await run(program, [...words, "bash"], { input, environment, timeoutMs });
  }

  async untilReady(): Promise<void> {
    await this.hosts.local.api.until(
      "all nodes to be ready",
      ({ nodes }) =>
        nodes.filter(({ status }) => status.state === "READY").length === 3 || undefined,
      120_000,
    );
  }

  async destroy(): Promise<void> {
    await this.minio.kill();
    await this.hosts.destroy();
    await run("umount", ["--lazy", join(this.#dir.path, "minio")]);
    this.#dir.remove();
  }
}
