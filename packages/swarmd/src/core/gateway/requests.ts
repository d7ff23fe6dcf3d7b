// Handles the requests that change the ACME settings and the certificates.
import type { AcmeSettings } from "@swarmkit/proto/types";
import {
  acmeKey,
  acmeRecords,
  certificateKey,
  certificateRecords,
  noCertificate,
  parseRouteHost,
} from "@swarmkit/spec/gateway";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import { putInternalSecret } from "../records/internal-secrets.ts";
import { findRecord, listRecords, putRecord } from "../records/records.ts";
import { findGateway, listRoutes } from "../routes/gateway.ts";
import type { WriteTransaction } from "../store/types.ts";
import {
  accountKeySecret,
  deleteCertificate,
  findAcme,
  type ParsedCertificate,
  putCertificate,
} from "./certificate-store.ts";
import { CertificateChooser } from "./choose-certificate.ts";
import { explainWildcard } from "./explain-failure.ts";
import { changeOrder } from "./order-steps.ts";
import { canOrder } from "./plan-orders.ts";

const uploadsMax = 1000;

export interface AccountKey {
  readonly keyPem: string;
  readonly thumbprint: string;
}

/** `newKey` is used only if the swarm has no account key yet. */
export function configureAcme(
  tx: WriteTransaction,
  settings: AcmeSettings,
  newKey: AccountKey,
): Outcome<object> {
  const refusal = checkSettings(settings);
  if (refusal !== undefined) return refusal;
  const old = findAcme(tx);
  const { directoryUrl, email, rootsPem } = settings;
  if (old.thumbprint === "") putInternalSecret(tx, accountKeySecret, newKey.keyPem);
  const thumbprint = old.thumbprint || newKey.thumbprint;
  const isSame =
    old.directoryUrl === directoryUrl && old.email === email && old.rootsPem === rootsPem;
  if (isSame && old.thumbprint !== "") return succeed({});
  const revision = old.revision + 1;
  putRecord(tx, acmeRecords, acmeKey, {
    ...old,
    ...settings,
    thumbprint,
    revision,
    pausedUntil: 0,
  });
  return succeed({});
}

function checkSettings({ directoryUrl, email }: AcmeSettings): Refusal | undefined {
  if (directoryUrl !== "" && !/^https:\/\/[^\s/@]+(?:\/\S*)?$/.test(directoryUrl)) {
    return refuse(
      "invalid-argument",
      "the ACME directory must be an https:// URL without a password",
    );
  }
  if (email !== "" && !/^[^\s@,?\p{Cc}]{1,64}@[^\s@,?\p{Cc}]{1,253}$/u.test(email)) {
    return refuse("invalid-argument", `${JSON.stringify(email)} is not an email address`);
  }
  return undefined;
}

export function addCertificate(
  tx: WriteTransaction,
  name: string,
  certificate: ParsedCertificate,
): Outcome<string> {
  if (!/^[a-zA-Z0-9][\w.-]{0,63}$/.test(name)) {
    const remedy = "use up to 64 letters, digits, dots, hyphens and underscores";
    return refuse(
      "invalid-argument",
      `invalid certificate name ${JSON.stringify(name)}; ${remedy}`,
    );
  }
  const record = { ...noCertificate, name: name.toLowerCase(), isUploaded: true };
  const key = certificateKey(record);
  const others = [...listRecords(tx, certificateRecords)].filter(
    ([other, { isUploaded }]) => isUploaded && other !== key,
  );
  if (others.length >= uploadsMax) {
    return refuse(
      "resource-exhausted",
      `a swarm can have at most ${uploadsMax} uploaded certificates`,
    );
  }
  putCertificate(tx, record, certificate);
  return succeed(key);
}

export function removeCertificate(tx: WriteTransaction, name: string): Outcome<object> {
  const key = certificateKey({ name: name.toLowerCase(), isUploaded: true });
  if (findRecord(tx, certificateRecords, key) === undefined) {
    const isOrdered = findRecord(
      tx,
      certificateRecords,
      certificateKey({ name, isUploaded: false }),
    );
    const why = "it is deleted automatically once it has expired and no route uses it";
    return isOrdered
      ? refuse("failed-precondition", `certificate ${name} was ordered from the CA: ${why}`)
      : refuse("not-found", `uploaded certificate ${name} not found`);
  }
  deleteCertificate(tx, key);
  return succeed({});
}

export function renewCertificate(tx: WriteTransaction, text: string, now: Millis): Outcome<object> {
  const parsed = parseRouteHost(text);
  const host = parsed.ok ? parsed.value : text;
  if (!listRoutes(tx).some((route) => route.host === host)) {
    return refuse("not-found", `no route has the host ${host}`);
  }
  const acme = findAcme(tx);
  if (findGateway(tx) === undefined || acme.directoryUrl === "") {
    const remedy = "run 'swarmctl gateway enable --email ADDRESS'";
    return refuse("failed-precondition", `the swarm does not order certificates; ${remedy}`);
  }
  const chooser = new CertificateChooser(tx, now);
  const uploaded = chooser.findUploaded(host);
  if (uploaded !== undefined) {
    const what = `${host} uses the uploaded certificate ${uploaded.name}`;
    return refuse("failed-precondition", `${what}: upload a new one under that name, or remove it`);
  }
  const shared = chooser.findShared(host);
  if (shared !== undefined)
    return refuse(
      "failed-precondition",
      `${host} uses the certificate ${shared.name}; renew that one`,
    );
  if (!canOrder(acme, host)) return refuse("failed-precondition", explainWildcard(acme));
  changeOrder(tx, host, { isRenewalRequested: true, nextAttemptAt: 0 });
  putRecord(tx, acmeRecords, acmeKey, { ...acme, pausedUntil: 0 });
  return succeed({});
}
