import { Component, type ReactNode } from "react";
import { Empty } from "./states.tsx";

/** Keeps the navigation usable if a screen throws, as when its code cannot be loaded. */
export class ErrorBoundary extends Component<{ children: ReactNode }, { message?: string }> {
  override state: { message?: string } = {};

  static getDerivedStateFromError(error: unknown) {
    return { message: String(error) };
  }

  override render() {
    if (this.state.message === undefined) return this.props.children;
    return (
      <Empty icon="alert" tone="error" title="This screen failed. Reload the page to try again.">
        {this.state.message}
      </Empty>
    );
  }
}
