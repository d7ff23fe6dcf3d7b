// The YAML readers for Compose files and host inventories. They are loaded on demand, because most commands do not
// need them.
export {
  Budget,
  findProjectName,
  formatPlace,
  formatProject,
  fromSwarm,
  listKeys,
  loadProject,
  Problems,
  readYaml,
  toServiceName,
  toStack,
} from "@swarmkit/spec/compose";
