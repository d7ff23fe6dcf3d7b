// The form that affinity rules share with classic Swarm's expressions: `KEY==VALUE`, with `!=` for the opposite and a
// `~` after the operator for a preference.

export interface Condition {
  readonly key: string;
  readonly isEqual: boolean;
  /** True for a preference, which gives way if no node satisfies it. */
  readonly isSoft: boolean;
  readonly value: string;
}

export function splitCondition(text: string): Condition | undefined {
  const [, key, operator, soft, value] = /^([^=!]+)(==|!=)(~?)(.+)$/s.exec(text) ?? [];
  if (key === undefined || value === undefined) return undefined;
  return { key: key.trim(), isEqual: operator === "==", isSoft: soft === "~", value: value.trim() };
}

export function formatCondition({ isEqual, isSoft, key, value }: Condition): string {
  return `${key}${isEqual ? "==" : "!="}${isSoft ? "~" : ""}${value}`;
}
