// Chooses a task and opens a shell in it. Following a link never starts a shell: that takes a click.
import { Suspense, useRef, useState } from "react";
import type { Outcome } from "../../../../view-model/session.ts";
import type { TaskSummary } from "../../../../view-model/summaries.ts";
import { FailureNotice } from "../components/answer.tsx";
import { onDemand } from "../components/error-boundary.tsx";
import { Card } from "../components/layout.tsx";
import { Empty, Loading, Notice } from "../components/states.tsx";
import { useLive, useRight } from "../data/live.ts";
import { useParameter } from "../location.ts";
import { ContainerSelect } from "./containers.tsx";

const Terminal = onDemand(async () => (await import("./terminal.tsx")).Terminal);

/** The other tasks have a console on their own screens. */
const choicesMax = 100;

interface Opened {
  readonly task: TaskSummary;
  readonly container: string | undefined;
  readonly attempt: number;
}

export function Console({ tasks }: { tasks: readonly TaskSummary[] }) {
  const refusal = useLive().session.info?.isReadOnly
    ? "The console is disabled in read-only mode"
    : "Your role does not allow a shell";
  if (!useRight("shell"))
    return (
      <Card title="Console">
        <Empty icon="console" title={refusal} />
      </Card>
    );
  return <Shell tasks={tasks} />;
}

function Shell({ tasks }: { tasks: readonly TaskSummary[] }) {
  const running = tasks
    .filter(({ isActive, state }) => isActive && state === "RUNNING")
    .slice(0, choicesMax);
  const [chosenId, setChosenId] = useState("");
  const [opened, setOpened] = useState<Opened>();
  const [end, setEnd] = useState<Outcome<{ readonly exitCode: number }>>();
  const button = useRef<HTMLButtonElement>(null);
  const task = running.find(({ id }) => id === chosenId) ?? running[0];
  const names = (task?.containers ?? []).flatMap((one) => (one.isLongRunning ? one.name : []));
  const [chosenName] = useParameter("container");
  const container = names.find((name) => name === chosenName);
  const title = [opened?.task.name, opened?.container].filter(Boolean).join("/");
  const isOpen = opened !== undefined && end === undefined;
  const toggle = (): void => {
    setEnd(undefined);
    const attempt = (opened?.attempt ?? 0) + 1;
    setOpened(isOpen || !task ? undefined : { task, container, attempt });
  };
  const tools = (
    <>
      {!isOpen && task && (
        <select
          className="field"
          aria-label="Task"
          value={task.id}
          onChange={({ target }) => setChosenId(target.value)}
        >
          {running.map(({ id, name }) => (
            <option key={id} value={id}>
              {name}
            </option>
          ))}
        </select>
      )}
      {!isOpen && <ContainerSelect names={names} />}
      <button
        type="button"
        ref={button}
        className={isOpen ? "button" : "button primary"}
        disabled={!opened && !task}
        onClick={toggle}
      >
        {isOpen ? "Disconnect" : "Connect"}
      </button>
    </>
  );
  return (
    <Card title={opened ? `Console: ${title}` : "Console"} tools={tools}>
      {end?.ok === false && <FailureNotice failure={end.failure} />}
      {end?.ok && <Notice tone="idle">The shell exited with code {end.value.exitCode}.</Notice>}
      {opened ? (
        <Suspense fallback={<Loading>Opening the console…</Loading>}>
          <Terminal
            key={opened.attempt}
            taskId={opened.task.id}
            container={opened.container}
            exit={button}
            onEnd={setEnd}
          />
        </Suspense>
      ) : (
        <Empty icon="console" title={task ? "Open a shell in a task" : "No task is running"}>
          The console runs bash or sh in the container of a running task.
        </Empty>
      )}
    </Card>
  );
}
