import { HealthBadge } from "../components/status.tsx";
import { plural } from "../components/text.tsx";
import { useRows } from "../data/live.ts";
import { byHealth } from "../data/order.ts";
import { stackHref } from "../location.ts";

/** The stacks that need attention come first. Renders nothing without stacks. */
export function StackCards({ limit }: { limit?: number }) {
  const stacks = useRows("stacks", byHealth).slice(0, limit);
  if (stacks.length === 0) return null;
  return (
    <nav className="tiles" aria-label="Stacks">
      {stacks.map(({ name, health, services, running, desired }) => (
        <a key={name} className="card tile stack-tile" href={stackHref(name)}>
          <span className="row">
            <span className="name">{name}</span>
            <HealthBadge health={health} />
          </span>
          <span className="muted">
            {plural(services, "service")} · {running}/{desired} tasks
          </span>
        </a>
      ))}
    </nav>
  );
}
