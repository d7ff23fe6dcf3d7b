// Keeps a link to a manager that responds and has a leader, and moves to another manager when that changes.
import { CliError } from "../../base/errors.ts";
import { anotherManagerAdvice, interrupted } from "../call-errors.ts";
import type { ControlClient } from "../control-client.ts";
import type { ConnectOptions } from "../ssh/connect-options.ts";
import type { KnownSwarm } from "../ssh/manager-place.ts";
import { describeTrouble } from "../trouble.ts";
import { learn, listHosts } from "./known-swarm.ts";
import { type Health, ManagerLink, OtherSwarmError } from "./manager-link.ts";
import { type Candidate, raceStaggered } from "./staggered-race.ts";

export interface FailoverOptions extends Omit<ConnectOptions, "place" | "onLost"> {
  /** Creates a client for one URL. */
  open(
    url: string,
    known: KnownSwarm,
    options: Omit<ConnectOptions, "place">,
  ): Promise<ControlClient>;
  /** Called when the managers, the one in use or the root CA may have changed. */
  readonly remember?: ((known: KnownSwarm) => void) | undefined;
  /** Prints a note if the first call has to use another manager than the last command did. */
  readonly tell?: ((text: string) => void) | undefined;
}

/** A TLS handshake takes two round trips, and an SSH login about ten. */
const tlsHeadStartMs = 1000;
const sshHeadStartMs = 2000;
/** Leaving a manager interrupts the streams on it, so it gets longer. */
const ownHeadStartMs = 4000;
/** The interval of the checks that notice a silent manager, and the longer one while no manager is fit. */
const checkMs = 2000;
const troubleCheckMs = 10_000;

export class ManagerPicker {
  readonly #options: FailoverOptions;
  readonly #links = new Set<ManagerLink>();
  #known: KnownSwarm;
  #current: ManagerLink | undefined;
  #picking: Promise<Health> | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(known: KnownSwarm, options: FailoverOptions) {
    this.#known = known;
    this.#options = options;
  }

  get hasAlternatives(): boolean {
    return listHosts(this.#known).length > 1;
  }

  /** Returns the link for the next call. */
  async link(): Promise<ManagerLink> {
    if (this.#current?.isLost === false) return this.#current;
    if (this.hasAlternatives) return (await this.pick(this.#options.mayAsk)).link;
    // With nothing to choose from, the call need not wait for the check.
    if (this.#current !== undefined) this.#drop(this.#current);
    const link = this.#open(this.#known.host, this.#options.mayAsk);
    this.#current = link;
    link.check(undefined).then(
      (health) => this.#adopt(health),
      () => undefined,
    );
    await link.client;
    return link;
  }

  /** Runs `use` on the host that the user named, whether or not it is a manager. */
  async onNamedHost<T>(use: (client: ControlClient) => Promise<T>): Promise<T> {
    const { host } = this.#known;
    const current = this.#current;
    if (current?.url === host && !current.isLost) return await use(await current.client);
    const link = this.#open(host, this.#options.mayAsk);
    return await link.client.then(use).finally(() => this.#drop(link));
  }

  /** Checks the current manager, and finds another if it is not fit. Throws if none responds. */
  pick(mayAsk: boolean): Promise<Health> {
    this.#picking ??= this.#race(mayAsk).finally(() => {
      this.#picking = undefined;
    });
    return this.#picking;
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    for (const link of this.#links) if (link !== this.#current) link.abandon();
    this.#current?.close();
  }

  async #race(mayAsk: boolean): Promise<Health> {
    if (this.#isClosed) throw interrupted();
    const old = this.#current;
    const own = old?.isLost === false ? old : undefined;
    const clusterId = this.hasAlternatives ? this.#known.clusterId : undefined;
    const hosts = listHosts(this.#known);
    const isTls = this.#known.ca !== undefined;
    const opened: ManagerLink[] = [];
    // A second TLS connection to the same address helps if a load balancer or NAT has dropped the first.
    const urls = [...hosts.filter((url) => url !== own?.url), ...(own && isTls ? [own.url] : [])];
    const candidates: Candidate<Health>[] = urls.map((url) => ({
      headStartMs: isTls ? tlsHeadStartMs : sshHeadStartMs,
      run: (isAlone) => {
        // Two prompts at once would mix on the terminal.
        const link = this.#open(url, mayAsk && isAlone);
        opened.push(link);
        return link.check(clusterId);
      },
    }));
    let isOwnAlive = false;
    const checkOwn = async (link: ManagerLink): Promise<Health> => {
      const health = await link.check(clusterId);
      isOwnAlive = true;
      return health;
    };
    if (own) candidates.unshift({ headStartMs: ownHeadStartMs, run: () => checkOwn(own) });
    try {
      const health = await raceStaggered(candidates, ({ isGood }) => isGood);
      const { link } = health;
      if (old === undefined && link.url !== hosts[0])
        this.#options.tell?.(`Note: ${hosts[0]} is not available; using ${link.url}\n`);
      this.#current = link;
      this.#adopt(health);
      // A manager that responds will say whether its writes were executed.
      if (old !== undefined && old !== link)
        void Promise.allSettled(isOwnAlive ? old.writes : []).then(() => this.#drop(old));
      return health;
    } catch (error) {
      if (old !== undefined) this.#checkLater(troubleCheckMs);
      else if (isReplaced(error, urls.indexOf(this.#known.host)))
        return await this.#startOver(mayAsk);
      throw error instanceof AggregateError
        ? toOneError(error.errors, own ? [own.url, ...urls] : urls)
        : error;
    } finally {
      for (const link of opened.filter((other) => other !== this.#current)) {
        link.abandon();
        this.#links.delete(link);
      }
    }
  }

  /** No manager of the known swarm is left, so the context means the swarm that its host has now, as after `down` and `up`. */
  async #startOver(mayAsk: boolean): Promise<Health> {
    const { clusterId: _id, managers: _managers, preferred: _preferred, ...given } = this.#known;
    this.#known = given;
    this.#options.tell?.(
      `Note: ${given.host} now belongs to another swarm, which this context uses from now on\n`,
    );
    return await this.#race(mayAsk);
  }

  #adopt({ answer, isGood, link }: Health): void {
    // An earlier release cannot be checked cheaply, and a refusal would only be repeated.
    if (answer === undefined || link !== this.#current) return;
    this.#checkLater(isGood ? checkMs : troubleCheckMs);
    // A manager without a leader may have missed changes.
    if (!isGood) return;
    const known = learn(this.#known, link.url, answer);
    if (JSON.stringify(known) !== JSON.stringify(this.#known)) this.#options.remember?.(known);
    this.#known = known;
  }

  #checkLater(delayMs: number): void {
    clearTimeout(this.#timer);
    if (this.#isClosed) return;
    const receivedCount = this.#current?.receivedCount;
    const check = (): void => {
      // Behind a transfer on a slow network, the answer would be so late that the manager would seem dead.
      if (this.#current?.receivedCount !== receivedCount) this.#checkLater(checkMs);
      // The next call reports a failure.
      else this.pick(false).catch(() => undefined);
    };
    this.#timer = setTimeout(check, delayMs).unref();
  }

  #open(url: string, mayAsk: boolean): ManagerLink {
    const { open, timeoutMs } = this.#options;
    const signal = this.#isClosed ? AbortSignal.abort() : this.#options.signal;
    const options = { timeoutMs, signal, mayAsk };
    const link = new ManagerLink(url, (all) => open(url, this.#known, all), options);
    this.#links.add(link);
    return link;
  }

  #drop(link: ManagerLink): void {
    link.close();
    this.#links.delete(link);
  }
}

function isReplaced(error: unknown, hostIndex: number): boolean {
  return error instanceof AggregateError && error.errors[hostIndex] instanceof OtherSwarmError;
}

/** States each reason once, with the managers that it applies to. `urls` are in the order of `errors`. */
function toOneError(errors: readonly unknown[], urls: readonly string[]): unknown {
  const [first] = errors;
  if (!(first instanceof CliError) || first.kind === "interrupted" || new Set(urls).size < 2)
    return first;
  const reasons = errors.map((error) =>
    error instanceof CliError ? error.parts.why : describeTrouble(error),
  );
  const names = urls.slice(0, errors.length).map((url) => URL.parse(url)?.host ?? url);
  const why = [...Map.groupBy(names, (_, index) => reasons[index])]
    .map(([reason, alike]) => `${[...new Set(alike)].join(", ")}: ${reason}`)
    .join("; ");
  // A manager that is up but refuses this user is the quickest to repair.
  const refusal = errors
    .filter((error) => error instanceof CliError)
    .find(({ kind }) => kind === "auth");
  const remedy = (refusal ?? first).parts.remedy.replace(anotherManagerAdvice, "");
  return new CliError(
    first.kind,
    { what: "cannot reach any manager", why, remedy },
    { cause: first },
  );
}
