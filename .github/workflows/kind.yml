# A run on kind for real, on the runner's Docker (kind/README.md).
name: kind
on:
  pull_request:
    paths: [kind/**, targets/**, images/**, test/docker/**, toolchain/versions.ts, .github/workflows/kind.yml]
  schedule:
    - cron: "17 4 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  kind:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 26
      - uses: actions/setup-go@4b73464bb391d4059bd26b0524d20df3927bd417 # v6.3.0
        with:
          go-version-file: toolchain/go.mod
          cache: false
      - run: npm ci
      - run: sudo env HOME="$HOME" PATH="$PATH" npm run test:kind # buildah wants to be root
