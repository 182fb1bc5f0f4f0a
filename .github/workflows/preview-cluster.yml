# What a pull request would change in a cluster on EKS, by Pulumi and the state of its stacks. It runs the pull request's
# own code with credentials: only for branches of this repository, in an environment whose rules say who lets it run.
# docs/guides/ci.md says what to set up; without PREVIEW_CLUSTER it does nothing.
name: Preview on the cluster
on:
  pull_request:

permissions:
  contents: read
  id-token: write # to take the AWS role

concurrency:
  group: preview-cluster-${{ github.event.pull_request.number }}
  cancel-in-progress: true

jobs:
  preview:
    if: vars.PREVIEW_CLUSTER != '' && github.event.pull_request.head.repo.full_name == github.repository
    environment: preview
    runs-on: ${{ vars.PREVIEW_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          ref: ${{ github.event.pull_request.head.sha }}
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 26
      - run: npm ci
      - uses: aws-actions/configure-aws-credentials@8df5847569e6427dd6c4fb1cf565c83acfa8afa7 # v6.0.0
        with:
          role-to-assume: ${{ vars.AWS_ROLE }}
          aws-region: ${{ vars.AWS_REGION }}
      - name: Ask Pulumi and the cluster
        env:
          BASE: origin/${{ github.base_ref }}
          CLUSTER: ${{ vars.PREVIEW_CLUSTER }}
          ORRERY_BACKEND_URL: ${{ vars.ORRERY_BACKEND_URL }}
          PASSPHRASE: ${{ secrets.ORRERY_PASSPHRASE }}
        run: |
          mkdir -p ~/.orrery
          echo "$PASSPHRASE" > ~/.orrery/passphrase
          node cli/orrery.js ci preview --engine --target eks --target-option "cluster=$CLUSTER" "region=$AWS_REGION" \
            --base "$BASE" --output preview --summary "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: orrery-preview
          path: preview/preview.json
          retention-days: 7
