// Finds damage in restic's error output. Its exit status is the same for damage and for a failed request.

const alteredPack = [
  /^Pack ID does not match, want (\w{64})/i,
  /^pack (\w{64}): unexpected file size/,
  /^pack (\w{64}) contains \d+ errors(?!.*download error)/,
];
const missingPack = /^pack \w{64}: does not exist|<data\/.*(does not exist|no such file)/;
const badData =
  /ciphertext verification failed|invalid (data returned|hash)|not found in (index|repository)|too short/;
/** restic has tried again, or is about to. */
const passing = /successful on second attempt|retrying after.*invalid data/;
const evidenceCharactersMax = 300;

export class Damage {
  /** The first line that shows damage, or empty. */
  evidence = "";
  /** The first line that does not. */
  otherError = "";
  /** Changed or truncated. */
  readonly packs: Set<string> = new Set();
  /** Prefixes of IDs. */
  readonly trees: Set<string> = new Set();
  readonly snapshots: Set<string> = new Set();
  /** Whether the index is unreadable or lists a pack that is missing or altered. New backups then inherit the damage. */
  isIndexWrong = false;
  #tree = "";

  read(line: string): void {
    this.#tree = /^error for tree (\w+)/.exec(line)?.[1] ?? this.#tree;
    const pack = alteredPack.map((pattern) => pattern.exec(line)?.[1]).find(Boolean);
    const isInPack = pack !== undefined || missingPack.test(line);
    if (passing.test(line) || !(isInPack || badData.test(line))) {
      if (!line.startsWith("error for tree")) this.otherError ||= line.trim();
      return;
    }
    const [, snapshot] = /<snapshot\/(\w+)>/.exec(line) ?? [];
    // Deployers see the evidence, and file names would reveal the services of others.
    this.evidence ||= line
      .replace(/tree \w+: file ".*" |(?<=\s)\/\S+|Fatal: /g, "")
      .trim()
      .slice(0, evidenceCharactersMax);
    this.isIndexWrong ||= isInPack || line.includes("<index/");
    if (pack !== undefined) this.packs.add(pack);
    if (snapshot !== undefined) this.snapshots.add(snapshot);
    if (line.startsWith("  ") && this.#tree !== "") this.trees.add(this.#tree);
  }
}
