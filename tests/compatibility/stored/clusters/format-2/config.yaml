cluster: { replication: { atomic: false }, storage: { snapshotEvery: 10 } }
