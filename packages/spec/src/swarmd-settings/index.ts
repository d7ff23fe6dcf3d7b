// swarmd's settings file, which swarmd reads and `swarmctl up` writes.
export {
  findHostSetupFault,
  formatCloudInit,
  type HostSetup,
  lacksLibatomicTest,
} from "./cloud-init.ts";
export {
  findSettingsConflict,
  findValueFault,
  swarmdSettings,
  unsafeNameCharacter,
} from "./definitions.ts";
export { dnsZoneSyntax, parseDnsZone } from "./dns-zone.ts";
export { parseGenericResources } from "./generic-resources.ts";
export { type KnownSetting, parseSettings, type Setting } from "./parse-settings.ts";
