// The two levels of the navigation. The first must fit on a phone.
import type { IconName } from "./components/icon.tsx";

export interface Section {
  readonly name: string;
  /** Opens the section when it follows `g`. */
  readonly key: string;
  readonly isForAdmins?: boolean;
}

export interface Group {
  readonly title: string;
  readonly icon: IconName;
  /** The group opens with its first section. */
  readonly sections: readonly [Section, ...Section[]];
}

export const groups: readonly Group[] = [
  { title: "Overview", icon: "overview", sections: [{ name: "overview", key: "o" }] },
  {
    title: "Stacks",
    icon: "stacks",
    sections: [
      { name: "stacks", key: "k" },
      { name: "services", key: "s" },
      { name: "jobs", key: "j" },
      { name: "routes", key: "r" },
    ],
  },
  { title: "Nodes", icon: "nodes", sections: [{ name: "nodes", key: "n" }] },
  {
    title: "Activity",
    icon: "events",
    sections: [
      { name: "events", key: "e" },
      { name: "audit", key: "a", isForAdmins: true },
    ],
  },
  {
    title: "More",
    icon: "more",
    sections: [
      { name: "backups", key: "b" },
      { name: "volumes", key: "v" },
      { name: "networks", key: "w" },
      { name: "secrets", key: "t" },
      { name: "configs", key: "c" },
      { name: "users", key: "u", isForAdmins: true },
      { name: "notifications", key: "i", isForAdmins: true },
    ],
  },
];

export const sections = groups.flatMap((group) => group.sections);

/** Returns the section that stands for a screen without an entry of its own. */
export function toEntry(section: string): string {
  return section === "tasks" ? "services" : section === "deploy" ? "stacks" : section;
}
