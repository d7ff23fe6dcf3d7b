// Applies the parts of session messages that concern the node itself: managers, role, certificate and CA certificate.
import type { SessionMessage } from "@swarmkit/proto/types";
import type { Logger } from "../base/log.ts";
import type { CertificateRenewer } from "../identity/certificate-renewer.ts";
import type { IdentityKeeper } from "../identity/identity-keeper.ts";
import type { SecurityConfig } from "../identity/security-config.ts";
import type { Remotes } from "./remotes.ts";

export interface SessionUpdatesOptions {
  readonly security: SecurityConfig;
  readonly keeper: Pick<IdentityKeeper, "adoptRoot">;
  readonly renewer: Pick<CertificateRenewer, "expectRole" | "force">;
  readonly remotes: Pick<Remotes, "observe" | "weigh">;
  readonly log: Logger;
}

export class SessionUpdates {
  readonly #options: SessionUpdatesOptions;
  /** The certificate that the swarm has asked this node to replace. */
  #rejectedPem: string | undefined;
  #isManagerWanted = false;

  constructor(options: SessionUpdatesOptions) {
    this.#options = options;
  }

  /** Whether both the current and the desired role are manager, according to the latest message. */
  get isManagerWanted(): boolean {
    return this.#isManagerWanted;
  }

  observe(message: SessionMessage): void {
    const { log, remotes } = this.#options;
    const peers = message.managers.flatMap(({ peer }) => (peer === undefined ? [] : [peer]));
    remotes.weigh(message.managers);
    remotes.observe(peers).catch((error: Error) => {
      log.warn("failed to save the list of managers", { reason: error.message });
    });
    if (message.RootCA.length > 0) this.#observeRoot(message.RootCA);
    if (message.node !== undefined) this.#observeNode(message.node);
  }

  #observeRoot(bytes: Uint8Array): void {
    const { keeper, log, security } = this.#options;
    if (Buffer.from(security.identity.rootPem).equals(bytes)) return;
    keeper.adoptRoot(bytes).catch((error: Error) => {
      log.warn("failed to save the swarm's new CA certificate", { reason: error.message });
    });
  }

  #observeNode({ certificate, role, spec }: NonNullable<SessionMessage["node"]>): void {
    const { renewer, security } = this.#options;
    renewer.expectRole(spec.desiredRole, role === spec.desiredRole);
    this.#isManagerWanted = role === "MANAGER" && spec.desiredRole === "MANAGER";
    if (certificate.status.state !== "ROTATE") return;
    // The state stays ROTATE until the renewal request arrives, and returns to it on the next CA rotation.
    const { certificatePem } = security.identity;
    if (certificatePem !== this.#rejectedPem) renewer.force();
    this.#rejectedPem = certificatePem;
  }
}
