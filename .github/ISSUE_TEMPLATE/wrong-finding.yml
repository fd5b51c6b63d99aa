name: A wrong finding
description: A finding blamed the wrong component, or a real failure was not found
labels: [diagnosis]
body:
  - type: textarea
    id: short
    attributes:
      label: The report
      description: Run `aisbf-check export reports/NAME.ndjson`, and paste the comments at the top of the file that it writes.
      render: text
    validations:
      required: true
  - type: textarea
    id: cause
    attributes:
      label: The real cause
      description: What was wrong, and how you know.
    validations:
      required: true
  - type: textarea
    id: record
    attributes:
      label: The export
      description: Attach that NAME.export.ndjson, zipped, and look through it first, because it keeps ids, usernames and model names. Never attach the record itself, which holds addresses, prompts and replies.
