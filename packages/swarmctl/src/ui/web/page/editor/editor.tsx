// The screen that edits and deploys a stack's project.
import { PageHead } from "../components/layout.tsx";
import { ActionButton } from "../panels/actions.tsx";

/** `stack` is empty for a new one. */
export function Editor({ stack }: { stack: string }) {
  return (
    <PageHead title={stack ? `Edit ${stack}` : "Deploy a stack"}>
      <ActionButton
        action={{ kind: "deploy", stack, file: "", variables: "", message: "", prunes: false }}
      />
    </PageHead>
  );
}
