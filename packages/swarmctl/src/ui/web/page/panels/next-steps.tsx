// Decides whether the overview shows the setup list, whose code and query must not delay the first paint.
import { lazy, Suspense, useEffect, useState } from "react";
import { useRight } from "../data/live.ts";

const dismissedKey = "swarmkit-next-steps-dismissed";
// A list that cannot be loaded must not replace the overview, which may show an incident.
const SetupList = lazy(() =>
  import("./setup-list.tsx").then(
    (module) => ({ default: module.SetupList }),
    () => ({ default: () => null }),
  ),
);

export function NextSteps() {
  const mayDeploy = useRight("services");
  const [isShown, setShown] = useState(false);
  useEffect(() => {
    // The timer runs after the frame has been painted.
    const frame = requestAnimationFrame(() =>
      setTimeout(() => setShown(localStorage.getItem(dismissedKey) === null)),
    );
    return () => cancelAnimationFrame(frame);
  }, []);
  const dismiss = (): void => {
    localStorage.setItem(dismissedKey, "true");
    setShown(false);
  };
  return (
    mayDeploy &&
    isShown && (
      <Suspense>
        <SetupList onDismiss={dismiss} />
      </Suspense>
    )
  );
}
