// Decides which certificate each host is served with.
import { type CertificateRecord, certificateKey, certificateRecords } from "@swarmkit/spec/gateway";
import { earliest, type Millis } from "../lib/time.ts";
import { listRecords } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";

export class CertificateChooser {
  readonly records: ReadonlyMap<string, CertificateRecord>;
  readonly #now: Millis;
  /** By DNS name, which may be a wildcard. The certificate that expires last comes first. */
  readonly #uploaded = new Map<string, CertificateRecord[]>();

  constructor(view: ReadView, now: Millis) {
    this.records = listRecords(view, certificateRecords);
    this.#now = now;
    const uploaded = [...this.records.values()].filter(({ isUploaded }) => isUploaded);
    for (const record of uploaded.sort((left, right) => right.notAfter - left.notAfter)) {
      for (const name of record.hosts.split(",")) {
        this.#uploaded.set(name, [...(this.#uploaded.get(name) ?? []), record]);
      }
    }
  }

  /** Returns the valid uploaded certificate for a host. An exact name beats a wildcard, as it does in the proxy. */
  findUploaded(host: string): CertificateRecord | undefined {
    return this.#covering(host).find(({ notAfter }) => this.#now < notAfter);
  }

  findOrdered(host: string): CertificateRecord | undefined {
    return this.records.get(certificateKey({ isUploaded: false, name: host }));
  }

  /** An expired certificate is the last resort, because it tells a visitor more than a self-signed one. */
  choose(host: string): CertificateRecord | undefined {
    const ordered = this.findOrdered(host);
    const issued = ordered?.fingerprint === "" ? undefined : ordered;
    return this.findUploaded(host) ?? issued ?? this.#covering(host)[0];
  }

  /** Returns when the choice may change although the store does not. */
  nextChange(): Millis | undefined {
    const times = [...this.#uploaded.values()].flat().map(({ notAfter }) => notAfter);
    return earliest(times.filter((time) => time > this.#now));
  }

  #covering(host: string): readonly CertificateRecord[] {
    const names = [host, host.replace(/^[^.]*/, "*")];
    return names.flatMap((name) => this.#uploaded.get(name) ?? []);
  }
}
