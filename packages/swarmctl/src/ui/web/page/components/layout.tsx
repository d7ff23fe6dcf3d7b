// The building blocks that give every screen the same structure.
import { Fragment, type ReactNode, useEffect, useState } from "react";
import { Icon } from "./icon.tsx";

interface PageHeadProps {
  readonly title: string;
  readonly parent?: ReactNode;
  readonly badge?: ReactNode;
  readonly subtitle?: ReactNode;
  readonly children?: ReactNode;
}

export function PageHead({ title, parent, badge, subtitle, children }: PageHeadProps) {
  useEffect(() => {
    document.title = `${title} · SwarmKit`;
  }, [title]);
  return (
    <div className="page-head">
      <div>
        {parent && (
          <nav className="breadcrumb row muted" aria-label="Breadcrumb">
            {parent}
          </nav>
        )}
        <div className="row">
          <h1 tabIndex={-1}>{title}</h1>
          {badge}
        </div>
        {subtitle && <p className="muted">{subtitle}</p>}
      </div>
      {children && <HeadTools>{children}</HeadTools>}
    </div>
  );
}

/** On a phone, many buttons would push the content off the first screen, so the style sheet folds them. */
function HeadTools({ children }: { children: ReactNode }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button
        type="button"
        className="button head-toggle"
        aria-expanded={isOpen}
        onClick={() => setOpen(!isOpen)}
      >
        Actions
      </button>
      <div className="row">{children}</div>
    </>
  );
}

export function Card({
  title,
  tools,
  submit,
  children,
}: {
  title?: string;
  tools?: ReactNode;
  /** Tools that follow the content in the tab order. They are shown in the head, where new content cannot move them. */
  submit?: ReactNode;
  children: ReactNode;
}) {
  return (
    <section className="card" aria-label={title}>
      {title && (
        <div className="card-head">
          <h2>{title}</h2>
          <div className="row">{tools}</div>
        </div>
      )}
      {children}
      {submit && <div className="row card-submit">{submit}</div>}
    </section>
  );
}

export function Tabs({
  tabs,
  current,
  hrefOf,
}: {
  tabs: Readonly<Record<string, string>>;
  current: string;
  hrefOf: (tab: string) => string;
}) {
  return (
    <nav className="tabs" aria-label="Views">
      {Object.entries(tabs).map(([tab, title]) => (
        <a key={tab} href={hrefOf(tab)} aria-current={tab === current ? "page" : undefined}>
          {title}
        </a>
      ))}
    </nav>
  );
}

/** Facts without a value are omitted. */
export function Facts({ facts }: { facts: Readonly<Record<string, ReactNode>> }) {
  return (
    <dl className="facts card-body">
      {Object.entries(facts).map(
        ([name, value]) =>
          value && (
            <Fragment key={name}>
              <dt>{name}</dt>
              <dd>{value}</dd>
            </Fragment>
          ),
      )}
    </dl>
  );
}

export function Search({
  label,
  value,
  onChange,
}: {
  label: string;
  value: string;
  onChange: (value: string) => void;
}) {
  return (
    <div className="search">
      <Icon name="search" />
      <input
        className="field"
        type="search"
        aria-label={label}
        aria-keyshortcuts="/"
        placeholder={label}
        value={value}
        onChange={({ target }) => onChange(target.value)}
      />
    </div>
  );
}
