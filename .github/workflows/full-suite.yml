name: full suite
on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  shard:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: node:26-bookworm
      # The tests start engines and hosts, whose storage cannot be on the container's own overlay file system.
      options: --privileged --cgroupns host --init --volume /tmp
    env:
      XDG_CACHE_HOME: /tmp/cache
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: npm run test:full -- --install --shard ${{ matrix.shard }}/${{ strategy.job-total }}
      # A release verifies these results.
      - uses: actions/upload-artifact@v7
        with:
          name: results-${{ matrix.shard }}
          path: /tmp/cache/swarmkit/test-results
          if-no-files-found: error
