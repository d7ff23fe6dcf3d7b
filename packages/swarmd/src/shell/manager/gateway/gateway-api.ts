// The Gateway API on the leader, independent of the protocol.
import type {
  AddCertificateRequest,
  AddCertificateResponse,
  ConfigureAcmeDnsRequest,
  ConfigureAcmeRequest,
  GetGatewayResponse,
  RemoveCertificateRequest,
  RenewCertificateRequest,
} from "@swarmkit/proto/types";
import { checkDnsRequest, configureDns } from "../../../core/gateway/dns-settings.ts";
import { describeGateway } from "../../../core/gateway/gateway-status.ts";
import {
  addCertificate,
  configureAcme,
  removeCertificate,
  renewCertificate,
} from "../../../core/gateway/requests.ts";
import { succeed } from "../../../core/lib/outcome.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { RefusalError, unwrap } from "../../base/refusal-error.ts";
import { exportKey } from "../../tls/export-key.ts";
import { createPrivateKey } from "../../tls/x509.ts";
import type { StoreClient } from "../store/store-client.ts";
import { thumbprintOf } from "./acme-session.ts";
import type { DnsProviders } from "./dns-providers.ts";
import { readCertificate, readCertificates } from "./read-certificate.ts";

/** Tolerates an issuer whose clock is ahead. */
const skewMs: Millis = 60_000;

export class GatewayApi {
  readonly #store: Pick<StoreClient, "readFresh" | "write">;
  readonly #wallNow: () => Millis;

  constructor(store: Pick<StoreClient, "readFresh" | "write">, wallNow: () => Millis) {
    this.#store = store;
    this.#wallNow = wallNow;
  }

  async get(): Promise<GetGatewayResponse> {
    return describeGateway(unwrap(await this.#store.readFresh()), this.#wallNow());
  }

  async configureAcme({ acme }: ConfigureAcmeRequest, author: string): Promise<object> {
    if (acme === undefined) throw new RefusalError("invalid-argument", "no settings were given");
    const roots = acme.rootsPem === "" ? [] : unwrap(readCertificates(acme.rootsPem));
    const settings = { ...acme, rootsPem: roots.join("") };
    const key = createPrivateKey();
    const newKey = { keyPem: exportKey(key), thumbprint: thumbprintOf(key) };
    return unwrap(await this.#store.write((tx) => configureAcme(tx, settings, newKey), author));
  }

  async configureDns(
    request: ConfigureAcmeDnsRequest,
    providers: Pick<DnsProviders, "check">,
    author: string,
  ): Promise<object> {
    const provider = unwrap(checkDnsRequest(unwrap(await this.#store.readFresh()), request));
    const obstacle = provider && (await providers.check(provider));
    if (obstacle !== undefined) throw new RefusalError("failed-precondition", obstacle);
    return unwrap(
      await this.#store.write((tx) => configureDns(tx, request, this.#wallNow()), author),
    );
  }

  async addCertificate(
    request: AddCertificateRequest,
    author: string,
  ): Promise<AddCertificateResponse> {
    const now = this.#wallNow();
    const { certificate, warnings } = unwrap(readCertificate(request, now));
    if (certificate.notBefore > now + skewMs) {
      const from = new Date(certificate.notBefore).toISOString();
      throw new RefusalError("invalid-argument", `the certificate is not valid until ${from}`);
    }
    const written = await this.#store.write((tx) => {
      const added = addCertificate(tx, request.name, certificate);
      if (!added.ok) return added;
      return succeed(describeGateway(tx, now).certificates.find(({ id }) => id === added.value));
    }, author);
    return { certificate: unwrap(written), warnings };
  }

  async removeCertificate({ name }: RemoveCertificateRequest, author: string): Promise<object> {
    return unwrap(await this.#store.write((tx) => removeCertificate(tx, name), author));
  }

  async renewCertificate({ host }: RenewCertificateRequest, author: string): Promise<object> {
    return unwrap(
      await this.#store.write((tx) => renewCertificate(tx, host, this.#wallNow()), author),
    );
  }
}
