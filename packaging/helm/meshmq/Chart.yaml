apiVersion: v2
name: meshmq
description: MeshMQ, a clustered MQTT broker
type: application
version: 0.6.0
appVersion: "0.6.0"
kubeVersion: ">=1.21.0-0"
keywords: [mqtt, broker, iot, messaging]
