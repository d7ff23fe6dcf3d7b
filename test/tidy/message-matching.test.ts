// Rewording a message must not change behavior, so only a few modules may match the text of one.
import { expect, test } from "vitest";
import { wireTexts } from "../../packages/spec/src/text/index.ts";
import { readFiles } from "./repository.ts";

const message = String.raw`\b(?:message|err|error|why|reason|obstacle|warning|remedy)\b`;
/** A comparison with a constant that the writer shares is not a match of text. */
const matching = new RegExp(
  [
    String.raw`${message}\)?\??\s*\.(?:includes|startsWith|endsWith|indexOf|search|split)\(\s*["\x60/]`,
    String.raw`${message}\)?\??\s*\.match(?:All)?\(`,
    String.raw`${message}\.replace\(/\^?\w+ \w`,
    String.raw`\.(?:test|exec)\(\s*[\w.?(]*${message}`,
  ].join("|"),
);

/**
 * Each reads a text that has no field beside it and that earlier releases write too: SwarmKit's `status.err` or update
 * message, a gRPC status, or a template's error. Anything else gets a code or an action.
 */
const owners = [
  "spec/src/backups/holds.ts",
  "spec/src/local-data/task-moves.ts",
  "spec/src/placement/full-networks.ts",
  "spec/src/placement/reasons.ts",
  "spec/src/problems/explain-failure.ts",
  "spec/src/problems/reason.ts",
  "spec/src/releases/hook-obstacle.ts",
  "spec/src/stack/awaited-services.ts",
  "spec/src/template/run-template.ts",
  "spec/src/text/wire-texts.ts",
  "grpc/client/failure-meaning.ts",
  "masking/task-text.ts",
];

/** These read the messages of Docker Engine, the operating system, restic, rsync, OpenSSL or gRPC. */
const foreign = [
  "ask-engine.ts",
  "backup/recover.ts",
  "backups/restic-repair.ts",
  "backups/restic-locks.ts",
  "backups/restic.ts",
  "base/net/http-request.ts",
  "client/dry-run.ts",
  "docker/create-container.ts",
  "docker/host-access.ts",
  "docker/images/image-puller.ts",
  "local-data/directories.ts",
  "docker/networks/local-networks.ts",
  "docker/start-check.ts",
  "local-data/rsync-failures.ts",
  "network/networked-engine.ts",
  "registry/repository-reader.ts",
  "standalone/create-standalone.ts",
];

test("only the listed modules match the text of a message", () => {
  const sources = readFiles(/^packages\/\w+\/src\/(?!.*(?:\.test\.tsx?$|testing\/)).*\.tsx?$/);
  const others = sources
    .filter(({ text }) => matching.test(text))
    .map(({ path }) => path)
    .filter((path) => ![...owners, ...foreign].some((end) => path.endsWith(`/${end}`)));
  expect(others, "match a code, or add the message to wire-texts.ts").toEqual([]);
});

test.each(['error.message.includes("busy")', "/busy/.test(task.status.err)", "why.match(busy)"])(
  "%s is detected",
  (line) => expect(line).toMatch(matching),
);

test("each shared message is parsed by its own definition, and by no other", () => {
  const texts = Object.values(wireTexts).filter((text) => "format" in text);
  for (const text of texts) {
    const values = ["fd00::1", "a (b)", "c: d", "2", "e, f"].slice(
      0,
      text.parse(text.format())?.length,
    );
    const parsed = texts.map((other) => other.parse(text.format(...values)));
    expect(parsed).toEqual(texts.map((other) => (other === text ? values : undefined)));
  }
});
