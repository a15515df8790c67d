# A job for .gitlab-ci.yml that runs the checks of sinkproof.yaml.
# Set the CI/CD variable SINKPROOF_WHEEL to the path or URL of your wheel.
# On a runner that is not privileged, add --no-namespaces to the flags of a worker's check.
# This file is validated against GitLab's schema, but has not run on GitLab.
delivery-guarantee:
  image: python:3.15-bookworm # a Java or SQL project also needs a JDK and Maven
  script:
    - pip install "$SINKPROOF_WHEEL"
    - make .venv/installed # replace this with what builds your program
    - sinkproof check --junit junit.xml
  artifacts:
    when: always
    paths: [sinkproof-failures]
    reports:
      junit: junit*.xml
