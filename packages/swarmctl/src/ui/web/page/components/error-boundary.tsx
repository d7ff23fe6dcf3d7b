import { Component, type ComponentType, lazy, type ReactNode } from "react";
import { Empty } from "./states.tsx";

/** Keeps the navigation usable if a screen throws. */
export class ErrorBoundary extends Component<{ children: ReactNode }, { error?: unknown }> {
  override state: { error?: unknown } = {};

  static getDerivedStateFromError(error: unknown) {
    return { error };
  }

  override render() {
    const { error } = this.state;
    if (error === undefined) return this.props.children;
    return error instanceof LoadError ? (
      <LoadFailure />
    ) : (
      <Failure title="This screen failed">{String(error)}</Failure>
    );
  }
}

class LoadError extends Error {}

/** Loads a component when it is first shown. */
export function onDemand<Props extends object>(load: () => Promise<ComponentType<Props>>) {
  return lazy(async () => ({
    default: await load().catch((cause: unknown) => {
      throw new LoadError("a part of the page could not be loaded", { cause });
    }),
  }));
}

/** The names of the page's files change with each release. A browser does not repeat a failed import until a reload. */
export function LoadFailure() {
  return (
    <Failure title="This part of the page could not be loaded">
      The web server was upgraded since you opened the page, or cannot be reached.
    </Failure>
  );
}

function Failure({ title, children }: { title: string; children: string }) {
  return (
    <div className="failure" role="alert">
      <h1 className="visually-hidden">Error</h1>
      <Empty icon="alert" tone="error" title={title}>
        {children}
      </Empty>
      <button type="button" className="button primary" onClick={() => location.reload()}>
        Reload the page
      </button>
    </div>
  );
}
