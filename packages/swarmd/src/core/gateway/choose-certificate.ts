// Decides which certificate each host is served with.
import {
  type CertificateRecord,
  certificateKey,
  certificateRecords,
  isWildcardHost,
  wildcardOf,
} from "@swarmkit/spec/gateway";
import { earliest, type Millis } from "../lib/time.ts";
import { listRecords } from "../records/records.ts";
import { listRoutes } from "../routes/gateway.ts";
import type { ReadView } from "../store/types.ts";
import { findAcme } from "./certificate-store.ts";

export class CertificateChooser {
  readonly records: ReadonlyMap<string, CertificateRecord>;
  readonly #now: Millis;
  /** By DNS name, which may be a wildcard. The certificate that expires last comes first. */
  readonly #uploaded = new Map<string, CertificateRecord[]>();
  /** The current CA's certificates for the wildcards that have a route, by name. */
  readonly #shared = new Map<string, CertificateRecord>();

  constructor(view: ReadView, now: Millis) {
    this.records = listRecords(view, certificateRecords);
    this.#now = now;
    const uploaded = [...this.records.values()].filter(({ isUploaded }) => isUploaded);
    for (const record of uploaded.sort((left, right) => right.notAfter - left.notAfter)) {
      for (const name of record.hosts.split(",")) {
        this.#uploaded.set(name, [...(this.#uploaded.get(name) ?? []), record]);
      }
    }
    const { directoryUrl } = findAcme(view);
    for (const { host } of listRoutes(view)) {
      const record = isWildcardHost(host) ? this.#findIssued(host) : undefined;
      if (record?.directoryUrl === directoryUrl && now < sharingEnd(record))
        this.#shared.set(host, record);
    }
  }

  /** Returns the valid uploaded certificate for a host. An exact name beats a wildcard, as it does in the proxy. */
  findUploaded(host: string): CertificateRecord | undefined {
    return this.#covering(host).find(({ notAfter }) => this.#now < notAfter);
  }

  findOrdered(host: string): CertificateRecord | undefined {
    return this.records.get(certificateKey({ isUploaded: false, name: host }));
  }

  /** Returns the certificate of a routed wildcard that spares another host an order of its own. */
  findShared(host: string): CertificateRecord | undefined {
    return isWildcardHost(host) ? undefined : this.#shared.get(wildcardOf(host));
  }

  /**
   * A wildcard that has lost its route serves a host until the host has its own certificate. An expired certificate is
   * the last resort, because it tells a visitor more than a self-signed one.
   */
  choose(host: string): CertificateRecord | undefined {
    const issued = [host, wildcardOf(host)].flatMap((name) => this.#findIssued(name) ?? []);
    return (
      this.findUploaded(host) ??
      this.findShared(host) ??
      issued.find(({ notAfter }) => this.#now < notAfter) ??
      issued[0] ??
      this.#covering(host)[0]
    );
  }

  /** Returns when the choice may change although the store does not. */
  nextChange(): Millis | undefined {
    const expiries = [...this.records.values()].map(({ notAfter }) => notAfter);
    const times = [...expiries, ...[...this.#shared.values()].map(sharingEnd)];
    return earliest(times.filter((time) => time > this.#now));
  }

  #findIssued(host: string): CertificateRecord | undefined {
    const ordered = this.findOrdered(host);
    return ordered?.fingerprint === "" ? undefined : ordered;
  }

  #covering(host: string): readonly CertificateRecord[] {
    const names = [host, wildcardOf(host)];
    return names.flatMap((name) => this.#uploaded.get(name) ?? []);
  }
}

/** If a wildcard's renewal keeps failing, its hosts order their own certificates in the last sixth of its lifetime. */
export function sharingEnd({ notAfter, notBefore }: CertificateRecord): Millis {
  return notAfter - Math.round((notAfter - notBefore) / 6);
}
