// The services that only the leader provides, such as the dispatcher, the log broker and the CA. Each one
// performs I/O. Logic that needs only the store and a timer is a component (core/leader/components.ts).

import { randomBytes } from "node:crypto";
import type {
  HeldPort,
  MovedRoute,
  NewPath,
  NewPort,
  PathAnswer,
  UnusedData,
} from "@swarmkit/spec/admission";
import { Autoscaler } from "../../../core/autoscale/autoscaler.ts";
import { RepositoryPlanner } from "../../../core/backups/repository-planner.ts";
import { SnapshotSchedule } from "../../../core/backups/snapshot-schedule.ts";
import { lockDelayMs, VolumeManager } from "../../../core/csi/volume-manager.ts";
import { CertificateOrders } from "../../../core/gateway/certificate-orders.ts";
import { readDnsProvider } from "../../../core/gateway/dns-settings.ts";
import { ImageWatcher } from "../../../core/image-updates/image-watcher.ts";
import type { IdSource } from "../../../core/lib/ids.ts";
import type { Load } from "../../../core/lib/load.ts";
import type { Prng } from "../../../core/lib/prng.ts";
import type { ClusterMember } from "../../../core/model/cluster-member.ts";
import { NodeGroupPlanner } from "../../../core/node-groups/node-group-planner.ts";
import { Notifier } from "../../../core/notify/notifier.ts";
import { restoreRecordsAfter } from "../../../core/restore/record-fates.ts";
import type { Commit } from "../../../core/store/types.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { hashOf } from "../../identity/join/hash.ts";
import { findCertificateExpiry } from "../../identity/node-identity.ts";
import type { SecurityConfig } from "../../identity/security-config.ts";
import type { StoragePlugins } from "../../plugins/csi/storage-plugins.ts";
import { exportKey } from "../../tls/export-key.ts";
import { createPrivateKey } from "../../tls/x509.ts";
import { CaApi } from "../api/ca-api.ts";
import { ConnectionDrainApi } from "../api/connection-drain-api.ts";
import { DispatcherApi, type DispatcherApiOptions } from "../api/dispatcher-api.ts";
import { callNode } from "../api/engine-api.ts";
import { ExchangeApi } from "../api/exchange-api.ts";
import type { ImageApi } from "../api/image-api.ts";
import { ImageCheckApi } from "../api/image-check-api.ts";
import { LeaseApi } from "../api/lease-api.ts";
import { LogApi } from "../api/log-api.ts";
import { LogSearchApi } from "../api/log-search-api.ts";
import { probeRoutes } from "../api/probe-routes.ts";
import { ProblemApi } from "../api/problem-api.ts";
import { SnapshotApi } from "../api/snapshot-api.ts";
import { UsageApi } from "../api/usage-api.ts";
import type { RepositoryServices } from "../backups/job-context.ts";
import { RepositoryApi } from "../backups/repository-api.ts";
import { CertificateSigner } from "../ca/certificate-signer.ts";
import { AcmeClient } from "../gateway/acme-client.ts";
import { DnsProviders } from "../gateway/dns-providers.ts";
import { PullAheadApi } from "../images/pull-ahead-api.ts";
import { awaitProtection, type KeepingNode } from "../local-data/await-protection.ts";
import { CopyService } from "../local-data/copy-service.ts";
import { inspectPorts } from "../local-data/inspect-ports.ts";
import type { CallNode } from "../local-data/node-volumes.ts";
import { inspectPaths, requestReports } from "../local-data/request-reports.ts";
import { createSurveyRunner } from "../local-data/survey-paths.ts";
import { NodeGroupApi } from "../node-groups/node-group-api.ts";
import { NotifyApi } from "../notify/notify-api.ts";
import type { ServiceFacts } from "../service-facts.ts";
import { createSnapshotSaver } from "../snapshots/scheduled-snapshots.ts";
import type { StoreClient } from "../store/store-client.ts";
import { JobRunner } from "./job-runner.ts";
import { performVolumeCall } from "./volume-calls.ts";

/** Starts and stops with each period of leadership, and receives every commit in between. */
interface LeaderService {
  start(): void;
  handle(commit: Commit): void;
  stop(): void;
}

export interface LeaderServicesOptions extends Pick<RepositoryServices, "blobs" | "paths"> {
  readonly store: StoreClient;
  readonly security: SecurityConfig;
  readonly clock: Clock;
  readonly ids: IdSource;
  readonly prng: Prng;
  readonly log: Logger;
  /** Returns the current managers that agents can connect to. */
  readonly managers: () => readonly ClusterMember[];
  readonly secrets: DispatcherApiOptions["secrets"];
  readonly storagePlugins: StoragePlugins;
  readonly facts: ServiceFacts;
  readonly images: ImageApi;
  readonly backupDirectory: string;
  readonly providerDirectory: string;
  /** Whether this manager has just recovered from quorum loss. */
  readonly isRecovered: boolean;
}

export class LeaderServices implements LeaderService {
  readonly dispatcher: DispatcherApi;
  readonly leases: LeaseApi;
  readonly logs: LogApi;
  readonly logSearch: LogSearchApi;
  readonly ca: CaApi;
  readonly drains: ConnectionDrainApi;
  readonly exchanges: ExchangeApi;
  readonly usage: UsageApi;
  readonly backups: SnapshotApi;
  readonly repository: RepositoryApi;
  readonly images: ImageApi;
  readonly imageChecks: ImageCheckApi;
  readonly pullAhead: PullAheadApi;
  readonly notify: NotifyApi;
  readonly problems: ProblemApi;
  readonly nodeGroups: NodeGroupApi;
  readonly dnsProviders: DnsProviders;
  readonly inspectPaths: (paths: readonly NewPath[]) => Promise<readonly PathAnswer[]>;
  readonly probeRoutes: (routes: readonly MovedRoute[]) => Promise<readonly MovedRoute[]>;
  readonly inspectPorts: (ports: readonly NewPort[]) => Promise<readonly HeldPort[]>;
  readonly requestReports: (unused: readonly UnusedData[]) => Promise<readonly string[]>;
  readonly awaitProtection: (nodes: readonly KeepingNode[]) => ReturnType<typeof awaitProtection>;
  readonly #store: StoreClient;
  readonly #ids: IdSource;
  readonly #log: Logger;
  #isRecovered: boolean;
  readonly #all: readonly LeaderService[];

  constructor(options: LeaderServicesOptions) {
    const { store, security, clock, ids, log } = options;
    const { nodeId } = security.identity;
    this.#store = store;
    this.#ids = ids;
    this.#log = log;
    this.#isRecovered = options.isRecovered;
    this.dispatcher = new DispatcherApi({ ...options, nodeId });
    this.leases = new LeaseApi(store, clock);
    this.logs = new LogApi({ store, clock, ids });
    this.ca = new CaApi({ store, ids });
    this.drains = new ConnectionDrainApi(store);
    this.exchanges = new ExchangeApi({ store, clock, ids });
    const callOverExchange: CallNode = (id, call, signal) =>
      callNode(id, call, (requests) => this.exchanges.request(requests, signal));
    this.usage = new UsageApi({ store, clock, callNode: callOverExchange });
    const signer = new CertificateSigner({
      store,
      clock,
      log,
      wallNow: Date.now,
      identity: () => security.identity,
    });
    const { dispatcher, logs, exchanges, ca, drains } = this;
    this.logSearch = new LogSearchApi({ store, clock, logs, callNode: callOverExchange });
    const copies = new CopyService({ ...options, callNode: callOverExchange });
    this.backups = new SnapshotApi({ takeState: options.facts.takeState, wallNow: Date.now });
    const saveState = (): AsyncIterable<Uint8Array> => this.backups.saveUnlocked();
    this.repository = new RepositoryApi(
      { ...options, callNode: callOverExchange, saveState, wallNow: Date.now },
      log,
    );
    this.problems = new ProblemApi(options);
    this.notify = new NotifyApi({ store, clock, ids, log, logs });
    this.images = options.images;
    this.imageChecks = new ImageCheckApi({ ...options, now: () => clock.now(), wallNow: Date.now });
    this.nodeGroups = new NodeGroupApi({ ...options, callNode: callOverExchange });
    this.pullAhead = new PullAheadApi({ ...options, callNode: callOverExchange });
    const hostname = (): string =>
      store.view().get("node", nodeId)?.description?.hostname ?? nodeId;
    this.dnsProviders = new DnsProviders({ clock, directory: options.providerDirectory, hostname });
    this.inspectPaths = (paths) => inspectPaths({ clock, callNode: callOverExchange }, paths);
    this.inspectPorts = (ports) => inspectPorts({ clock, callNode: callOverExchange }, ports);
    this.probeRoutes = (routes) => probeRoutes({ clock, callNode: callOverExchange }, routes);
    this.requestReports = (unused) => requestReports({ clock, callNode: callOverExchange }, unused);
    this.awaitProtection = (nodes) => awaitProtection({ clock, callNode: callOverExchange }, nodes);
    const surveys = createSurveyRunner({ store, clock, callNode: callOverExchange });
    const services = [dispatcher, logs, copies, this.usage, exchanges, signer, ca, drains, surveys];
    this.#all = [this.problems, this.leases, ...services, ...this.#createRunners(options)];
  }

  #createRunners(options: LeaderServicesOptions): readonly LeaderService[] {
    const { store, security, clock, ids, log } = options;
    const { nodeId } = security.identity;
    const acme = new AcmeClient({
      store,
      clock,
      log,
      wallNow: Date.now,
      environment: process.env,
      dnsProviders: this.dnsProviders,
    });
    const createKey = (): string => exportKey(createPrivateKey());
    const groupOptions = {
      ids,
      randomBytes,
      findCertificateExpiry,
      hash: hashOf,
      wallNow: Date.now,
    };
    return [
      this.pullAhead,
      new JobRunner(
        options,
        () => new NodeGroupPlanner(groupOptions),
        (job, signal) => this.nodeGroups.perform(job, signal),
      ),
      new JobRunner(
        options,
        () => new RepositoryPlanner({ ids, wallNow: Date.now }),
        (job, signal) => this.repository.perform(job, signal),
      ),
      new JobRunner(
        options,
        (now) => new VolumeManager(now + lockDelayMs),
        (call, signal) => performVolumeCall(options, call, signal),
      ),
      new JobRunner(
        options,
        () => new SnapshotSchedule(),
        createSnapshotSaver({ ...options, nodeId, save: () => this.backups.save() }),
      ),
      new JobRunner(
        options,
        () => new Autoscaler(),
        ({ serviceIds }) =>
          this.usage
            .get({ serviceIds, withTasks: true })
            .catch((error: unknown) => ({ error: messageOf(error) })),
      ),
      new JobRunner(
        options,
        () => new CertificateOrders({ wallNow: Date.now, createKey }),
        (job, signal) => acme.perform(job, signal),
      ),
      new JobRunner(
        options,
        () => new ImageWatcher({ context: options.facts.controlContext, wallNow: Date.now }),
        (job, signal) => this.imageChecks.perform(job, signal),
      ),
      new JobRunner(
        options,
        () => new Notifier({ ids, managers: options.managers, wallNow: Date.now }),
        (job, signal) => this.notify.deliver(job, signal),
      ),
    ];
  }

  /** The loads of this manager while it is the leader. */
  get loads(): readonly Load[] {
    return [
      ...this.dispatcher.loads,
      ...this.logs.loads,
      ...this.exchanges.loads,
      ...this.usage.loads,
      this.ca.load,
    ];
  }

  start(): void {
    const context = { ids: this.#ids, now: Date.now() };
    if (this.#isRecovered)
      this.#store.batch((store) =>
        store.update((tx) => restoreRecordsAfter("quorum", tx, context)),
      );
    this.#isRecovered = false;
    for (const service of this.#all) service.start();
    void this.dnsProviders.warnIfUnusable(readDnsProvider(this.#store.view()), this.#log);
  }

  handle(commit: Commit): void {
    for (const service of this.#all) service.handle(commit);
  }

  /** Called when the set of managers, their addresses or their reachability changes. */
  managersChanged(): void {
    this.dispatcher.managersChanged();
  }

  stop(): void {
    for (const service of this.#all) service.stop();
  }
}
