// What is typed from habit by people who know Docker.
import { expect, test } from "vitest";
import { runSwarmctl, transcribe } from "../../testing/run-swarmctl.ts";
import { shop as handlers } from "../../testing/shop.ts";

const golden = (name: string): string => `../../../testdata/service-${name}.txt`;

test("create accepts the image and its command as positional arguments", async () => {
  const lines = [
    "service create -d busybox",
    "service create -d --name x --label a=b busybox sh -c 'echo hi' --name y -- -e",
    "svc create -d -l a=b,c=d -e A=1,B=2 -e USER -e NOPE -tu 33:33 -w /srv registry:5000/a/my_app.x:1",
    "service create -d y --replicas=3",
    "service create -d",
    "service create -d --image y z",
    "service create -d --args a y z",
    "service create -d ''",
    "service create -d --limit-cpu 1 --cpu-limit 1 y",
    "service create -d --memory-swap 1g y",
    "service create -d --entrypoint a --command b y",
    "service create -d --no-healthcheck --health-retries 3 y",
    "service create -d --network front --network front --network name=front,alias=a y",
    "service create -d --mount dst=/a --bind /a:/a/ y",
  ];
  const options = { handlers, environment: { USER: "me" } };
  await expect(await transcribe(lines, options)).toMatchFileSnapshot(golden("create-words"));
});

test("update accepts Docker's flags", async () => {
  const lines = [
    "service update full --rollback --detach",
    "service update full --rollback --replicas 3",
    "service update -d full --args 'sleep 10'",
    "service update -d full --args 'sleep 10' --quiet",
    "service update -d full --command sh,-c --args 'sleep 10'",
    "service update -d full --network-rm nosuch",
    "service update -d full --dns-rm 1.1.1.1 --ulimit-rm core --generic-resource-rm fpga --host-rm x",
  ];
  const spec = (text: string): string => text.replace(/^ {4,}.*\n/gm, "");
  const transcript = spec(await transcribe(lines, { handlers }));
  await expect(transcript).toMatchFileSnapshot(golden("update-docker"));
});

test.each(["--env-rm NONE", "--rm-secret none --label-rm none -q", "--publish-rm 9"])(
  "%s: removing an absent value is not an error",
  async (flags) => {
    const run = await runSwarmctl(`service update -d full ${flags}`, { handlers });
    expect(run).toMatchObject({ exitCode: 0, stdout: "servicefullid\n", stderr: "" });
    expect(run.calls.map(({ method }) => method)).not.toContain("UpdateService");
  },
);
