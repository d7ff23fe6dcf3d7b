// Chooses the screen from the state of the connection and the location.
import { Suspense, useDeferredValue, useEffect } from "react";
import { isAdmin } from "../../../view-model/rights.ts";
import { AdviceButton } from "./components/advice.tsx";
import { ErrorBoundary, onDemand } from "./components/error-boundary.tsx";
import { Card, PageHead } from "./components/layout.tsx";
import { Empty, Loading, Notice, Standalone } from "./components/states.tsx";
import { capitalize } from "./components/status.tsx";
import { useLive, useMirror } from "./data/live.ts";
import { isTeamServer, logOut } from "./data/login.ts";
import { focusHeading } from "./focus.ts";
import { type Location, saveDestination, useLocation } from "./location.ts";
import { ActionScope } from "./panels/action-scope.tsx";
import { ActionButton } from "./panels/actions.tsx";
import { NotFound } from "./screens/not-found.tsx";
import { Overview } from "./screens/overview.tsx";
import { sections, toEntry } from "./sections.ts";
import { Sidebar, Subsections } from "./sidebar.tsx";

// Only the overview is part of the first paint.
const Audit = onDemand(async () => (await import("./screens/administration.tsx")).Audit);
const Config = onDemand(async () => (await import("./screens/administration.tsx")).Config);
const Users = onDemand(async () => (await import("./screens/administration.tsx")).Users);
const Backups = onDemand(async () => (await import("./screens/backups.tsx")).Backups);
const Events = onDemand(async () => (await import("./screens/listings.tsx")).Events);
const Files = onDemand(async () => (await import("./screens/listings.tsx")).Files);
const Jobs = onDemand(async () => (await import("./screens/listings.tsx")).Jobs);
const Networks = onDemand(async () => (await import("./screens/listings.tsx")).Networks);
const Routes = onDemand(async () => (await import("./screens/listings.tsx")).Routes);
const Volumes = onDemand(async () => (await import("./screens/listings.tsx")).Volumes);
const Node = onDemand(async () => (await import("./screens/node.tsx")).Node);
const Nodes = onDemand(async () => (await import("./screens/nodes.tsx")).Nodes);
const Service = onDemand(async () => (await import("./screens/service.tsx")).Service);
const Services = onDemand(async () => (await import("./screens/services.tsx")).Services);
const Stack = onDemand(async () => (await import("./screens/stacks.tsx")).Stack);
const Stacks = onDemand(async () => (await import("./screens/stacks.tsx")).Stacks);
const Task = onDemand(async () => (await import("./screens/task.tsx")).Task);
const Notifications = onDemand(
  async () => (await import("./screens/notifications.tsx")).Notifications,
);
const Editor = onDemand(async () => (await import("./editor/editor.tsx")).Editor);

export function App() {
  const { session } = useLive();
  const state = useMirror(({ connection }) => connection.state);
  const message = capitalize(useMirror(({ connection }) => connection.message));
  const hasData = useMirror(({ nodes }) => nodes.rows.size > 0);
  const location = useLocation();
  // The previous screen stays until the code of the next one has arrived.
  const shown = useDeferredValue(location);
  const { isKeyRefused } = session;
  // biome-ignore lint/correctness/useExhaustiveDependencies: each new location is saved.
  useEffect(() => {
    if (isKeyRefused) saveDestination();
  }, [isKeyRefused, location]);
  if (isKeyRefused) {
    return (
      <Standalone title="This page needs its key">
        <p className="muted">
          Open the full link that <code>swarmctl web</code> printed. The key changes each time the
          command starts.
        </p>
      </Standalone>
    );
  }
  if (state === "failed")
    return (
      <Standalone title="Disconnected">
        <Notice tone="error">{message}</Notice>
      </Standalone>
    );
  if (!hasData)
    return (
      <Standalone title="SwarmKit">
        <Loading>{message || "Connecting to the swarm…"}</Loading>
        {isTeamServer && message && (
          <button type="button" className="button" onClick={logOut}>
            Log out
          </button>
        )}
      </Standalone>
    );
  return (
    <div className="frame">
      <Sidebar current={toEntry(location.section)} />
      <main>
        {state !== "live" && (
          <Notice tone="warning">
            <strong>Reconnecting. The data below may be out of date.</strong>
            <p>{message}</p>
          </Notice>
        )}
        {shown.id === "" && shown.section !== "deploy" && <Subsections current={shown.section} />}
        <AdviceButton value={ActionButton}>
          <ActionScope>
            <Suspense fallback={<Loading>Loading…</Loading>}>
              <ErrorBoundary key={[shown.section, shown.id, shown.tab === "edit"].join("/")}>
                <Screen {...shown} />
              </ErrorBoundary>
            </Suspense>
          </ActionScope>
        </AdviceButton>
      </main>
    </div>
  );
}

function Screen({ section, id, tab }: Location) {
  // As after a page load, reading starts at the top of the new screen.
  useEffect(() => {
    focusHeading();
    scrollTo(0, 0);
  }, []);
  const { session } = useLive();
  const seesAll = useMirror(() => isAdmin(session.info ?? {}));
  // The leader would refuse the screen's requests, and record each refusal in the audit log.
  if (!seesAll && sections.some(({ isForAdmins, name }) => isForAdmins && name === section))
    return <ForAdmins title={capitalize(section)} />;
  switch (section) {
    case "overview":
      return <Overview />;
    case "services":
      return id ? <Service id={id} tab={tab} /> : <Services />;
    case "nodes":
      return id ? <Node id={id} tab={tab} /> : <Nodes />;
    case "tasks":
      return <Task id={id} tab={tab} />;
    case "jobs":
      return <Jobs />;
    case "routes":
      return <Routes />;
    case "volumes":
      return <Volumes />;
    case "networks":
      return <Networks />;
    case "deploy":
      return <Editor stack="" />;
    case "stacks":
      if (id && tab === "edit") return <Editor stack={decodeURIComponent(id)} />;
      return id ? <Stack id={id} tab={tab} /> : <Stacks />;
    case "secrets":
      return <Files noun={section} />;
    case "configs":
      return id ? <Config name={id} /> : <Files noun={section} />;
    case "users":
      return <Users />;
    case "notifications":
      return <Notifications />;
    case "audit":
      return <Audit />;
    case "backups":
      return <Backups />;
    case "events":
      return <Events />;
    default:
      return <NotFound kind="page" />;
  }
}

function ForAdmins({ title }: { title: string }) {
  return (
    <>
      <PageHead title={title} />
      <Card>
        <Empty icon="secrets" title="Only administrators can open this screen" />
      </Card>
    </>
  );
}
