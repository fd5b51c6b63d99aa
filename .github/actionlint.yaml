paths:
  .github/workflows/check.yml:
    ignore:
      # GitHub has both since 2026, actionlint 1.7.12 does not know them.
      - property "workflow_(repository|sha)" is not defined
