import { describe, expect, test } from "vitest";
import { transcribe } from "../../testing/run-swarmctl.ts";
import { shop } from "../../testing/shop.ts";

const golden = (name: string): string => `../../../testdata/service-${name}.txt`;
const handlers = shop;

describe("service create", () => {
  test("create sends only the requested settings and policies", async () => {
    const lines = [
      "service create -d --name web2 --image busybox",
      "service create -d --name agent2 --image busybox --mode global",
      "service create --name odd --image busybox --mode global --replicas 2",
      "service create -d --name batch2 --image busybox --mode replicated-job --replicas 20 --max-concurrent 4",
      "service create -d --name once --image busybox --mode replicated-job --replicas 3",
      "service create -d --name sweep2 --image busybox --mode global-job",
      "service create --name odd --image busybox --max-concurrent 2",
      "service create -d --image busybox",
      "service create --name x --image busybox --network nosuch",
      "service create --name x --image busybox --secret nosuch:/etc/key",
    ];
    await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("create"));
  });

  test("create accepts every SwarmKit flag", async () => {
    const line =
      `service create -d --name all --image busybox:1 --label a=1,b=2 --label c=3 --replicas 4
      --replicas-max-per-node 2 --hostname h --command sh,-c --args '"echo a,b","say ""hi"""'
      --env A=1 --env B=2 --tty --open-stdin --init --ports web:80:8080,dns:53/udp:5353/udp
      --network front --memory-reservation 64m --memory-limit 1.5g --cpu-reservation 0.5
      --cpu-limit 3/2 --generic-resources gpu=2,fpga=1 --ulimit nofile=1024:4096 --ulimit core=-1
      --update-parallelism 0 --update-delay 1m30s --update-on-failure rollback
      --update-order start-first --update-monitor 20s --update-max-failure-ratio 0.25 --rollback-parallelism 2 --rollback-delay 500ms
      --rollback-on-failure continue --rollback-order start-first --restart-condition failure
      --restart-delay 10s --restart-max-attempts 3 --restart-window 1h
      --constraint node.role==worker,node.labels.disk==ssd --bind /srv:/data --volume /cache
      --cluster-volume db:/db,group:fast:/fast:ro --tmpfs /run:size=64m,mode=1777,ro --npipe a:b --log-driver syslog --log-opt tag=x,max=2
      --secret cert --secret cert:other.pem`.replace(/\s+/g, " ");
    await expect(await transcribe([line], { handlers })).toMatchFileSnapshot(golden("create-all"));
  });

  test("create accepts Docker's flags", async () => {
    const base = "service create -d --name x --image y";
    const files = new Map([
      ["db.env", Buffer.from("\ufeffA=1\r\nURL=jdbc:x?a,b\r\nUSER\r\nNONE\r\n")],
    ]);
    const lines = [
      `${base} -p 8080:80 --publish published=53,target=53,protocol=udp,mode=ingress`,
      `${base} --volume pgdata:/data --bind /srv:/srv:ro,rslave --mount type=tmpfs,dst=/run`,
      `${base} --env-file db.env --env A=2,3 --container-label a=b,c=d`,
      `${base} --command sh --command -c --args 'echo hello, world; sleep 9'`,
      `${base} --label a=1,b=2 --quiet`,
      `${base} --mode global --constraint node.labels.disc==ssd`,
    ];
    const options = { handlers, files, environment: { USER: "me" } };
    await expect(await transcribe(lines, options)).toMatchFileSnapshot(golden("create-docker"));
  });

  test("create rejects invalid flags before it contacts the manager", async () => {
    const base = "service create --name x --image y";
    const lines = [
      `${base} --replicas -1`,
      `${base} --replicas 1e9`,
      `${base} --replicas 99999999999999999999`,
      `${base} --label =value`,
      `${base} --ports 80`,
      `${base} --ports web:80/tcp:80/udp`,
      `${base} --memory-limit lots`,
      `${base} --cpu-limit 0.0000000001`,
      `${base} --update-delay 10`,
      `${base} --update-order sideways`,
      `${base} --ulimit nofiles=3`,
      `${base} --tmpfs run`,
      `${base} --bind /data`,
      `${base} --cluster-volume data`,
      `${base} --bind /a:/data --volume /data`,
      `${base} --log-opt tag=x`,
      `${base} --generic-resources gpu=UUID1`,
      `${base} --env =b`,
      `${base} --ports 8080:80`,
      `${base} --publish web:80`,
      `${base} --bind /a:data`,
      `${base} --volume /data:ro`,
      `${base} --env-add A=1`,
      `${base} --env-rm A`,
      `${base} extra`,
      `${base} --name`,
      `${base} --replicsa 3`,
    ];
    await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden("create-usage"));
  });
});

test.each([
  ["stop-after=30s", "invalid container label"],
  ["privileged=true", "Warning: label swarmkit.ts.privileged has no effect"],
])("the policy %s is reported if it is only a container label", async (policy, message) => {
  const label = `swarmkit.ts.${policy}`;
  const create = `service create -d --name x --image y --container-label ${label}`;
  for (const line of [create, `service update -d web --container-label-add ${label}`])
    expect((await transcribe([line], { handlers })).split(message)).toHaveLength(2);
  expect(await transcribe([`${create} --label ${label}`], { handlers })).not.toContain(message);
});
