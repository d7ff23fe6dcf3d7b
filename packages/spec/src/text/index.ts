// Names, times and quantities as people read them.

export { describeFailedBackup } from "../backups/failed-backups.ts";
export {
  adviseRecovery,
  adviseRetry,
  formatRestoreCommand,
  formatRevertCommand,
} from "../backups/restore-command.ts";
export {
  type Action,
  actionKinds,
  advise,
  formatAction,
  keepAction,
  type Remedy,
  readAction,
  toActionField,
} from "./action.ts";
export {
  type Advice,
  formatAdvice,
  formatRemedy,
  parseAdvice,
  readLastAdvice,
  splitClauses,
} from "./advice.ts";
export { excerptsMax, keepCause } from "./excerpts.ts";
export { type NamesById, nameSome, nodeName, serviceName } from "./names.ts";
export {
  colorCodePattern,
  deceptiveCharacters,
  replaceDeceptive,
  stripColors,
  toPrintable,
  toPrintableLines,
} from "./printable.ts";
export { formatBytes, formatCpus, formatGenericResource, sum } from "./quantity.ts";
export { formatAgo, formatPast, formatRelative, formatSpan, newestFirst, toMs } from "./time.ts";
export { formatFinding, wireTexts } from "./wire-texts.ts";
