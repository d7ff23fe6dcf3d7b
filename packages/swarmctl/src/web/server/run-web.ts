// The entry point of dist/swarmctl-web.mjs.
export { pageAssets } from "./page-assets.ts";
