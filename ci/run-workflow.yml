# Runs the experiment on kind for each pull request and every night. It needs no secret, so it also works for forks.
# The action is part of the installed package, so package-lock.json pins its version.
# The runner needs at least 3 CPUs. For private repositories, ubuntu-latest has only 2: choose a larger runner.
name: Experiments
on:
  pull_request:
  schedule:
    - cron: "37 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: orrery-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

jobs:
  pull-request:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          fetch-depth: 0 # includes the base branch, which has the baselines
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 26
      - run: npm ci
      - uses: ./node_modules/orrery
        with:
          files: EXPERIMENT

  nightly:
    if: github.event_name != 'pull_request'
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 26
      - run: npm ci
      - uses: ./node_modules/orrery
        with:
          files: EXPERIMENT
          runs: 6 # enough for `orrery baseline set`
