import type { FlagRecords } from "../framework/define-command.ts";

export interface YesFlag {
  readonly yes: boolean;
}

export const yesFlag: FlagRecords<YesFlag> = {
  yes: {
    kind: "switch",
    short: "y",
    summary: "do not ask for confirmation before removing anything",
  },
};
