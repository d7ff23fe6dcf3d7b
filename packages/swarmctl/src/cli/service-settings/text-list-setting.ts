// Lists of distinct strings, such as groups and DNS servers.
import { detail } from "../../format/details.ts";
import { formatList } from "../../format/inspect-container.ts";
import { type ListPart, partListSetting } from "./list-setting.ts";
import { asGiven, byText, changing, giving, type ListWords } from "./list-words.ts";
import type { Setting } from "./setting.ts";

type Words = ListWords<string, string>;

interface TextListRecord
  extends Pick<Words, "name" | "noun" | "placeholder" | "parse">,
    Partial<Pick<Words, "removalPlaceholder" | "parseRemoval">> {
  readonly summary: string;
  readonly label: string;
}

export function textListSetting<Key extends string>(
  part: ListPart<NoInfer<Key>, string>,
  key: Key,
  { summary, label, ...given }: TextListRecord,
): Setting {
  const words: Words = {
    removalPlaceholder: given.placeholder,
    find: asGiven,
    parseRemoval: byText((text) => text),
    ...given,
  };
  return partListSetting(part, key, {
    spellings: [giving(words, { summary }), ...changing(words)],
    toDetails: (all, depth) => detail(depth, label, formatList(all)),
    replaces: (added, old) => added === old,
  });
}
