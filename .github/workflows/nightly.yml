# Everything that `.ci/run` only samples, and two faults at once. `sudo -E` keeps CI=true, so a project that cannot run is a failure.
name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
jobs:
  long-suites:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    env:
      AISBF_CHECK_ALLURE: "1"
      AISBF_CHECK_RELEASES: all
      AISBF_CHECK_HEALTHY: "20"
      AISBF_CHECK_SAMPLE: all
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 20
      # What the pages of npm run report remember of earlier runs.
      - uses: actions/cache@v5
        with:
          path: reports/allure-history
          key: allure-history-nightly-${{ github.run_id }}
          restore-keys: allure-history-nightly-
      # The fault node-clock-differs needs libfaketime, which the public image lacks.
      - run: printf 'FROM node:22-slim\nRUN apt-get update && apt-get install -y libfaketime\n' | docker build --tag node:22-slim -
      - run: sudo -E env "PATH=$PATH" .ci/run --with pairs
      - if: always()
        run: |
          sudo -E env "PATH=$PATH" npm run report
          sudo chown -R "$USER" reports
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: reports
          path: reports
  # Every fault at every place of released nodes, and healthy clusters of random sizes.
  score:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 20
      - run: sudo -E env "PATH=$PATH" npm run setup -- --real
      - run: sudo -E env "PATH=$PATH" sh -c 'npx --no-install aisbf-check score --json --records reports/score-records > reports/score-fake.json'
      # The same faults without the rules that know them.
      - if: always()
        run: sudo -E env "PATH=$PATH" npx --no-install aisbf-check score --without-signature reports/score-records
      - if: always()
        run: sudo -E env "PATH=$PATH" sh -c 'npx --no-install aisbf-check score --node-kind real --json > reports/score-real.json'
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: score
          path: reports/score-*.json
  # Simulated gates. Each day has its own seeds, so no fix was made on them.
  simulation:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 20
      - run: sudo -E env "PATH=$PATH" npm run setup
      - run: |
          day=$(( $(date +%s) / 86400 ))
          sudo -E env "PATH=$PATH" npm run bench -- sim "$(( day * 2000 ))-$(( day * 2000 + 1999 ))"
  # Healthy clusters of many forms, alone and with drawn faults.
  variations:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 20
      - uses: mamba-org/setup-micromamba@v2
      - run: sudo -E env "PATH=$PATH" npm run setup -- --variations
      - run: sudo -E env "PATH=$PATH" npx --no-install aisbf-check score --variations
