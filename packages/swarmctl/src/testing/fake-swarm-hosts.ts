// A swarm of in-memory hosts for testing the sequencing and decisions of `up`. The scripts themselves are tested on
// real hosts.

import type { Network, Task } from "@swarmkit/proto/types";
import { webName } from "@swarmkit/spec/access";
import { gatewayName } from "@swarmkit/spec/gateway";
import { reportedLabels } from "@swarmkit/spec/labels";
import { swarmdVersionLabel } from "@swarmkit/spec/swarmd-version";
import type { SshAnswer } from "../client/ssh/run-script.ts";
import { factMark } from "../hosts/facts/facts-script.ts";
import type { Role } from "../hosts/up/desired-host.ts";
import {
  clusterStep,
  networksStep,
  nodesStep,
  ownServicesStep,
  type Step,
  servicesStep,
} from "../hosts/up/steps.ts";
import { surveyScript } from "../hosts/up/survey.ts";
import { statusStep } from "../hosts/up/swarmd-steps.ts";
import type { HostAccess } from "../operations/command/host-access.ts";
import { noHosts, tellFacts } from "./fake-hosts.ts";

export interface FakeMember {
  readonly name: string;
  readonly address: string;
  readonly role: Role;
  settings: string;
  /** 0 while swarmd is not running. */
  pid: number;
  /** The node state that the managers report. */
  state: "READY" | "DOWN";
  /** The version that the node reports to the managers. */
  version: string;
  facts: Readonly<Record<string, string | undefined>>;
}

function der(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(parts);
  const length = body.length < 128 ? [body.length] : [0x82, body.length >> 8, body.length & 255];
  return Buffer.concat([Buffer.from([tag, ...length]), body]);
}

/** Builds a certificate with an all-zero key and signature, since `up` reads only the subject and dates. */
function certificateOf({ name, role }: FakeMember): string {
  const attribute = (type: number, text: string): Buffer =>
    der(0x31, der(0x30, der(6, Buffer.from([0x55, 4, type])), der(12, Buffer.from(text))));
  const subject = der(
    0x30,
    attribute(10, "swarm"),
    attribute(11, `swarm-${role}`),
    attribute(3, name),
  );
  const ed25519 = der(0x30, der(6, Buffer.from([0x2b, 0x65, 0x70])));
  const dates = ["200101000000Z", "490101000000Z"].map((time) => der(0x17, Buffer.from(time)));
  const key = der(0x30, ed25519, der(3, Buffer.alloc(33)));
  const body = der(
    0x30,
    der(2, Buffer.from([1])),
    ed25519,
    subject,
    der(0x30, ...dates),
    subject,
    key,
  );
  const text = der(0x30, body, ed25519, der(3, Buffer.alloc(65))).toString("base64");
  return `-----BEGIN CERTIFICATE-----\n${text}\n-----END CERTIFICATE-----`;
}

/** The first manager is the leader. A crashed manager stays REACHABLE, as a real one does for a while. */
export class FakeSwarmHosts {
  readonly members: readonly FakeMember[];
  /** The hosts on which swarmd was restarted, in order. */
  readonly restarts: string[] = [];
  /** Every script that was run, with its host. */
  readonly scripts: (readonly [host: string, script: string])[] = [];
  /** Called on each restart. If it returns a result, that result is used and the settings are not changed. */
  onRestart: (member: FakeMember, settings: string) => SshAnswer | undefined = () => undefined;
  /** The tasks that the managers list. */
  tasks: readonly Task[] = [];
  networks: readonly Network[] = [];
  clusterLabels: Readonly<Record<string, string>> = {};
  /** The features that every node reports, separated by commas. */
  features = "";
  gatewayLabels: Readonly<Record<string, string>> | undefined;
  /** The environment of the web UI's service, if there is one. */
  webEnvironment: readonly string[] | undefined;
  canListNodes: () => boolean = () => true;
  readonly access: HostAccess = {
    ...noHosts,
    run: async ({ host }, step) => this.#answer(this.member(host), step),
  };

  constructor(managers: number, workers: number) {
    this.members = Array.from({ length: managers + workers }, (_, index) => ({
      name: index < managers ? `m${index + 1}` : `w${index - managers + 1}`,
      address: `10.0.0.${index + 1}`,
      role: index < managers ? "manager" : "worker",
      settings: `listen-remote-api = 10.0.0.${index + 1}:4242\n`,
      pid: 1,
      state: "READY",
      version: "0.1.0",
      facts: {},
    }));
  }

  member(name: string): FakeMember {
    const member = this.members.find((candidate) => candidate.name === name);
    if (member === undefined) throw new Error(`no host ${name}`);
    return member;
  }

  #answer(member: FakeMember, step: Step): SshAnswer {
    this.scripts.push([member.name, step.script]);
    if (step.script.endsWith(surveyScript)) return succeed(tellSurvey(member));
    if (step === statusStep) return succeed(tellStatus(member));
    if (step === nodesStep) return this.#listNodes(member);
    if (step === clusterStep) {
      const spec = { annotations: { name: "default", labels: this.clusterLabels } };
      return succeed(JSON.stringify({ spec, defaultAddressPool: [], subnetSize: 0 }));
    }
    if ((step === ownServicesStep || step === servicesStep) && this.gatewayLabels !== undefined) {
      const annotations = { name: gatewayName, labels: this.gatewayLabels };
      return succeed(JSON.stringify({ spec: { annotations, task: {} } }));
    }
    if (step === ownServicesStep && this.webEnvironment !== undefined) {
      const task = { container: { env: this.webEnvironment } };
      return succeed(
        JSON.stringify({ spec: { annotations: { name: webName, labels: {} }, task } }),
      );
    }
    if (step === networksStep)
      return succeed(this.networks.map((it) => JSON.stringify(it)).join("\n"));
    if (step.script.includes("node ps"))
      return succeed(this.tasks.map((task) => `${JSON.stringify(task)}\n`).join(""));
    if (step.script.includes("restart_swarmd")) return this.#restart(member, step);
    const dead = this.members.filter(({ pid }) => pid === 0);
    const asked = dead.filter(({ address }) => step.script.includes(` ${address}:4242`));
    return succeed(asked.map(({ address }) => `${factMark}silent ${address}:4242\n`).join(""));
  }

  #restart(member: FakeMember, { input }: Step): SshAnswer {
    const settings = input === undefined ? member.settings : Buffer.from(input).toString();
    this.restarts.push(member.name);
    member.pid = this.restarts.length + 1;
    const answer = this.onRestart(member, settings);
    if (answer !== undefined) return answer;
    member.settings = settings;
    return succeed(tellStatus(member));
  }

  #listNodes({ pid, role }: FakeMember): SshAnswer {
    if (role === "worker") {
      const error = { what: "cannot reach a manager", why: "this node is a worker" };
      return { exitCode: 6, output: "", errors: JSON.stringify({ error }) };
    }
    if (pid === 0 || !this.canListNodes()) return { exitCode: 6, output: "", errors: "no leader" };
    const joined = this.members.filter(
      ({ facts, name }) => facts["certificate"] !== "" || this.restarts.includes(name),
    );
    const nodes = joined.map(({ address, name, role, state, version }, index) => ({
      id: name,
      attachments: [],
      spec: { annotations: { labels: {} }, desiredRole: role.toUpperCase() },
      status: { state, addr: address },
      description: {
        hostname: name,
        engine: {
          plugins: [],
          labels: { [swarmdVersionLabel]: version, [reportedLabels.features]: this.features },
        },
      },
      ...(role === "manager" && {
        managerStatus: {
          addr: `${address}:4242`,
          leader: index === 0,
          reachability: state === "DOWN" ? "UNREACHABLE" : "REACHABLE",
        },
      }),
    }));
    return succeed(nodes.map((node) => `${JSON.stringify(node)}\n`).join(""));
  }
}

function succeed(output: string): SshAnswer {
  return { exitCode: 0, output, errors: "" };
}

function tellSurvey(member: FakeMember): string {
  const encoded = Buffer.from(member.settings).toString("base64");
  return tellFacts({
    hostname: member.name,
    swarmd: "swarmd swarmkit 0.1.0",
    unit: `ActiveState=${member.pid === 0 ? "failed" : "active"}`,
    identity: "yes",
    certificate: certificateOf(member),
    clock: undefined,
    "up-connection": `10.0.0.99 4000 ${member.address} 22`,
    "up-settings": encoded,
    "up-digest": encoded,
    "up-confirmed-digest": encoded,
    ...member.facts,
  });
}

function tellStatus(member: FakeMember): string {
  return tellFacts({
    pid: String(member.pid),
    state: member.pid === 0 ? "failed" : "active",
    digest: Buffer.from(member.settings).toString("base64"),
    certificate: certificateOf(member),
    version: `swarmd swarmkit ${member.version}`,
  });
}
