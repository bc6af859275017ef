version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule: {interval: weekly}
    groups:
      libraries: {update-types: [minor, patch]}
    ignore:
      # Generated code needs a runtime of at least this version, so an update would exclude applications.
      - dependency-name: com.google.protobuf:protoc
  - package-ecosystem: docker
    directory: /
    schedule: {interval: weekly}
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: monthly}
