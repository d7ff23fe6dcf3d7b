import { describe, expect, test } from "vitest";
import { RpcError } from "../client/rpc-error.ts";
import { secondsAgo } from "../testing/builders.ts";
import { fakeCluster } from "../testing/fake-cluster.ts";
import { transcribe } from "../testing/run-swarmctl.ts";

const golden = (name: string): string => `../../testdata/${name}.txt`;
const data = new TextEncoder().encode("listen 80;\n\troot /www; \u001b[31m\n");
const objects = [
  {
    id: "oldid",
    meta: { createdAt: secondsAgo(86_400) },
    spec: { annotations: { name: "site" }, data },
  },
  {
    id: "newid",
    meta: { createdAt: secondsAgo(120) },
    spec: { annotations: { name: "site-2", labels: { tier: "front", app: "shop" } }, data },
  },
] as const;
const secrets = objects.map(({ spec, ...rest }) => ({
  ...rest,
  spec: { annotations: spec.annotations, driver: { name: rest.id === "oldid" ? "vault" : "" } },
}));
const handlers = fakeCluster({ secrets, configs: objects });
const files = new Map([
  ["-", new TextEncoder().encode("from stdin")],
  ["key.pem", new TextEncoder().encode("from a file")],
]);

describe.each(["secret", "config"])("%s", (kind) => {
  test("ls lists them, the newest first", async () => {
    const lines = [`${kind} ls`, `${kind} list -q`, `${kind} ls --format json`];
    await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden(`${kind}-ls`));
    const empty = fakeCluster({});
    await expect(await transcribe([`${kind} ls`], { handlers: empty })).toMatchFileSnapshot(
      golden(`${kind}-ls-empty`),
    );
  });

  test("inspect shows one", async () => {
    const lines = [
      `${kind} inspect site-2`,
      `${kind} inspect old`,
      `${kind} inspect site --format json`,
      `${kind} inspect sit`,
    ];
    await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(
      golden(`${kind}-inspect`),
    );
  });

  test("create reads standard input or a file", async () => {
    const taken = () => {
      throw new RpcError("ALREADY_EXISTS", `${kind} key already exists`);
    };
    const lines = [
      `${kind} create key`,
      `${kind} create key --file key.pem --label a=1,b=2 --template-driver golang`,
      `${kind} create -l a=1 key key.pem`,
      `${kind} create key -`,
      `${kind} create key key.pem --file key.pem`,
      `${kind} create key -d vault`,
      `${kind} create key -d vault -f key.pem`,
      `${kind} create`,
    ];
    const transcript = [
      await transcribe(lines, { handlers, files }),
      await transcribe([`${kind} create key`], {
        handlers: { ...handlers, CreateSecret: taken, CreateConfig: taken },
        files,
      }),
    ];
    await expect(transcript.join("")).toMatchFileSnapshot(golden(`${kind}-create`));
  });

  test("remove accepts names and IDs, and reports objects in use", async () => {
    const refuse = () => {
      const why = `${kind} 'site' is in use by the following service: web`;
      throw new RpcError("INVALID_ARGUMENT", why);
    };
    const refusing = { ...handlers, RemoveSecret: refuse, RemoveConfig: refuse };
    const transcript = [
      await transcribe([`${kind} remove site newid`, `${kind} rm nosuch site neither`], {
        handlers,
      }),
      await transcribe([`${kind} rm site`], { handlers: refusing }),
    ];
    await expect(transcript.join("")).toMatchFileSnapshot(golden(`${kind}-remove`));
  });
});
