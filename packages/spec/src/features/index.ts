// What follows if a manager or another node lacks a feature.

export { listFeatures } from "../policies/mixed-managers.ts";
export { featureTable } from "./feature-table.ts";
export {
  describeGap,
  isRefused,
  judgeFirstUse,
  judgePromotion,
} from "./judge-features.ts";
export { negotiatedFeatureTable, nodeFeatureTable } from "./node-feature-table.ts";
