// The changes that have not been deployed. The web server keeps them for the login, and the browser stores nothing,
// because any line of a Compose file may have a password.
import { useEffect, useSyncExternalStore } from "react";
import {
  type DraftFile,
  fromExact,
  type ProjectAction,
  type ProjectBase,
  type ProjectEdits,
  type ProjectSummary,
  toBase,
  toExact,
} from "../../../../view-model/areas/project.ts";
import type { Failure, Outcome, ViewSession } from "../../../../view-model/session.ts";
import { useLive, useMirror } from "../data/live.ts";

export interface Draft
  extends Omit<ProjectEdits, "files">,
    Pick<ProjectAction, "message" | "prunes"> {
  /** Of a new stack. */
  readonly name: string;
  /** The swarm runs the draft, but has not stored its files. */
  readonly isDeployed?: boolean;
  /** Its last deployment has failed. A rollback does not change a draft. */
  readonly hasFailed?: boolean;
  /** All files, from the first edit of any. */
  readonly files: readonly DraftFile[];
}

export interface DraftState {
  readonly isLoaded: boolean;
  readonly draft?: Draft | undefined;
  /** Why the server does not have the draft. */
  readonly failure?: Failure | undefined;
  /** Counts the deployments and discards, after each of which the screen starts afresh. */
  readonly generation: number;
}

/** Outlives the screens, because a deployment can end on any of them. */
class DraftStore {
  state: DraftState = { isLoaded: false, generation: 0 };
  readonly session: ViewSession;
  readonly #stack: string;
  readonly #listeners = new Set<() => void>();
  #saved: Draft | undefined;
  #isBusy = false;
  /** Another tab has saved the draft since this one has read it. */
  #isBehind = false;
  /** Carries only the fact of a save. */
  readonly #tabs: BroadcastChannel;

  constructor(session: ViewSession, stack: string) {
    this.session = session;
    this.#stack = stack;
    this.#tabs = new BroadcastChannel(`draft ${stack}`);
    this.#tabs.onmessage = () => {
      this.#isBehind = true;
      void this.synchronize();
    };
    addEventListener("beforeunload", (event) => {
      if (this.#saved !== this.state.draft && this.state.failure) event.preventDefault();
    });
  }

  readonly subscribe = (listener: () => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  set(changes: Partial<DraftState>): void {
    this.#publish(changes);
    void this.synchronize();
  }

  restart(draft: Draft | undefined): void {
    this.set({ draft, generation: this.state.generation + 1 });
  }

  /** Sends one request at a time, so that an earlier draft cannot overtake a later one. */
  async synchronize(): Promise<void> {
    const { draft, isLoaded } = this.state;
    const isChanged = draft !== this.#saved;
    if (this.#isBusy || (isLoaded && !isChanged && !this.#isBehind)) return;
    this.#isBusy = true;
    this.#isBehind = false;
    const next = isChanged && { next: draft ? toExact(draft) : "" };
    const outcome = await this.session.query("draft", { stack: this.#stack, ...next });
    this.#isBusy = false;
    if (!outcome.ok) {
      this.#isBehind ||= !isChanged;
      return this.#publish({ failure: outcome.failure });
    }
    if (isChanged) this.#tabs.postMessage("");
    const read = outcome.value === "" ? undefined : fromExact<Draft>(outcome.value);
    this.#saved = isChanged ? draft : read;
    // What the user has typed in the meantime stays.
    const isCurrent = this.state.draft === draft;
    this.set({ failure: undefined, isLoaded: true, ...(isCurrent && { draft: this.#saved }) });
  }

  #publish(changes: Partial<DraftState>): void {
    this.state = { ...this.state, ...changes };
    for (const listener of this.#listeners) listener();
  }
}

const stores = new Map<string, DraftStore>();

function findStore(session: ViewSession, stack: string): DraftStore {
  const store = stores.get(stack) ?? new DraftStore(session, stack);
  stores.set(stack, store);
  return store;
}

export function useDraftStore(stack: string): DraftStore {
  const { session } = useLive();
  const isLive = useMirror(({ connection }) => connection.state === "live");
  const store = findStore(session, stack);
  useSyncExternalStore(store.subscribe, () => store.state);
  useEffect(() => {
    if (isLive) void store.synchronize();
  }, [store, isLive]);
  return store;
}

/** A project with its draft, which is empty until the first change. */
export interface Editing {
  readonly stack: string;
  readonly project: ProjectSummary;
  readonly draft: Draft;
  readonly hasDraft: boolean;
  change(changes: Partial<Draft>): void;
  discard(): void;
  onEnd(outcome: Outcome<unknown>): void;
}

/** `stack` is the name so far if the stack is new. It has no earlier state then, with which a draft could conflict. */
export function toEditing(
  store: DraftStore,
  project: ProjectSummary,
  stack: string,
  isNew = false,
): Editing {
  const base = toBase(project);
  const isPasted = isNew || project.files?.isOutdated !== false;
  const empty: Draft = {
    base,
    isPasted,
    files: [],
    variables: [],
    message: "",
    prunes: false,
    name: "",
  };
  const shown = store.state.draft;
  return {
    stack,
    project,
    draft: { ...empty, ...shown, ...(isNew && { base }) },
    hasDraft: shown !== undefined,
    change(changes) {
      const draft = { ...empty, ...store.state.draft, isDeployed: false, ...changes };
      const count = listEdited(draft).length + draft.variables.length;
      const isEmpty = count === 0 && !draft.message && !draft.prunes && !draft.name;
      store.set({ draft: isEmpty && draft.isPasted === isPasted ? undefined : draft });
    },
    discard: () => store.restart(undefined),
    onEnd(outcome) {
      const { draft } = store.state;
      const base = outcome.ok ? undefined : outcome.failure.base;
      // What was edited during the deployment is not part of it.
      if (outcome.ok && draft && draft === shown) void afterSuccess(store, stack, draft);
      else store.restart(draft && shown && base ? afterFailure(draft, shown, base) : draft);
    },
  };
}

/** If the swarm has not stored the files, the draft may be their only copy. */
async function afterSuccess(store: DraftStore, stack: string, draft: Draft): Promise<void> {
  const project = await store.session.query("project", { stack });
  if (store.state.draft !== draft) return store.restart(store.state.draft);
  const isStored = project.ok && project.value.files?.isOutdated === false;
  const base = project.ok ? toBase(project.value) : draft.base;
  const kept =
    isStored || listEdited(draft).length === 0
      ? undefined
      : {
          ...draft,
          base,
          name: "",
          message: "",
          prunes: false,
          isDeployed: true,
          hasFailed: false,
        };
  // The draft of a new stack moves to that stack.
  const own = kept ? findStore(store.session, stack) : store;
  if (own !== store) store.restart(undefined);
  own.restart(kept);
}

/** The draft keeps its originals, so that it still applies after a rollback. */
function afterFailure(draft: Draft, deployed: Draft, base: ProjectBase): Draft {
  const paths = listEdited(deployed).map(({ path }) => path);
  return {
    ...draft,
    base,
    hasFailed: true,
    files: draft.files.map((it) => (paths.includes(it.path) ? { ...it, isReplaced: true } : it)),
  };
}

export function listEdited({ files }: Draft): ProjectEdits["files"] {
  return files.flatMap(({ isReplaced, original, path, text }) =>
    text === original && !isReplaced ? [] : { path, text },
  );
}

export function toEdits(draft: Draft): ProjectEdits {
  const { base, isPasted, variables } = draft;
  return { base, isPasted, files: listEdited(draft), variables };
}
