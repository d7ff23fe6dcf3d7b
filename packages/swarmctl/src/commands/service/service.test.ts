import { describe, expect, test } from "vitest";
import { aService } from "../../testing/builders.ts";
import type { Handlers } from "../../testing/fake-client.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { transcribe } from "../../testing/run-swarmctl.ts";
import { shop } from "../../testing/shop.ts";

const golden = (name: string): string => `../../../testdata/service-${name}.txt`;
const handlers = shop;

describe("service", () => {
  test("ls counts tasks that run on nodes that are up", async () => {
    const lines = ["service ls", "svc list", "service ls -q", "service ls --format json"];
    await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("ls"));
  });

  test("ls prints only the header when there are no services", async () => {
    const lines = ["service ls", "service ls -q", "service ls --format json"];
    const text = await transcribe(lines, { handlers: fakeCluster({}) });
    await expect(text).toMatchFileSnapshot(golden("ls-empty"));
  });

  test("inspect shows a service of any kind, and its tasks", async () => {
    const lines = [
      "service inspect full",
      "service inspect full -a",
      "service inspect web",
      "service inspect agent",
      "service inspect batch",
      "service inspect gen",
      "service inspect gen --format json",
      "service inspect twin",
      "service inspect ful1",
    ];
    await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("inspect"));
  });

  test("rollback requests the previous spec", async () => {
    const lines = ["service rollback -d web", "service rollback", "service rollback nosuch"];
    await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("rollback"));
  });

  test("scale changes the replica counts of all services or none", async () => {
    const lines = [
      "service scale -d web=5 full=1",
      "service scale -d batch=9",
      "service scale -d web=5 agent=2",
      "service scale -d web=5 nosuch=2",
      "service scale web",
      "service scale web=-1",
      "service scale",
    ];
    await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("scale"));
  });

  test("scaling to the current count does not resume a paused update", async () => {
    const updateStatus = { state: "PAUSED", message: "update paused" } as const;
    const calls: string[] = [];
    const known = fakeCluster({ services: [aService("web", { updateStatus })] });
    const handlers: Handlers = {
      ...known,
      UpdateService: (request) => {
        calls.push(String(request.spec?.replicated?.replicas));
        return known.UpdateService?.(request) ?? {};
      },
    };
    const replicas = aService("web", {}).spec?.replicated?.replicas ?? 0;
    await transcribe([`service scale -d web=${replicas}`, "service scale -d web=9"], { handlers });
    expect(calls).toEqual(["9"]);
  });

  test("ps lists the tasks of services, with their errors", async () => {
    const lines = [
      "service ps full",
      "service ps full batch --current",
      "service ps web -q",
      "service ps web --format json",
      "service ps nosuch",
    ];
    await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("ps"));
  });

  test("remove deletes services by name, and stops at a missing one", async () => {
    const lines = ["service remove web full", "svc rm web nosuch full", "service rm"];
    await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("remove"));
  });
});
