# Shows what a pull request would change in the networks of this repository, in the summary of the job. It needs no secret.
name: Preview
on: pull_request

permissions:
  contents: read

jobs:
  preview:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 26
      - run: npm ci
      - run: npx orrery ci preview --base "origin/$BASE" --summary "$GITHUB_STEP_SUMMARY"
        env:
          BASE: ${{ github.base_ref }}
