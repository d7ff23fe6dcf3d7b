// The parts of notifications that need I/O or a URL parser.
import type { AddReceiverRequest } from "@swarmkit/proto/types";
import { findCluster } from "@swarmkit/spec/swarm-state";
import type { IdSource } from "../../../core/lib/ids.ts";
import { authorOf } from "../../../core/model/author.ts";
import type { Principal } from "../../../core/model/principal.ts";
import type { Delivery, DeliveryResult } from "../../../core/notify/courier.ts";
import { addReceiver, findReceiver, recordAcceptedSample } from "../../../core/notify/receivers.ts";
import { type Notice, urlSecretOf } from "../../../core/notify/records.ts";
import { readInternalSecret } from "../../../core/records/internal-secrets.ts";
import type { WriteTransaction } from "../../../core/store/types.ts";
import { provenanceOf } from "../../../core/users/issued.ts";
import type { Logger } from "../../base/log.ts";
import { RefusalError, unwrap } from "../../base/refusal-error.ts";
import type { StoreClient } from "../store/store-client.ts";
import { addLogLines, type LogSources } from "./add-log-lines.ts";
import { toRequest } from "./formats.ts";
import { send } from "./send.ts";

const urlLengthMax = 2048;

export interface NotifyApiOptions extends LogSources {
  readonly store: StoreClient;
  readonly ids: IdSource;
  readonly log: Logger;
}

export class NotifyApi {
  readonly #options: NotifyApiOptions;

  constructor(options: NotifyApiOptions) {
    this.#options = options;
  }

  async add(request: AddReceiverRequest, principal: Principal): Promise<object> {
    const { ids, store } = this.#options;
    const { format, url } = request;
    // The parser would silently join several lines.
    const target = url.length > urlLengthMax || /\s/.test(url) ? null : URL.parse(url);
    if (target === null || !/^https?:$/.test(target.protocol))
      throw new RefusalError(
        "invalid-argument",
        `the URL is invalid; give one http:// or https:// URL of at most ${urlLengthMax} characters`,
      );
    if (!hasValidCredentials(target))
      throw new RefusalError(
        "invalid-argument",
        "the URL's user name or password has invalid percent-encoding; write a literal % as %25",
      );
    if (format === "alertmanager" && target.pathname === "/") target.pathname = "/api/v2/alerts";
    const complete = { ...request, url: target.href };
    const add = (tx: WriteTransaction) =>
      addReceiver(complete, tx, { ids, now: Date.now() }, provenanceOf(tx, principal));
    return unwrap(await store.write(add, authorOf(principal)));
  }

  async test(name: string, signal: AbortSignal): Promise<object> {
    const { ids, store } = this.#options;
    const receiver = unwrap(findReceiver(unwrap(await store.readFresh()), name));
    const sample: Notice = {
      id: ids(),
      kind: "test",
      name,
      severity: "warning",
      title: "This is a test of the swarm's notifications",
      reasons: [
        {
          why: `an administrator ran 'swarmctl notify test ${name}'`,
          remedy: "no action is needed",
        },
      ],
      openedAt: Date.now(),
      closedAt: 0,
    };
    const { error } = await this.deliver({ receiver, messageId: ids(), notices: [sample] }, signal);
    const { id } = receiver;
    if (error === "")
      return unwrap(await store.write((tx) => recordAcceptedSample({ id, name }, tx, Date.now())));
    const remedy = "check the URL and the format, and that the leader can reach the receiver";
    throw new RefusalError(
      "failed-precondition",
      `receiver ${name} did not accept the sample: ${error}; ${remedy}`,
    );
  }

  /** Sends nothing unless a quorum confirms that this manager is still the leader. */
  async deliver(delivery: Delivery, signal: AbortSignal): Promise<DeliveryResult> {
    const { log, store } = this.#options;
    const notices = await addLogLines(delivery, store.view(), this.#options, signal);
    const fresh = await store.readFresh();
    if (!fresh.ok) return { error: "the leader has no quorum" };
    const url = readInternalSecret(fresh.value, urlSecretOf(delivery.receiver.id));
    if (url === undefined) return { error: "the receiver has no URL" };
    try {
      const swarmId = findCluster(fresh.value)?.id ?? "";
      const request = toRequest({ ...delivery, notices }, swarmId, Date.now());
      return await send(url, request, process.env, signal);
    } catch (error) {
      log.warn("cannot format a notification", { error });
      return { error: "the stored message is damaged", isRejected: true };
    }
  }
}

/** The URL parser accepts any percent sign, but every request decodes the credentials. */
function hasValidCredentials({ password, username }: URL): boolean {
  try {
    decodeURIComponent(`${username}:${password}`);
    return true;
  } catch {
    return false;
  }
}
