# Runs the standard scenarios. The card is in the summary of the job, and its pages are in the uploaded results.
report-card:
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
        base: "" # a report card needs no baselines
