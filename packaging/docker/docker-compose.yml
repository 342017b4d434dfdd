# Three nodes that find each other: docker compose -f packaging/docker/docker-compose.yml up
# MQTT on 1883 of this machine (the first node), 1884 and 1885; the management API on 127.0.0.1:18083.
# The file sets no project name, because a new one would detach existing volumes. Choose one with `-p`.

x-node: &node
  image: meshmq
  pull_policy: never
  # Allow cluster.handover_wait plus 60 seconds.
  stop_grace_period: ${MESHMQ_STOP_GRACE_PERIOD:-80s}
  restart: unless-stopped
  networks:
    - mesh

x-environment: &environment
  MESHMQ_NODE__COOKIE: ${MESHMQ_COOKIE:?choose a secret that all nodes share}
  MESHMQ_CLUSTER__DISCOVERY: static
  MESHMQ_CLUSTER__STATIC__SEEDS: meshmq@node1.mesh,meshmq@node2.mesh,meshmq@node3.mesh
  MESHMQ_MANAGEMENT__DEFAULT_APPLICATION__SECRET: ${MESHMQ_API_SECRET:?choose a secret for the management API}
  # The first password of the dashboard user admin. With `public`, other containers could take the account.
  MESHMQ_DASHBOARD__DEFAULT_USER__PASSWORD: ${MESHMQ_DASHBOARD_PASSWORD:-${MESHMQ_API_SECRET}}

services:
  node1:
    <<: *node
    # Only one service builds the image: concurrent builds of one tag can fail.
    build:
      context: ../..
      dockerfile: packaging/docker/Dockerfile
    environment:
      <<: *environment
      MESHMQ_NODE__NAME: meshmq@node1.mesh
    networks:
      mesh:
        aliases: [node1.mesh]
    ports: ["1883:1883", "8083:8083", "127.0.0.1:18083:18083"]
    volumes: ["data1:/var/lib/meshmq"]
  node2:
    <<: *node
    environment:
      <<: *environment
      MESHMQ_NODE__NAME: meshmq@node2.mesh
    networks:
      mesh:
        aliases: [node2.mesh]
    ports: ["1884:1883"]
    volumes: ["data2:/var/lib/meshmq"]
  node3:
    <<: *node
    environment:
      <<: *environment
      MESHMQ_NODE__NAME: meshmq@node3.mesh
    networks:
      mesh:
        aliases: [node3.mesh]
    ports: ["1885:1883"]
    volumes: ["data3:/var/lib/meshmq"]

networks:
  mesh: {}

volumes:
  data1: {}
  data2: {}
  data3: {}
