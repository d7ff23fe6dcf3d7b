// Performs the root CA changes of a cluster update: contacts external CAs, generates keys and cross-signs the new CA
// certificate. This takes seconds, so it runs before the update's transaction, following the plan from
// core/control/root-change.ts.
import { createPrivateKey } from "node:crypto";
import type { RootCA, UpdateClusterRequest } from "@swarmkit/proto/types";
import { planUpdate } from "../../../core/control/cluster-update.ts";
import type { ControlContext } from "../../../core/control/context.ts";
import type { AuthorityDemand, RootPlan } from "../../../core/control/root-change.ts";
import { type Outcome, refuse, succeed } from "../../../core/lib/outcome.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { normalizePem } from "../../../core/model/pem.ts";
import { toText } from "../../base/bytes-to-text.ts";
import type { Logger } from "../../base/log.ts";
import { exportKey } from "../../tls/export-key.ts";
import type { ServerIdentity } from "../../tls/server-identity.ts";
import { createRootAuthority, crossSign } from "../../tls/x509.ts";
import type { StoreClient } from "../store/store-client.ts";
import { findAuthorityFlaw } from "./external-authority.ts";
import { crossSignExternally } from "./external-cross-sign.ts";

export interface RootChangesOptions {
  readonly store: StoreClient;
  /** Returns the current client certificate for external CAs. */
  readonly identity: () => ServerIdentity;
  /** The wall clock, against which certificates are validated. */
  readonly wallNow: () => Millis;
  readonly log: Logger;
}

type Rotation = RootPlan["change"] & { readonly kind: "rotate" };

export class RootChanges {
  readonly #options: RootChangesOptions;

  constructor(options: RootChangesOptions) {
    this.#options = options;
  }

  /** Returns the root CA as it will be after the update, or undefined if the update does not affect it. */
  async prepare(
    request: UpdateClusterRequest,
    context: ControlContext,
  ): Promise<Outcome<RootCA> | undefined> {
    const planned = planUpdate(request, this.#options.store.view(), context);
    if (planned === undefined) return undefined;
    const { cluster, plan } = planned;
    for (const demand of plan.demands) {
      if (!(await this.#isMet(demand))) return refuseDemand(demand);
    }
    const { change } = plan;
    if (change.kind === "none") return succeed(cluster.rootCa);
    if (change.kind === "replace") return succeed(change.rootCa);
    const { forceRotate = 0 } = request.spec?.caConfig ?? {};
    return await this.#rotate(cluster.rootCa, change, forceRotate);
  }

  async #isMet({ authorities, rootPem }: AuthorityDemand): Promise<boolean> {
    const identity = { ...this.#options.identity(), rootPem: toText(rootPem) };
    for (const { url } of authorities) {
      const flaw = await findAuthorityFlaw(url, identity);
      if (flaw === undefined) return true;
      this.#options.log.warn("an external CA is unusable", { url, reason: flaw });
    }
    return false;
  }

  async #rotate(
    rootCa: RootCA,
    { next, signers }: Rotation,
    lastForcedRotation: number,
  ): Promise<Outcome<RootCA>> {
    const { caCert, caKey } = next ?? this.#createRoot();
    const signed = await this.#crossSign(rootCa, { caCert, caKey }, signers);
    if (!signed.ok) return signed;
    const crossSignedCaCert = normalizePem(Buffer.from(signed.value));
    const rootRotation = { caCert, caKey, crossSignedCaCert };
    return succeed({ ...rootCa, rootRotation, lastForcedRotation });
  }

  #createRoot(): { readonly caCert: Uint8Array; readonly caKey: Uint8Array } {
    const { certificatePem, key } = createRootAuthority(this.#options.wallNow());
    const caKey = Buffer.from(exportKey(key));
    return { caCert: Buffer.from(certificatePem), caKey };
  }

  /** Always signs with the current CA, even during a rotation, because that is the one that nodes trust. */
  async #crossSign(
    current: RootCA,
    next: { readonly caCert: Uint8Array; readonly caKey: Uint8Array },
    signers: Rotation["signers"],
  ): Promise<Outcome<string>> {
    const nextPem = toText(next.caCert);
    if (current.caKey.length > 0) {
      const key = createPrivateKey(Buffer.from(current.caKey));
      return succeed(crossSign({ certificatePem: toText(current.caCert), key }, nextPem));
    }
    const identity = { ...this.#options.identity(), rootPem: toText(current.caCert) };
    const authority = { certificatePem: nextPem, key: createPrivateKey(Buffer.from(next.caKey)) };
    const urls = signers.map(({ url }) => url);
    const answer = await crossSignExternally(urls, authority, identity);
    if (answer.kind === "signed") return succeed(answer.certificatePem);
    const message = `unable to generate a cross-signed certificate for root rotation: ${answer.reason}`;
    return refuse("internal", message);
  }
}

function refuseDemand({ whose }: AuthorityDemand): Outcome<never> {
  const message = `there must be at least one valid, reachable external CA corresponding to the ${whose} CA certificate`;
  return refuse("invalid-argument", message);
}
