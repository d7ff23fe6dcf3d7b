// The YAML readers for Compose files and host inventories. They are loaded on demand, because most commands do not
// need them.
export {
  Budget,
  formatPlace,
  formatProject,
  fromSwarm,
  loadProject,
  Problems,
  readYaml,
  toStack,
} from "@swarmkit/spec/compose";
