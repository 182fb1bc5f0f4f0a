# Follows the README as most users do: with Docker and the current npm, and without root. Only this workflow uses the
# official images and downloads, for which the suite `user` has substitutes. A unit test compares it with the README.
name: README
on:
  push:
    branches: [main]
  schedule:
    - cron: "41 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: readme-${{ github.ref }}
  cancel-in-progress: true

jobs:
  user:
    strategy:
      fail-fast: false
      matrix:
        # kind needs 3 CPUs. In a private repository, these runners have only 2, so name larger ones.
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
        part: [readme, images]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: lts/*
      - run: npm install --global npm@latest
      - name: Hide the compilers, so that a failed download or pull cannot fall back to a build
        run: |
          mkdir "$RUNNER_TEMP/hidden"
          for program in buildah cargo go rustc; do ln -s /bin/false "$RUNNER_TEMP/hidden/$program"; done
          echo "$RUNNER_TEMP/hidden" >> "$GITHUB_PATH"
      - if: matrix.part == 'readme'
        run: npm ci && npm start
      - if: matrix.part == 'readme'
        run: npm test
      - if: matrix.part == 'readme'
        env:
          PULUMI_SKIP_CONFIRMATIONS: "true"
        run: |
          mkdir ../testnet && cd ../testnet
          npm init -y && echo allow-git=root >> .npmrc && npm install "github:$GITHUB_REPOSITORY"
          sed -n '/^schema: orrery/,/^$/p' "$GITHUB_WORKSPACE/README.md" | head -n -2 > testnet.yaml
          npx orrery new testnet.yaml --pulumi
          eval "$(npx orrery env)"
          pulumi stack init kind
          pulumi preview
          pulumi up
          npx orrery report testnet
          pulumi destroy
          npx orrery check testnet.yaml --only restart-all,split
      - name: Build every image, and run the built-in systems
        if: matrix.part == 'images'
        run: |
          npm ci
          npx orrery images build
          docker builder prune --all --force
          npx orrery run examples/mesh.yaml --target kind --destroy
          npx orrery run examples/ceramic.yaml --target kind --destroy
          npx orrery run examples/quorum.yaml --target kind --destroy
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: failure()
        with:
          name: results-${{ matrix.part }}-${{ matrix.runner }}
          path: results
          if-no-files-found: ignore
