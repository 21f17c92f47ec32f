cluster: { storage: { snapshotEvery: 10 } }
