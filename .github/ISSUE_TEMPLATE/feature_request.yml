name: Feature request
description: Something that you need and MeshMQ cannot do.
labels: [enhancement]
body:
  - type: textarea
    id: problem
    attributes:
      label: What are you trying to do?
      description: Include the scale, if it matters (nodes, clients, messages per second).
    validations:
      required: true
  - type: textarea
    id: proposal
    attributes:
      label: Proposed solution
      description: If another broker has this feature, name its setting or API.
  - type: textarea
    id: workaround
    attributes:
      label: Current workaround
