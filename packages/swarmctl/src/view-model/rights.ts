// Which actions a user interface offers. The managers decide each request, so this only avoids certain refusals.
import type { Right } from "./tables.ts";

export interface UserSummary {
  readonly name: string;
  readonly role: string;
  /** A deployer's stacks. */
  readonly stacks: readonly string[];
  readonly exec: boolean;
}

export interface Access {
  readonly isReadOnly: boolean;
  /** Absent on a control socket, whose clients may do everything. */
  readonly user?: UserSummary | undefined;
}

export function isAdmin({ user }: Pick<Access, "user">): boolean {
  return user === undefined || user.role === "admin";
}

/** The managers show a deployer only the services of its stacks, so no right depends on the object. */
export function hasRight({ isReadOnly, user }: Access, right: Right): boolean {
  if (isReadOnly) return false;
  if (isAdmin({ user })) return true;
  return user?.role === "deployer" && (right === "services" || (right === "shell" && user.exec));
}

/** Such as "deployer of shop, blog". */
export function describeRole({ role, stacks }: Pick<UserSummary, "role" | "stacks">): string {
  return stacks.length === 0 ? role : `${role} of ${stacks.join(", ")}`;
}
