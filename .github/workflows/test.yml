# The static checks, the tests without processes and one experiment for every pull request, and all suites every night (test/README.md).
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
    strategy:
      fail-fast: false
      matrix:
        # All suites together would exceed the time limit of one job.
        part: ${{ fromJSON(github.event_name == 'pull_request' && '["pull request"]' || '["chains", "docker", "others"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'pull_request' && 60 || 300 }} # a new runner compiles every tool and image
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          fetch-depth: 0 # the suite `eks` runs the program of a release
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 26
      - uses: actions/setup-go@4b73464bb391d4059bd26b0524d20df3927bd417 # v6.3.0
        with:
          go-version-file: toolchain/go.mod
          cache: false
      - run: npm ci
      - name: Install what the suite `user` needs for its substitutes of the compiler images
        if: matrix.part == 'docker'
        run: |
          "$CONDA/bin/conda" create --yes --prefix "$RUNNER_TEMP/conda" --override-channels --channel conda-forge micromamba
          sudo install "$RUNNER_TEMP/conda/bin/micromamba" /usr/local/bin/
          sudo apt-get install --yes debian-archive-keyring
      # The embedded cluster needs root. ORRERY_REQUIRE_CLUSTER turns a test that cannot run into a failure.
      - name: Static checks, and the suites unit, slow and first
        if: github.event_name == 'pull_request'
        run: |
          npm run check
          sudo env HOME="$HOME" PATH="$PATH" CI=true ORRERY_REQUIRE_CLUSTER=1 npm run test:all -- --level ci unit slow first
      - name: npm run test:all
        if: github.event_name != 'pull_request'
        env:
          PART: ${{ matrix.part }}
        run: |
          chains=chain,evm,cosmos,chain-upgrades,ethereum,groups,saved
          docker=kind,minikube,user
          case "$PART" in
            chains) suites=$chains ;;
            docker) suites=$docker ;;
            *) suites=--except=$chains,$docker ;;
          esac
          sudo rm -rf /usr/local/lib/android /usr/share/dotnet # the compiler caches need the disk space
          sudo env HOME="$HOME" PATH="$PATH" CI=true ORRERY_REQUIRE_CLUSTER=1 npm run test:all -- "$suites"
