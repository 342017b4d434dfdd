name: Bug report
description: MeshMQ does not behave as the manual or the MQTT specification says.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Report vulnerabilities privately, as SECURITY.md describes. Remove passwords and cookies from what you paste.
  - type: input
    id: version
    attributes:
      label: Version
      description: The output of `meshmq version`; of every node, if they differ.
    validations:
      required: true
  - type: dropdown
    id: installation
    attributes:
      label: Installation
      options: [Source, Debian package, Portable archive, Docker, Kubernetes]
    validations:
      required: true
  - type: textarea
    id: behavior
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: Steps to reproduce
      description: Include the client library, the MQTT version, the QoS, and whether the session is persistent.
    validations:
      required: true
  - type: textarea
    id: configuration
    attributes:
      label: Configuration
      description: The settings that you changed, or your Helm values.
      render: text
  - type: textarea
    id: logs
    attributes:
      label: Logs and status
      description: The log around the failure, `meshmq_ctl cluster status` and `meshmq_ctl alarms list`.
      render: text
