# What a pull request would change, made without any secret: it runs the pull request's own code.
# The comment is posted by preview-comment.yml. Other repositories call both for experiments of theirs (docs/guides/ci.md).
name: Preview
on:
  pull_request:
  workflow_call:
    inputs:
      experiments:
        description: Experiment files to preview, separated by spaces; all of examples/ when empty
        type: string
        default: ""

permissions:
  contents: read

concurrency:
  group: preview-${{ github.event.pull_request.number || github.ref }}
  cancel-in-progress: true

jobs:
  preview:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          ref: ${{ github.event.pull_request.head.sha }}
          fetch-depth: 0
          persist-credentials: false
      - name: Get Orrery, where the repository is not its own
        if: job.workflow_repository != github.repository
        uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          repository: ${{ job.workflow_repository }}
          ref: ${{ job.workflow_sha }}
          path: .orrery
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 26
      - name: Compare every stack with what it is at the base
        env:
          ORRERY: ${{ job.workflow_repository == github.repository && '.' || '.orrery' }}
          BASE: origin/${{ github.base_ref }}
          EXPERIMENTS: ${{ inputs.experiments }}
        run: |
          npm ci --prefix "$ORRERY"
          # shellcheck disable=SC2086 # a list of files
          node "$ORRERY/cli/orrery.js" ci preview --base "$BASE" --output preview --summary "$GITHUB_STEP_SUMMARY" $EXPERIMENTS
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: orrery-preview
          path: preview/preview.json
          retention-days: 7
