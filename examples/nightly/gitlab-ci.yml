# A job for a pipeline schedule. AISBF_CHECK_TOKEN and the other variables of the cluster file are masked variables of the project.
nightly:
  image: node:26
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  script:
    - npm ci
    - npx --no-install aisbf-check nightly --allow spends,mutates --report junit=reports/junit.xml
  # The history goes on from the night before.
  cache:
    key: aisbf-check-history
    when: always # a night with a finding fails the job
    paths: [reports]
  artifacts:
    when: always
    paths: [reports]
    reports:
      junit: reports/junit.xml
