# `npm test` for every pull request, and all suites every night (test/README.md).
name: Test
on:
  pull_request:
  schedule:
    - cron: "23 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: test-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'pull_request' && 60 || 300 }} # a new runner compiles every tool and image
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          fetch-depth: 0 # the suite `eks` runs the program of a release
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 24
      - uses: actions/setup-go@4b73464bb391d4059bd26b0524d20df3927bd417 # v6.3.0
        with:
          go-version-file: toolchain/go.mod
          cache: false
      - run: npm ci
      # The embedded cluster needs root. ORRERY_REQUIRE_CLUSTER turns a test that cannot run into a failure.
      - name: npm test
        if: github.event_name == 'pull_request'
        run: sudo env HOME="$HOME" PATH="$PATH" CI=true ORRERY_REQUIRE_CLUSTER=1 npm test
      - name: npm run test:all
        if: github.event_name != 'pull_request'
        run: |
          sudo rm -rf /usr/local/lib/android /usr/share/dotnet # the compiler caches need the disk space
          sudo env HOME="$HOME" PATH="$PATH" CI=true ORRERY_REQUIRE_CLUSTER=1 npm run test:all
