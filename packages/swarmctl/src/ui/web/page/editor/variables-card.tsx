// A stack's variables, on its page.
import { Card } from "../components/layout.tsx";
import { useRight } from "../data/live.ts";
import { stackHref } from "../location.ts";

/** Renders nothing for a user who may not deploy. */
export function VariablesCard({ stack }: { stack: string }) {
  if (!useRight("services")) return null;
  return (
    <Card title="Variables">
      <a href={`${stackHref(stack)}/edit`}>Edit</a>
    </Card>
  );
}
