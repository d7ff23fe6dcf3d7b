import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { SwarmdError } from "../base/errors.ts";
import type { DockerApiAddress } from "../base/swarmd-flags.ts";
import { makeTempDir } from "../manager/raft/testing/temp-dir.ts";
import { SwarmAuthority } from "../tls/testing/swarm-authority.ts";
import { parseFlags } from "./flags.ts";

function read(...argv: readonly string[]): readonly DockerApiAddress[] {
  const command = parseFlags(argv);
  return command.kind === "run" ? (command.flags.listenDockerApi ?? []) : [];
}

function refusalOf(...argv: readonly string[]): string {
  try {
    parseFlags(argv);
  } catch (error) {
    const { code, message } = error as SwarmdError;
    return `${code}: ${message}`;
  }
  throw new Error(`accepted: ${argv.join(" ")}`);
}

test("the Docker API is disabled by default", () => {
  expect(read()).toEqual([]);
});

test("any number of read-write and read-only sockets can be configured", () => {
  const found = read(
    "--listen-docker-api",
    "unix:///run/a.sock",
    "--listen-docker-api",
    "/run/b.sock",
    "--listen-docker-api-readonly",
    "unix:///run/c.sock",
    "--docker-api-group",
    "7",
  );
  expect(found).toEqual([
    { kind: "unix", path: "/run/a.sock", group: 7, isReadOnly: false },
    { kind: "unix", path: "/run/b.sock", group: 7, isReadOnly: false },
    { kind: "unix", path: "/run/c.sock", group: 7, isReadOnly: true },
  ]);
});

test.each(["unix://docker.sock", "docker.sock", "http://host:1", "tcp://host", "tcp://:x", ""])(
  "%j is not a valid listen address",
  (text) => {
    expect(refusalOf("--listen-docker-api", text)).toBe(
      `flag-invalid: --listen-docker-api "${text}" is invalid; use unix:///PATH or tcp://HOST:PORT`,
    );
  },
);

test("an invalid socket path is rejected", () => {
  const reason = "must be a path of 1 to 107 bytes";
  expect(refusalOf("--listen-docker-api", `/${"x".repeat(107)}`)).toContain(reason);
});

describe("over TCP", () => {
  const { certificatePem, keyPem, rootPem } = new SwarmAuthority().issue("swarm-manager");
  const other = new SwarmAuthority().issue("swarm-manager");
  const listen = ["--listen-docker-api", "tcp://127.0.0.1:2376"];
  let dir: ReturnType<typeof makeTempDir>;

  beforeEach(() => {
    dir = makeTempDir();
  });
  afterEach(() => dir.remove());

  function flagsFor(files: Readonly<Record<string, string>>): readonly string[] {
    return Object.entries(files).flatMap(([name, text]) => {
      const path = join(dir.path, `${name}.pem`);
      writeFileSync(path, text);
      return [`--docker-api-tls-${name}`, path];
    });
  }

  const files = { cert: certificatePem, key: keyPem, ca: rootPem };

  test("certificates come from files", () => {
    expect(read(...listen, ...flagsFor(files))).toEqual([
      {
        kind: "tcp",
        address: { host: "127.0.0.1", port: 2376 },
        isReadOnly: false,
        tls: files,
      },
    ]);
  });

  test.each(["--listen-docker-api", "--listen-docker-api-readonly"])(
    "%s without certificates is rejected with the reason",
    (flag) => {
      const missing = "--docker-api-tls-cert, --docker-api-tls-key, --docker-api-tls-ca";
      const why =
        "access to this API is equivalent to root on every node, so client certificates are required";
      expect(refusalOf(flag, "tcp://127.0.0.1:2375")).toBe(
        `flag-invalid: ${flag} on TCP requires ${missing}: ${why}`,
      );
    },
  );

  test("clients without certificates cannot be allowed", () => {
    const { ca: _, ...half } = files;
    expect(refusalOf(...listen, ...flagsFor(half))).toContain("requires --docker-api-tls-ca: ");
  });

  test.each([
    ["another key", { key: other.keyPem }, "are not a valid certificate and key pair"],
    ["no key at all", { key: "nonsense" }, "are not a valid certificate and key pair"],
    ["no certificate", { cert: "nonsense" }, "are not a valid certificate and key pair"],
    ["nobody to trust", { ca: "nonsense" }, "contains no certificate"],
  ])("%s is detected at startup", (_, wrong, reason) => {
    const refusal = refusalOf(...listen, ...flagsFor({ ...files, ...wrong }));
    expect(refusal).toContain(reason);
    expect(refusal).not.toContain("PRIVATE KEY");
  });

  test("a missing file is named in the error", () => {
    const flags = flagsFor(files).map((word) => word.replace("key.pem", "lost.pem"));
    expect(refusalOf(...listen, ...flags)).toContain("lost.pem cannot be read: ENOENT");
  });
});
