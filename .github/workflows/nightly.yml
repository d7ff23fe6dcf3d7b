name: nightly
on:
  schedule:
    - cron: "47 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  seeds:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container: node:26-bookworm
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # Each run has its own range, and running it again repeats that range.
      - run: npm run sim -- --seeds 10000 --from "$((GITHUB_RUN_NUMBER * 10000))"
