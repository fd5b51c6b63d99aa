# Copy this file to .github/workflows/. It needs no secret and no access to the cluster.
name: drill
on: pull_request
permissions:
  contents: read
jobs:
  drill:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with: { node-version: 22 }
      - run: npm ci
      - run: npx --no-install aisbf-check drill --config aisbf
      - if: ${{ !cancelled() && hashFiles('reports/drill.md') != '' }}
        run: cat reports/drill.md >> "$GITHUB_STEP_SUMMARY"
