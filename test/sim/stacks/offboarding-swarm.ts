import { createHash, randomBytes } from "node:crypto";
import type { Cluster, UpdateClusterRequest } from "../../../packages/proto/gen/types.ts";
import { getCodec } from "../../../packages/proto/src/index.ts";
import type { Provenance } from "../../../packages/spec/src/access/index.ts";
import { statusRecords } from "../../../packages/spec/src/backups/index.ts";
import { detectOffboardings } from "../../../packages/spec/src/problems/detect/detect-offboardings.ts";
import type { SwarmFacts } from "../../../packages/spec/src/problems/swarm-facts.ts";
import { RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import { runSwarmctl } from "../../../packages/swarmctl/src/testing/run-swarmctl.ts";
import { authenticate } from "../../../packages/swarmd/src/core/access/authenticate.ts";
import * as status from "../../../packages/swarmd/src/core/backups/backup-status.ts";
import * as repository from "../../../packages/swarmd/src/core/backups/repository.ts";
import { getCluster, listClusters } from "../../../packages/swarmd/src/core/control/clusters.ts";
import {
  listResources,
  removeResource,
} from "../../../packages/swarmd/src/core/control/resources.ts";
import { assert } from "../../../packages/swarmd/src/core/lib/assert.ts";
import type { Outcome } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { localPrincipal } from "../../../packages/swarmd/src/core/model/principal.ts";
import { addReceiver } from "../../../packages/swarmd/src/core/notify/receivers.ts";
import {
  offboardUser,
  planOffboarding,
  reopenRemovals,
} from "../../../packages/swarmd/src/core/offboarding/offboard.ts";
import { changeRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import type { WriteTransaction } from "../../../packages/swarmd/src/core/store/types.ts";
import { provenanceOf } from "../../../packages/swarmd/src/core/users/issued.ts";
import { createLink, useLink } from "../../../packages/swarmd/src/core/users/links.ts";
import { logInWithToken } from "../../../packages/swarmd/src/core/users/login.ts";
import { addLoginRule } from "../../../packages/swarmd/src/core/users/login-rules.ts";
import * as users from "../../../packages/swarmd/src/core/users/users.ts";
import { unwrap } from "../../../packages/swarmd/src/shell/base/refusal-error.ts";
import { hashOf } from "../../../packages/swarmd/src/shell/identity/join/hash.ts";
import { aCluster, testEpoch } from "../../../packages/swarmd/src/testing/builders.ts";
import { ControlCaller } from "../../../packages/swarmd/src/testing/control-caller.ts";

const digest = (text: string) => createHash("sha256").update(text).digest("hex");
export const newKey = () => randomBytes(32).toString("hex");
const newPem = () => Buffer.from(newKey());
export const newRotation = () => ({
  caCert: newPem(),
  caKey: newPem(),
  crossSignedCaCert: newPem(),
});
const issuer = "https://id.example.test";

type Handler = (
  request: never,
  tx: WriteTransaction,
  context: never,
  by: Provenance,
) => Outcome<unknown>;

export class Swarm extends ControlCaller {
  readonly files = new Map<string, Uint8Array>();
  /** The state that each backup has saved, with the kit that opens it. */
  readonly saved: { location: string; password: string; secrets: string[] }[] = [];
  rotations = 0;

  constructor() {
    super();
    const joinTokens = { worker: "SWMTKN-1-x-worker", manager: "SWMTKN-1-x-manager" };
    this.add("cluster", aCluster({ rootCa: { caCert: newPem(), caKey: newPem(), joinTokens } }));
  }

  get view() {
    return this.store.view();
  }

  get cluster(): Cluster {
    const [cluster] = this.view.find("cluster", { by: "all" });
    assert(cluster !== undefined, "the constructor has added the cluster");
    return cluster;
  }

  /** What must be replaced. */
  get secrets(): string[] {
    const { caKey, joinTokens, rootRotation } = this.cluster.rootCa;
    const keys = [caKey, rootRotation?.caKey ?? caKey].map((it) => Buffer.from(it).toString());
    return [...keys, joinTokens.worker, joinTokens.manager];
  }

  get problems(): number {
    return detectOffboardings({ state: this.view } as unknown as SwarmFacts).length;
  }

  who(keyId?: string) {
    return keyId ? authenticate(this.view, keyId, testEpoch) : localPrincipal;
  }

  serve(handler: Handler, request: object, keyId?: string) {
    const principal = this.who(keyId);
    if (principal.kind === "guest") throw new RpcError("PERMISSION_DENIED", principal.reason);
    const context = { ...this.context, hash: hashOf, principal, randomBytes, wallNow: testEpoch };
    const result = this.write((tx) =>
      handler(request as never, tx, context as never, provenanceOf(tx, principal)),
    );
    if (result.ok) return result.value;
    throw new RpcError(
      result.code.toUpperCase().replace("-", "_") as RpcError["status"],
      result.message,
    );
  }

  changeCluster(parts: object, rootCa: object = {}): void {
    const { cluster } = this;
    const changed = { ...cluster, ...parts, rootCa: { ...cluster.rootCa, ...rootCa } };
    this.change((tx) => tx.update("cluster", changed));
  }

  addUser(name: string, by?: string, grant: object = { role: "admin" }, add = users.addUser) {
    const keyId = newKey();
    this.serve(add, getCodec("AddUserRequest").create({ name, keyId, grant }), by);
    return keyId;
  }

  addKey(name: string, by?: string): string {
    return this.addUser(name, by, undefined, users.addUserKey);
  }

  /** Returns the link's token. */
  invite(name: string, by?: string): string {
    const token = newKey();
    this.serve(createLink, { name, digest: token, isInvitation: true }, by);
    return token;
  }

  useLink(token: string): string {
    const keyId = newKey();
    this.serve(useLink, { digest: token, keyId });
    return keyId;
  }

  addRule(name: string, by?: string): void {
    const grant = { role: "admin" };
    const rule = { name, kind: "people", issuer, clientId: "c", claims: { groups: name }, grant };
    this.serve(addLoginRule, { rule: getCodec("LoginRule").create(rule) }, by);
  }

  addReceiver(name: string, by?: string): void {
    const request = { name, format: "json", url: "https://hook.example.test" };
    this.serve(addReceiver, getCodec("AddReceiverRequest").create(request), by);
  }

  logIn(sub: string, group: string, more: object = {}): string {
    const keyId = newKey();
    const nonce = `swarmkit:${this.cluster.id}:${keyId}`;
    const person = { sub, email: `${sub}@example.test`, email_verified: true, groups: [group] };
    const claims = { iss: issuer, aud: "c", iat: testEpoch / 1000, nonce, ...person, ...more };
    this.serve(logInWithToken, { claims, keyId, rule: "", digest });
    return keyId;
  }

  /** A repository's ID is its location's name. */
  enableBackups(name: string, given: object = {}, hasConsent = true) {
    const location = `/${name}`;
    this.serve((_, tx) => {
      const kit = { ...repository.ensureDefaults(tx, location, newKey()), SWARM_ID: "s", ...given };
      status.enableBackups(tx, { ...kit, RESTIC_REPOSITORY: location }, testEpoch, name);
      return reopenRemovals(tx, hasConsent) ?? succeed({});
    }, {});
    this.backUp();
    return unwrap(repository.findKit(this.view));
  }

  backUp(): void {
    const kit = repository.findKit(this.view);
    if (!kit.ok) return;
    const { RESTIC_PASSWORD: password = "", RESTIC_REPOSITORY: location = "" } = kit.value;
    const secrets = [...this.secrets, ...repository.listPasswords(this.view)];
    this.saved.push({ location, password, secrets });
    const { requested: served } = status.findStatus(this.view, "@swarm");
    const outcome = { served, savedAt: testEpoch, repositoryId: location.slice(1) };
    this.change((tx) => changeRecord(tx, statusRecords, "@swarm", outcome));
  }

  /** What the swarm does between two requests. A backup at every chance shows any secret that it could leak. */
  settle(): void {
    const { rootRotation } = this.cluster.rootCa;
    if (rootRotation && this.view.find("node", { by: "all" }).length === 0)
      this.changeCluster({}, { ...rootRotation, rootRotation: undefined });
    this.backUp();
  }

  /** The request with the number `cut` is served, and its response is lost. */
  ctl(
    line: string,
    { by = "", cut = -1, answer = undefined, more = {}, command = "user offboard" } = {},
  ) {
    const served = {
      PlanOffboarding: planOffboarding,
      OffboardUser: offboardUser,
      RevokeUser: users.revokeUser,
      ListResources: listResources,
      RemoveResource: removeResource,
      ListClusters: listClusters,
      GetCluster: getCluster,
      GetRecoveryKit: repository.getRecoveryKit,
      DisableBackups: repository.disableBackups,
      RunBackup: status.runBackup,
      UpdateCluster: ({ spec = this.cluster.spec }: UpdateClusterRequest, tx: WriteTransaction) => {
        this.rotations += 1;
        const rootCa = { ...this.cluster.rootCa, rootRotation: newRotation() };
        return succeed(tx.update("cluster", { ...this.cluster, spec, rootCa }) && {});
      },
    };
    let count = 0;
    const handlers = Object.entries(served).map(([name, handler]) => [
      name,
      (request: object) => {
        const response = this.serve(handler, request, by);
        if (name !== "UpdateCluster" && name !== "OffboardUser") this.settle();
        if (count++ === cut) throw new RpcError("INTERNAL", "the connection was cut");
        return response;
      },
    ]);
    const options = { handlers: { ...Object.fromEntries(handlers), ...more }, files: this.files };
    return runSwarmctl(`${command} ${line}`, {
      ...options,
      ...(answer !== undefined && { answer }),
    });
  }
}
