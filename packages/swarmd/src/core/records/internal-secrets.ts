// Secrets that only the managers use. The API treats them as nonexistent, so they cannot be read, changed or mounted.

import type { Secret } from "@swarmkit/proto/types";
import { decodeUtf8, encodeUtf8 } from "@swarmkit/spec/template";
import { assert } from "../lib/assert.ts";
import { emptyAnnotations, emptyMeta } from "../model/empty.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";

/** Looks up a secret on behalf of an API client. */
export function findUserSecret(view: ReadView, id: string): Secret | undefined {
  const secret = view.get("secret", id);
  return secret?.internal ? undefined : secret;
}

export function readInternalSecret(view: ReadView, name: string): string | undefined {
  const secret = view.get("secret", name);
  return secret && decodeUtf8(secret.spec.data);
}

/** `name` is also the ID. It must contain a slash, which the names of users' secrets cannot. */
export function putInternalSecret(tx: WriteTransaction, name: string, text: string): void {
  const spec = { annotations: { ...emptyAnnotations, name }, data: encodeUtf8(text) };
  const old = tx.get("secret", name);
  const written = old
    ? tx.update("secret", { ...old, spec })
    : tx.create("secret", { id: name, meta: emptyMeta, spec, internal: true });
  assert(written.ok, `cannot write secret ${name}`);
}

export function removeInternalSecret(tx: WriteTransaction, name: string): void {
  if (tx.get("secret", name) !== undefined) tx.remove("secret", name);
}
