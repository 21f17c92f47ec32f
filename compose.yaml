# A three-node cluster. Create the two secrets first:
#   mkdir -m 700 secrets
#   openssl rand -hex 32 > secrets/password
#   openssl rand -hex 32 > secrets/secret
#   chmod 644 secrets/*
name: ringsim

x-node: &node # Each service gets its own tag, because parallel builds of one tag conflict.
  build: .
  # The init process forwards signals even during startup, so `stop` always ends a node cleanly.
  init: true
  restart: unless-stopped
  secrets: [password, secret]
  entrypoint:
    - ./Application
    - serve
    - --host=0.0.0.0
    - --port=7000
    - --data-dir=/data
    - --password-file=/run/secrets/password
    - --secret-file=/run/secrets/secret
    # Traffic stays on this machine: the network is private, and the ports are published on loopback.
    - --allow-plaintext
    - --bootstrap-expect=3
    - --join=node1:7000,node2:7000,node3:7000
    - --metrics-addr=9000
  healthcheck:
    test:
      - CMD
      - node
      - -e
      - "fetch('http://localhost:9000/healthz').then(({ ok }) => process.exit(ok ? 0 : 1))"
    interval: 10s
    timeout: 5s
    start_period: 1m

services:
  node1:
    <<: *node
    command: [--node-id=node1, --advertise=node1:7000]
    ports: ['127.0.0.1:7001:7000']
    volumes: ['data1:/data']
  node2:
    <<: *node
    command: [--node-id=node2, --advertise=node2:7000]
    ports: ['127.0.0.1:7002:7000']
    volumes: ['data2:/data']
  node3:
    <<: *node
    command: [--node-id=node3, --advertise=node3:7000]
    ports: ['127.0.0.1:7003:7000']
    volumes: ['data3:/data']

secrets:
  password: { file: ./secrets/password }
  secret: { file: ./secrets/secret }

volumes:
  data1:
  data2:
  data3:
