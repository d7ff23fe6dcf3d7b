import { describe, expect, test } from "vitest";
import { RpcError } from "../../client/rpc-error.ts";
import { aService } from "../../testing/builders.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { runSwarmctl, transcribe } from "../../testing/run-swarmctl.ts";
import { shop } from "../../testing/shop.ts";

const golden = (name: string): string => `../../../testdata/service-${name}.txt`;
const handlers = shop;

describe("service update", () => {
  test("update changes only the fields that the flags set", async () => {
    const lines = [
      "service update -d full --replicas 12",
      "service update -d full --image busybox:2 --force",
      "service update -d full --label x=y --log-opt max-size=1g --restart-max-attempts 2",
      "service update -d full --update-delay 5s --volume /data --tty=false",
      "service update -d full --label app=shop,tier=front",
      "service update -d full",
      "service update -d gen --image busybox",
      "service update -d agent --replicas 2",
      "service update -d batch --replicas 7 --max-concurrent 3",
    ];
    await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("update"));
  });

  test("update adds and removes a service's references to other objects", async () => {
    const lines = [
      "service update -d full --add-secret cert:cert.pem --rm-secret key --add-config site --rm-config conf",
      "service update -d full --rm-secret key --add-secret cert:key.pem",
      "service update -d full --add-capability CAP_CHOWN --rm-capability CAP_NET_ADMIN",
      "service update -d full --secret source=cert,target=/etc/cert,uid=33,gid=33,mode=0400 --config site",
      "service update -d full --add-config nosuch",
    ];
    const transcript = await transcribe(lines, { handlers });
    await expect(transcript).toMatchFileSnapshot(golden("update-references"));
  });

  test("update keeps fields that swarmctl does not know", async () => {
    // Field 100 of ServiceSpec, which no version has yet.
    const $unknown = [new Uint8Array([0xa2, 0x06, 0x01, 0x58])];
    const newer = aService("newer", { spec: { ...aService("newer").spec, $unknown } });
    const { calls, exitCode } = await runSwarmctl("service update -d newer --replicas 9", {
      handlers: fakeCluster({ services: [newer] }),
    });
    expect(exitCode).toBe(0);
    expect(calls.at(-1)?.request).toMatchObject({
      spec: { $unknown, replicated: { replicas: 9 } },
    });
  });

  test.each(["update -d web --replicas 3", "scale -d web=3"])(
    "%s: a concurrent change by another client is kept",
    async (words) => {
      const web = aService("web");
      const image = "someone-elses:2";
      const version = { index: 99 };
      const newer = aService("web", {
        meta: { version },
        spec: { task: { container: { image } }, replicated: { replicas: 1 } },
      });
      let isChanged = false;
      const { calls, exitCode, stderr } = await runSwarmctl(`service ${words}`, {
        handlers: {
          ListNodes: () => ({}),
          ListServices: () => ({ services: [isChanged ? newer : web] }),
          GetService: () => ({ service: isChanged ? newer : web }),
          UpdateService: ({ serviceVersion }) => {
            isChanged = true;
            if (serviceVersion?.index === version.index) return { service: newer };
            throw new RpcError("UNKNOWN", "update out of sequence");
          },
        },
      });
      expect(exitCode, stderr).toBe(0);
      expect(calls.at(-1)?.request).toMatchObject({
        spec: { replicated: { replicas: 3 }, task: { container: { image } } },
      });
    },
  );

  test("an update that loses every retry fails with a conflict", async () => {
    const { calls, exitCode, stderr } = await runSwarmctl("service update -d web --replicas 3", {
      handlers: {
        ...handlers,
        UpdateService: () => {
          throw new RpcError("UNKNOWN", "update out of sequence");
        },
      },
    });
    expect(stderr).toMatch(
      /^Error: service update failed: update out of sequence\n {2}Fix: another client/,
    );
    expect(exitCode).toBe(5);
    expect(calls.filter(({ method }) => method === "UpdateService")).toHaveLength(10);
  });
});
