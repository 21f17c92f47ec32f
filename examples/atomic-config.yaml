# A config file for `serve --config` or `cluster --config` that turns on atomic operations.
cluster:
  replication: { atomic: true }
