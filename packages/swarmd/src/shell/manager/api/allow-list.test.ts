// Walks every spec field, policy and record kind. Each must be listed here as allowed or refused for a deployer, so that
// a new one fails until someone has decided.
import { enumNumbers, getCodec } from "@swarmkit/proto";
import { otherMarkers, resourceKinds, serviceMarkers, taskMarkers } from "@swarmkit/spec/labels";
import { joinMembers, mainRole } from "@swarmkit/spec/pods";
import { servicePolicies } from "@swarmkit/spec/policies";
import { describe, expect, test } from "vitest";
import { getLayout } from "../../../../../proto/src/message-layout.ts";
import { decide } from "../../../core/access/decide.ts";
import { checkServiceAccess } from "../../../core/access/service-rules.ts";
import { AccessWorld, aStackService, aUser, inStack } from "../../../testing/access-world.ts";
import { aService } from "../../../testing/builders.ts";
import { toAction } from "./rpc.ts";
import { rpcTable } from "./rpc-table.ts";
import { toTarget } from "./serve-rpc.ts";

const deployer = aUser({ stacks: ["shop"] });
/** Every text field is set to this, which is also the ID of objects of another stack. */
const foreign = "foreign";
const world = new AccessWorld();
for (const table of ["network", "secret", "config"]) {
  const type = table.replace(/^./, (letter) => letter.toUpperCase());
  world.add(
    table,
    getCodec(type).create({ id: foreign, spec: { annotations: inStack("blog", table) } }),
  );
}
world.add(
  "service",
  aService({ id: "own", spec: aStackService("shop", "db") }),
  aService({ id: foreign, spec: aStackService("blog", "db") }),
);

function findRefusal(rpc, spec) {
  const request = getCodec(`${rpc}Request`).create({ spec });
  const decision = decide(
    deployer,
    toAction(rpc, rpcTable[rpc]),
    toTarget(request, () => world.store.view()),
  );
  return decision.ok ? undefined : decision.message;
}

/** Returns each leaf field with a value other than its default. An enum appears once for each value. */
function* listLeaves(type) {
  for (const { kind, property, shape, type: inner, form } of getLayout(type).fields) {
    const wrap = (value) => ({
      [property]: shape === "map" ? { key: value } : shape === "repeated" ? [value] : value,
    });
    if (kind === "message" && getLayout(inner).fields.length > 0) {
      for (const [path, value] of listLeaves(inner)) yield [`${property}.${path}`, wrap(value)];
    } else if (kind === "enum") {
      for (const name of Object.keys(enumNumbers[inner])) yield [`${property}=${name}`, wrap(name)];
    } else {
      const scalars = { string: foreign, bool: true, bytes: Uint8Array.of(1) };
      yield [
        property,
        wrap(kind === "message" ? {} : (scalars[inner] ?? (form === "decimal" ? "7" : 7))),
      ];
    }
  }
}

function merge(base, patch) {
  if (Array.isArray(patch)) return patch.map((item) => merge(base?.[0], item));
  if (patch?.constructor !== Object) return patch;
  const changed = Object.entries(patch).map(([key, value]) => [key, merge(base?.[key], value)]);
  return { ...base, ...Object.fromEntries(changed) };
}

function words(text) {
  return text.trim().split(/\s+/);
}

/** `a.{b,c}` stands for `a.b` and `a.c`. */
function paths(text) {
  const expand = (word) => {
    const [, head, choices, tail] = /^(.*)\{([^{}]*)\}(.*)$/.exec(word) ?? [];
    return choices === undefined
      ? [word]
      : choices.split(",").flatMap((it) => expand(head + it + tail));
  };
  return [...new Set(words(text).flatMap(expand))].sort();
}

const annotationRules = {
  allowed: "annotations.labels",
  refused: "annotations.{name,indices.{key,val}}",
};
const specs = {
  Service: {
    base: aStackService("shop", "web", { task: { container: { mounts: [{ type: "VOLUME" }] } } }),
    allowed: `
      {replicated.replicas,global,globalJob,replicatedJob.{maxConcurrent,totalCompletions}}
      {update,rollback}.{parallelism,{delay,monitor}.{seconds,nanos},maxFailureRatio,order={STOP_FIRST,START_FIRST}}
      {update,rollback}.failureAction={PAUSE,CONTINUE,ROLLBACK} {networks,task.networks}.aliases
      endpoint.{mode={VIP,DNSRR},ports.{name,targetPort,protocol={TCP,UDP,SCTP},publishMode={INGRESS,HOST}}}
      task.{forceUpdate,restart.{maxAttempts,{delay,window}.{seconds,nanos},condition={NONE,ON_FAILURE,ANY}}}
      task.placement.{constraints,maxReplicas,platforms.{architecture,os},preferences.spread.spreadDescriptor}
      task.resources.{{limits,reservations}.{nanoCpus,memoryBytes},{swapBytes,memorySwappiness}.value}
      task.container.{image,labels,command,args,env,dir,user,groups,tty,hostname,hosts,openStdin,readOnly,stopSignal}
      task.container.{init.value,pidsLimit,capabilityDrop,oomScoreAdj,pullOptions.registryAuth,ulimits.{name,soft,hard}}
      task.container.{stopGracePeriod.{seconds,nanos},dnsConfig.{nameservers,search,options},isolation=ISOLATION_DEFAULT}
      task.container.healthcheck.{test,retries,{interval,timeout,startPeriod,startInterval}.{seconds,nanos}}
      task.container.{secrets.secretName,configs.configName,{secrets,configs}.file.{name,uid,gid,mode}}
      task.container.privileges.{noNewPrivileges,{seccomp,apparmor}.mode=DEFAULT}
      task.container.mounts.{target,readonly,type={VOLUME,TMPFS},consistency={DEFAULT,CONSISTENT,CACHED,DELEGATED}}
      task.container.mounts.{tmpfsOptions.{sizeBytes,mode,options},volumeOptions.{nocopy,labels,subpath}}
      task.container.mounts.bindOptions.{nonrecursive,createmountpoint,readonlynonrecursive,readonlyforcerecursive}
      task.container.mounts.bindOptions.propagation={RPRIVATE,PRIVATE,RSHARED,SHARED,RSLAVE,SLAVE}`,
    refused: `
      {networks,task.networks}.{target,addresses,driverAttachmentOpts} endpoint.ports.publishedPort
      task.{attachment.containerId,generic.{kind,payload.{typeUrl,value}},logDriver.{name,options}}
      task.resourceReferences.{resourceId,resourceType={TASK,SECRET,CONFIG,VOLUME}}
      task.resources.{limits,reservations}.generic.{namedResourceSpec,discreteResourceSpec}.{kind,value}
      task.container.{sysctls,capabilityAdd,isolation=ISOLATION_{PROCESS,HYPERV},secrets.secretId,configs.{configId,runtime}}
      task.container.privileges.{credentialSpec.{file,registry,config},selinuxContext.{disable,user,role,type,level}}
      task.container.privileges.{seccomp.{mode={UNCONFINED,CUSTOM},profile},apparmor.mode=DISABLED}
      task.container.mounts.{source,type={BIND,NPIPE,CLUSTER},volumeOptions.driverConfig.{name,options}}`,
  },
  Network: {
    base: { annotations: inStack("shop", "net") },
    allowed:
      "ipv6Enabled internal attachable ipam.configs.{subnet,range,gateway,reserved,family={UNKNOWN,IPV4,IPV6}}",
    refused: "ingress network {driverConfig,ipam.driver}.{name,options}",
  },
  Secret: {
    base: { annotations: inStack("shop", "key") },
    allowed: "data templating.{name,options}",
    refused: "driver.{name,options}",
  },
  Config: {
    base: { annotations: inStack("shop", "file") },
    allowed: "data templating.{name,options}",
    refused: "",
  },
};

describe.each(Object.entries(specs))("the spec of a %s", (type, { base, ...expected }) => {
  const rpc = `Create${type}`;
  const refusals = [...listLeaves(`${type}Spec`)].map(([path, patch]) => [
    path,
    findRefusal(rpc, merge(base, patch)),
  ]);

  test("every field is allowed or refused", () => {
    const found = Object.groupBy(refusals, ([, refusal]) => (refusal ? "refused" : "allowed"));
    for (const verdict of ["allowed", "refused"])
      expect(found[verdict].map(([path]) => path).sort()).toEqual(
        paths(`${annotationRules[verdict]} ${expected[verdict]}`),
      );
  });

  test("a refusal names the field and the missing right", () => {
    for (const [path, refusal] of refusals.filter(([, message]) => message)) {
      const [, field] =
        /: ([\w.[\]]+): .*(?:needs the admin role|can grant it with)/.exec(refusal) ?? [];
      expect(field, refusal).toBeDefined();
      // An empty source names no cluster volume.
      if (!path.endsWith("CLUSTER")) expect(path).toContain(field.replaceAll(/\[\d+\]/g, ""));
    }
  });
});

test("a field of a newer protocol is refused at every depth", () => {
  const $unknown = [Uint8Array.of(0xf8, 0x06, 0x01)];
  const { base } = specs.Service;
  const { container } = base.task;
  const withContainer = (more) => ({
    ...base,
    task: { ...base.task, container: { ...container, ...more } },
  });
  for (const spec of [
    { ...base, $unknown },
    withContainer({ $unknown }),
    withContainer({ healthcheck: { test: [], $unknown } }),
  ]) {
    const decision = decide(
      deployer,
      toAction("CreateService", rpcTable.CreateService),
      toTarget({ spec }, () => world.store.view()),
    );
    expect(decision.message).toContain("a field that this manager does not know");
  }
});

describe("labels", () => {
  const harmless = words(`
    auto-rebalance auto-update autoscale backup backup-command backup-keep backup-may-lag backup-may-shrink backup-method cron cron-history cron-overlap cron-tasks
    cron-timeout cron-window cron-zone depends-on cluster health-grace keep-digest keep-identity keep-project loopback-ports max-unavailable mounts network-mode protect-data pin pre-deploy
    pre-deploy-timeout pull replace-after restart-max-delay restore-command safe-updates sticky sticky-volumes strategy update-canary
    update-canary-weight update-promote-after zone-max health-action health-restart-after stop-after backup-exclude backup-verify verify-command`);
  const namespace = { allowed: ["default"], refused: ["host", "HOST"] };
  const byValue = {
    affinity: {
      allowed: ["service!=shop_*", "service!=db", "service==blog_db", "node.hostname!=one"],
      refused: ["service!=*", "service!=~blog_db", "service!=/./", "image!=nginx"],
    },
    "backup-timeout": { allowed: ["auto", "48h"], refused: ["49h", "never"] },
    devices: { allowed: [""], refused: ["/dev/sda", "nvidia.com/gpu=all"] },
    privileged: { allowed: ["false"], refused: ["true", "TRUE"] },
    routes: { allowed: [""], refused: ["example.com:80", "example.com redirect=example.org"] },
    cgroupns: { ...namespace, allowed: ["private"] },
    ipc: { ...namespace, allowed: ["none"] },
    pid: namespace,
    userns: namespace,
    uts: namespace,
  };
  const onService = (labels) =>
    findRefusal("CreateService", aStackService("shop", "web", { annotations: { labels } }));
  const onContainer = (labels) =>
    findRefusal("CreateService", aStackService("shop", "web", { task: { container: { labels } } }));

  test("every policy is listed", () => {
    expect([...harmless, ...Object.keys(byValue)].sort()).toEqual(
      servicePolicies.map(({ name }) => name).sort(),
    );
  });

  test.each(servicePolicies)("$name", ({ label, name }) => {
    const { allowed, refused } = byValue[name] ?? { allowed: ["1"], refused: [] };
    for (const text of allowed) expect(onService({ [label]: text })).toBeUndefined();
    for (const text of refused) {
      expect(onService({ [label]: text })).toContain(`annotations.labels[${label}]`);
      expect(onContainer({ [label]: text })).toContain(`task.container.labels[${label}]`);
    }
  });

  test("the swarm's own markers are refused, apart from those that clients send", () => {
    const markers = [serviceMarkers, taskMarkers, otherMarkers].flatMap(Object.values);
    expect(markers.filter((label) => !onService({ [label]: "1" }))).toEqual([
      serviceMarkers.restartDependents,
      serviceMarkers.pod,
      serviceMarkers.stopped,
      serviceMarkers.unstated,
    ]);
    expect(markers.filter((label) => !onContainer({ [label]: "1" }))).toEqual([
      otherMarkers.signatures,
    ]);
  });
});

describe.each(["MAIN", "SIDECAR", "PRE_START", "POST_START", "PRE_STOP"])("a %s member", (kind) => {
  const base = merge(specs.Service.base, { task: { container: { args: ["true"] } } });
  const { create } = getCodec("TaskSpec");
  const parent = kind.includes("_") ? "web" : "";
  const other = { ...mainRole, name: "other", kind: kind === "MAIN" ? "SIDECAR" : kind, parent };
  const toPod = (task, role = {}) =>
    joinMembers([
      { ...mainRole, name: "web", spec: kind === "MAIN" ? task : base.task },
      { ...other, ...role, spec: kind === "MAIN" ? base.task : task },
    ]);
  const refuse = (task) =>
    checkServiceAccess({ ...base, task }, { user: deployer, view: world.store.view() });
  const $unknown = [Uint8Array.of(0xf8, 0x06, 0x01)];

  test("gets the refusals of a single container, with its name", () => {
    const labels = servicePolicies.flatMap(({ label }) =>
      ["true", "host", "/dev/sda"].map((text) => ({ container: { labels: { [label]: text } } })),
    );
    const file = { name: "file" };
    const patches = [
      ...[...listLeaves("TaskSpec")]
        .filter(([path]) => /^(resources|logDriver|container(?!.secrets|.configs))\./.test(path))
        // No user can give these to a sidecar.
        .filter(([path]) => kind !== "SIDECAR" || !/^container\.(host|dnsConfig)/.test(path))
        .map(([, patch]) => patch),
      ...labels,
      {
        container: {
          secrets: [{ secretId: foreign, file }],
          configs: [{ configId: foreign, file }],
        },
      },
      { container: { image: `swarm.localhost/blog@sha256:${"1".repeat(64)}` } },
    ];
    const tasks = patches.map((patch) => create(merge(base.task, patch)));
    for (const task of [...tasks, merge(base.task, { container: { $unknown } })]) {
      const named = (text) => (kind === "MAIN" ? text : text.replace(": ", ": other: "));
      expect(refuse(toPod(task))).toEqual(refuse(task).map(named));
    }
  });

  test("may omit its image only if it is a step", () => {
    const pod = toPod(merge(base.task, { container: { image: "" } }));
    expect(refuse(pod).length === 0).toBe(parent !== "");
  });

  test("cannot use the volumes of a container outside the pod", () => {
    expect(refuse(toPod(base.task, { volumesFrom: ["blog_db.1"] }))).not.toEqual([]);
  });

  test.each([
    {},
    { $unknown },
    { members: [{ spec: base.task }, {}] },
    { members: [{}, { $unknown }] },
    { members: [{}, { spec: { forceUpdate: 1 } }] },
    { members: [{}, { spec: { container: { mounts: base.task.container.mounts } } }] },
  ])("is refused if the label has anything else (%#)", (patch) => {
    const [pod, codec] = [toPod(base.task), getCodec("Pod")];
    const stored = codec.decode(Buffer.from(pod.container.labels[serviceMarkers.pod], "base64"));
    const members = stored.members.map((one, at) => merge(one, patch.members?.[at] ?? {}));
    const label = Buffer.from(codec.encode({ ...patch, members })).toString("base64");
    const refusals = refuse(merge(pod, { container: { labels: { [serviceMarkers.pod]: label } } }));
    expect(refusals).toHaveLength(Object.keys(patch).length);
  });
});

const adminKinds = words(
  "barredImages imageWatch joinToken loginRule machine nodeGroup notification offboarding openProblem receiver registryLimit retiredRoot user userKey",
);

// By kind: the key of a record of the deployer's stack and of another, then who may read and write the first.
const ofId = ["own", foreign];
const numbered = ["own/1", `${foreign}/1`];
const ofName = ["shop_db", "blog_db"];
const ofSlot = ["shop_db.1", "blog_db.1"];
const kinds = {
  deployment: [["shop", "blog"], "viewer deployer writes"],
  stackRevision: [["shop/1", "blog/1"], "viewer deployer writes"],
  revisionMessage: [numbered, "viewer deployer writes"],
  revision: [numbered, "viewer deployer"],
  run: [numbered, "viewer deployer"],
  ...Object.fromEntries(
    words("autoscale cron hold lease rebalance").map((kind) => [kind, [ofId, "viewer deployer"]]),
  ),
  slot: [ofSlot, "viewer deployer"],
  identity: [ofSlot, "viewer deployer"],
  move: [ofSlot, "viewer deployer"],
  backupStatus: [ofName, "viewer deployer"],
  backupVerification: [ofName, "viewer deployer"],
  restore: [ofName, "viewer deployer"],
  volumeCopy: [ofName, "viewer deployer"],
  backupLineage: [["current"], "viewer deployer"],
  backupCheck: [["current"], "viewer deployer"],
  backupPin: [ofName, "viewer"],
  backupRepository: [["current"], "viewer deployer"],
  ...Object.fromEntries(
    words(
      "acme backup certificate container copyLease directory drain laterImage lostHistory pathSurvey recovery slotLease stackHome unmounted volumeLocation warning",
    ).map((kind) => [kind, [ofName, "viewer"]]),
  ),
  // test/sim/stacks/ownership.test.ts covers a stack's own records.
  ownership: [["port/80/blog"], "viewer"],
  // image-rules.test.ts covers the owners of images.
  image: [["blog"], "viewer"],
  imageTag: [["blog"], "viewer"],
  ...Object.fromEntries(adminKinds.map((kind) => [kind, [["ci"], ""]])),
};

describe("records", () => {
  test("every kind is listed", () => {
    expect(Object.keys(kinds).sort()).toEqual(Object.keys(resourceKinds).sort());
  });

  test.each(Object.entries(kinds))("%s", async (name, [keys, rights]) => {
    const kind = resourceKinds[name];
    await world.asRoot("CreateExtension", { annotations: { name: kind } });
    for (const [index, key] of keys.entries()) {
      const labels = { name: key, stack: "blog", stacks: "blog" };
      const record = {
        kind,
        annotations: { name: `${kind}${name === "deployment" ? "." : "/"}${key}`, labels },
      };
      const succeeds = (user, rpc, request) =>
        world.as(user, rpc, request).then(
          () => true,
          (error) => (error.code === "permission-denied" ? false : Promise.reject(error)),
        );
      const creates = await succeeds(deployer, "CreateResource", record);
      if (!creates) await world.asRoot("CreateResource", record);
      const [{ id: resourceId, meta }] = world.store
        .view()
        .find("resource", { by: "name", name: record.annotations.name });
      const has = (right) => words(rights).includes(right) && (right === "viewer" || index === 0);
      for (const [role, user] of Object.entries({ deployer, viewer: aUser({ role: "viewer" }) })) {
        const { resources } = await world.as(user, "ListResources", {});
        const reads = [
          resources.some(({ id }) => id === resourceId),
          await succeeds(user, "GetResource", { resourceId }),
        ];
        expect(reads, `${role} reads ${key}`).toEqual([has(role), has(role)]);
      }
      const updates = await succeeds(deployer, "UpdateResource", {
        resourceId,
        resourceVersion: meta.version,
      });
      const removes = await succeeds(deployer, "RemoveResource", { resourceId });
      expect([creates, updates, removes], `writes ${key}`).toEqual(Array(3).fill(has("writes")));
    }
  });

  test("a kind that may be written does not lend its rights to the name of another", async () => {
    const annotations = { name: `${resourceKinds.user}/shop`, labels: { role: "admin" } };
    const forged = world.as(deployer, "CreateResource", {
      kind: resourceKinds.deployment,
      annotations,
    });
    await expect(forged).rejects.toThrow("needs the admin role");
  });
});
