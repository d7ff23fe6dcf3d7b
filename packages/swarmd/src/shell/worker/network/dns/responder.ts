// Answers one DNS query, either from the swarm's names or by forwarding it upstream.
import type { Socket } from "node:dgram";
import type { Packet } from "dns-packet";
import { answerQuestion, readReversed } from "../../../../core/network/answer-question.ts";
import { chooseUpstream, type DnsProfile } from "../../../../core/network/dns-upstream.ts";
import type { Names } from "../../../../core/network/names.ts";
import {
  readQuery,
  responseCodes,
  type Transport,
  writeAnswer,
  writeError,
} from "../../../dns/dns-message.ts";
import { pathName } from "../paths/path-queries.ts";
import type { ContainerRedirects } from "./container-redirects.ts";
import type { EngineResolvers } from "./engine-resolvers.ts";
import { askHostResolvers } from "./host-resolvers.ts";

const forwardedQueriesMax = 2048;

/** The origin of a query. */
export interface DnsClient {
  readonly address: string;
  readonly transport: Transport;
  /** The overlay network's namespace. */
  readonly namespace: string;
  /** The server's UDP socket in that network. */
  readonly socket: Socket;
}

export interface ResponderOptions {
  readonly names: () => Names;
  readonly containers: Pick<ContainerRedirects, "find">;
  readonly engines: Pick<EngineResolvers, "ask" | "isEcho">;
  readonly profileOf: (taskId: string) => DnsProfile | undefined;
}

export class Responder {
  readonly #options: ResponderOptions;
  readonly #forwarded = new Set<Promise<unknown>>();
  #questions = 0;

  constructor(options: ResponderOptions) {
    this.#options = options;
  }

  /** The total number of queries received. */
  get questions(): number {
    return this.#questions;
  }

  /** Resolves when all currently forwarded queries have completed. */
  async finish(): Promise<void> {
    await Promise.all(this.#forwarded);
  }

  /** Returns undefined if the message is not a query. */
  async respond(bytes: Buffer, client: DnsClient): Promise<Buffer | undefined> {
    const { containers, engines, profileOf } = this.#options;
    const { address, transport } = client;
    const query = readQuery(bytes);
    const [question] = query?.questions ?? [];
    if (query === undefined || question === undefined) return undefined;
    if (question.name === pathName) return writeAnswer(query, [], transport);
    this.#questions += 1;
    const names = this.#options.names();
    const container = containers.find(address);
    const scope = names.scopeOf(container?.endpoints.map((own) => own.address) ?? [address]);
    const records = answerQuestion(names, question, scope);
    if (records !== undefined) return writeAnswer(query, records, transport);
    const upstream = chooseUpstream({
      profile: profileOf(scope.endpoint?.taskId ?? ""),
      isRedirected: container !== undefined && !engines.isEcho(bytes, container),
      isInternal: scope.isInternal,
      isOnIngress: names.isOnIngress(readReversed(question.name) ?? question.name, scope),
    });
    if (upstream === "none") return writeError(query, responseCodes.nameError);
    if (upstream === "next-server") return writeError(query, responseCodes.refused);
    return await this.#forward(query, () =>
      upstream === "engine" && container !== undefined
        ? engines.ask(bytes, transport, { ...client, container })
        : askHostResolvers(bytes, transport),
    );
  }

  async #forward(query: Packet, ask: () => Promise<Buffer | undefined>): Promise<Buffer> {
    const asking = this.#forwarded.size < forwardedQueriesMax ? ask() : undefined;
    if (asking !== undefined) this.#forwarded.add(asking);
    const response = await asking?.finally(() => this.#forwarded.delete(asking));
    return response ?? writeError(query, responseCodes.serverFailure);
  }
}
