# The logic is in `orrery ci run` (docs/guides/ci.md). Inputs reach the scripts only as environment variables.
name: Orrery
description: Run experiments or studies on kind, and report the verdict

inputs:
  files:
    description: Experiment files, study files or glob patterns, separated by white space
    required: true
  runs:
    description: Runs of each experiment. The default is as many as its baseline has, or 1.
    default: ""
  parallel:
    description: Number of networks that run at once, or auto. The default is auto for report cards and fault searches, and otherwise 1.
    default: ""
  base:
    description: Branch to read the baselines from. If empty, they are read from the working tree.
    default: ${{ github.base_ref }}
  target:
    description: Cluster target
    default: kind
  args:
    description: More options for `orrery ci run`, separated by white space. Quotes have no special meaning.
    default: ""
  working-directory:
    description: Folder that `files` and the baselines folder are relative to
    default: .

outputs:
  verdict:
    description: pass, fail, invalid, inconclusive or error
    value: ${{ steps.run.outputs.verdict || 'error' }}
  repeated:
    description: Number of invalid runs of experiments that were repeated
    value: ${{ steps.run.outputs.repeated }}
  results:
    description: Path of the results folder
    value: ${{ steps.install.outputs.results }}
  junit:
    description: Path of the JUnit file
    value: ${{ steps.run.outputs.junit }}
  artifact-url:
    description: URL of the uploaded results
    value: ${{ steps.upload.outputs.artifact-url }}

runs:
  using: composite
  steps:
    # On Linux, npm installs the Node.js version that Orrery needs, so the job keeps its own version.
    - name: Install Orrery
      id: install
      shell: bash
      run: |
        if ! command -v node > /dev/null; then
          echo "::error::Orrery needs Node.js and npm. Add actions/setup-node before this step."
          exit 3
        fi
        cd "$GITHUB_ACTION_PATH"
        if [[ ! -d dist && ! -d node_modules ]]; then
          npm ci --no-audit --no-fund
        fi
        results=$(mktemp -d "$RUNNER_TEMP/orrery-$GITHUB_JOB-XXXXXX")
        {
          echo "results=$results"
          echo "artifact=$(basename "$results")"
          echo "tools=$(git hash-object toolchain/versions.ts)"
        } >> "$GITHUB_OUTPUT"

    # Images are not cached: one that is built from a branch or a moving tag would become stale.
    - name: Cache the tools
      if: runner.environment == 'github-hosted'
      uses: actions/cache@cdf6c1fa76f9f475f3d7449005a359c84ca0f306 # v5.0.3
      with:
        path: ~/.orrery/cache/tools
        key: orrery-tools-${{ runner.os }}-${{ runner.arch }}-${{ steps.install.outputs.tools }}

    - name: Run the experiments
      id: run
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        INPUT_FILES: ${{ inputs.files }}
        INPUT_RUNS: ${{ inputs.runs }}
        INPUT_PARALLEL: ${{ inputs.parallel }}
        INPUT_BASE: ${{ inputs.base }}
        INPUT_TARGET: ${{ inputs.target }}
        INPUT_ARGS: ${{ inputs.args }}
        RESULTS: ${{ steps.install.outputs.results }}
      run: |
        read -r -a files <<< "${INPUT_FILES//[$'\r\n']/ }"
        read -r -a args <<< "${INPUT_ARGS//[$'\r\n']/ }"
        options=(--target "$INPUT_TARGET" --results "$RESULTS")
        if [[ $INPUT_TARGET == kind ]]; then
          options+=(--target-option cluster=orrery-ci)
        fi
        if [[ -n $INPUT_RUNS ]]; then
          options+=(--runs "$INPUT_RUNS")
        fi
        if [[ -n $INPUT_PARALLEL ]]; then
          options+=(--parallel "$INPUT_PARALLEL")
        fi
        if [[ -n $INPUT_BASE ]]; then
          base="refs/remotes/origin/$INPUT_BASE"
          options+=(--base "$base")
          # If the fetch fails, the command reports the missing branch.
          git rev-parse --quiet --verify "$base" > /dev/null ||
            git fetch --no-tags --depth=1 origin "refs/heads/$INPUT_BASE:$base" ||
            echo "::warning::The base branch could not be fetched."
        fi
        node "$GITHUB_ACTION_PATH/cli/orrery.js" ci run "${args[@]}" "${options[@]}" -- "${files[@]}"
        if [[ ! -f $RESULTS/junit.xml ]]; then
          echo "::error::Orrery ran no experiment. Check the input args."
          exit 3
        fi

    - name: Upload the results
      id: upload
      if: always() && steps.install.outcome == 'success'
      uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
      with:
        name: ${{ steps.install.outputs.artifact }}
        # Captured volumes contain the keys of their network.
        path: |
          ${{ steps.install.outputs.results }}
          !${{ steps.install.outputs.results }}/**/network.orrery*

    # A cancelled job leaves its network behind. GitHub discards its own runners.
    - name: Delete the cluster
      if: always() && steps.install.outcome == 'success' && inputs.target == 'kind' && runner.environment != 'github-hosted'
      shell: bash
      run: node "$GITHUB_ACTION_PATH/cli/orrery.js" kind down --name orrery-ci
