// What a screen shows in place of data.
import type { ReactNode } from "react";
import { Icon, type IconName } from "./icon.tsx";
import type { Tone } from "./status.tsx";

export function Empty({
  icon,
  tone = "idle",
  title,
  children,
}: {
  icon: IconName;
  tone?: Tone;
  title: string;
  children?: ReactNode;
}) {
  return (
    <div className="empty">
      <Icon name={icon} tone={tone} />
      <strong>{title}</strong>
      {children && <p className="muted">{children}</p>}
    </div>
  );
}

export function Loading({ children }: { children: string }) {
  return (
    <div className="empty muted" role="status">
      <span className="spinner" />
      {children}
    </div>
  );
}

export function Notice({ tone, children }: { tone: Tone; children: ReactNode }) {
  const isAlert = tone === "error" || tone === "warning";
  return (
    <div className="notice" data-tone={tone} role={isAlert ? "alert" : "status"}>
      <Icon name={isAlert ? "alert" : "info"} />
      <div>{children}</div>
    </div>
  );
}

export function Standalone({ title, children }: { title: string; children: ReactNode }) {
  return (
    <main className="standalone">
      <img src="/icon.svg" alt="" width={48} height={48} />
      <h1>{title}</h1>
      {children}
    </main>
  );
}
