# Posts the preview of a pull request. This job may write comments and never runs the pull request's code: it takes
# Orrery as it is on the base branch, or as the calling repository has pinned it, and reads the artifact as data.
name: Preview comment
on:
  workflow_run:
    workflows: [Preview, Preview on the cluster]
    types: [completed]
  workflow_call:

permissions:
  actions: read
  contents: read
  pull-requests: write

jobs:
  comment:
    if: github.event.workflow_run.event == 'pull_request' && github.event.workflow_run.conclusion == 'success'
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          repository: ${{ job.workflow_repository }}
          ref: ${{ job.workflow_sha }}
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 26
      - run: npm ci
      - uses: actions/download-artifact@70fc10c6e5e1ce46ad2ea6f2b72d43f7d47b13c3 # v8.0.0
        with:
          name: orrery-preview
          path: preview
          run-id: ${{ github.event.workflow_run.id }}
          github-token: ${{ github.token }}
      - run: node cli/orrery.js ci comment preview/preview.json
        env:
          GITHUB_TOKEN: ${{ github.token }}
