import { Card, PageHead } from "../components/layout.tsx";
import { Empty } from "../components/states.tsx";

export function NotFound({ kind }: { kind: string }) {
  return (
    <>
      <PageHead title="Not found" />
      <Card>
        <Empty icon="search" title={`This ${kind} does not exist`}>
          It may have been removed, or the link may be wrong.
        </Empty>
      </Card>
    </>
  );
}
