packages:
  - packages/*
  - scripts

# The tools are declared in scripts/package.json, and work in the whole repository. At the top npm would read them when it
# installs the repository as a package, and it does not know catalogs.
publicHoistPattern:
  - "@biomejs/biome"
  - "@grpc/grpc-js"
  - "@types/node"
  - "@types/oidc-provider"
  - "@types/ws"
  - axe-core
  - esbuild
  - fast-check
  - jose
  - oidc-provider
  - playwright-core
  - typescript
  - vitest
  - ws
  - yaml

# Exact versions, one place. Why each is here: docs/inside/decisions/0002-dependencies.md.
catalog:
  "@biomejs/biome": 2.6.13
  "@codemirror/autocomplete": 6.20.4
  "@codemirror/commands": 6.11.2
  "@codemirror/lang-yaml": 6.1.4
  "@codemirror/language": 6.13.2
  "@codemirror/lint": 6.9.8
  "@codemirror/state": 6.7.6
  "@codemirror/view": 6.45.0
  "@grpc/grpc-js": 1.14.7
  "@koromix/koffi-linux-arm64": 3.5.1
  "@koromix/koffi-linux-x64": 3.5.1
  "@lezer/highlight": 1.2.5
  "@noble/ciphers": 2.5.0
  "@tanstack/react-virtual": 3.15.8
  "@types/dns-packet": 5.6.5
  "@types/dockerode": 4.0.2
  "@types/node": 26.6.13
  "@types/node-forge": 1.3.14
  "@types/oidc-provider": 9.16.1
  "@types/react": 19.3.5
  "@types/react-dom": 19.3.0
  "@types/ws": 8.18.2
  "@xterm/addon-fit": 0.11.0
  "@xterm/xterm": 6.0.0
  anser: 2.4.0
  axe-core: 4.14.2
  commander: 15.1.0
  croner: 11.2.3
  dns-packet: 5.6.1
  dockerode: 5.0.1
  esbuild: 0.28.2
  fast-check: 5.0.1
  ink: 8.0.0
  jose: 6.3.3
  koffi: 3.5.1
  long: 5.3.2
  node-diff3: 4.0.0
  node-forge: 2.0.0
  oidc-provider: 9.17.0
  openid-client: 6.9.1
  pino: 10.4.0
  playwright-core: 1.66.1
  prom-client: 15.1.3
  protobufjs: 8.8.1
  re2js: 2.14.0
  react: 19.3.1
  react-dom: 19.3.1
  sorted-btree: 2.1.0
  string-width: 9.0.0
  typescript: 7.1.2
  uplot: 1.6.32
  vitest: 5.1.2
  ws: 8.23.4
  yaml: 2.9.1

minimumReleaseAge: 1440

# Install scripts run only for packages named here, each with its reason.
allowBuilds:
  # Picks the platform's binary out of its optional dependencies.
  esbuild: true
  # Needed by dockerode only for docker over ssh, which swarmd does not use.
  cpu-features: false
  ssh2: false
  # Its install script only prints a notice.
  protobufjs: false
  # Its install script compiles the native module where no prebuilt one fits. swarmd uses only prebuilt ones.
  koffi: false
