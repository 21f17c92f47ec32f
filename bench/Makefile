# The benchmarks. The main Makefile includes this file, so paths are relative to the repository's root.
BENCHMARKS := bench bench-growth bench-explorer bench-node bench-cluster bench-overload bench-restart bench-failover \
  bench-client bench-page bench-playground search-planted search-protocols search-programs search-mutants search-coverage
.PHONY: $(BENCHMARKS)

# In this directory, make passes its goals to the main Makefile.
ifndef BUNDLES
$(BENCHMARKS):
	$(MAKE) -C .. $@
else

# The bench targets print the tables of docs/internals/benchmarks.md. They accept
# QUICK=1 for a smoke test. `make bench BASE=COMMIT` compares this build with that of a commit, and
# accepts CASES and ROUNDS.
bench: bundles ## Measures the simulator, or compares it with BASE=COMMIT
	$(BUNDLE) bench/$(if $(BASE),compare/)main.ts --outfile=.build/bench.js
	node .build/bench.js

# CASES='^explain custom' selects rows.
bench-growth: bundles ## Measures each command and call at two sizes
	$(BUNDLE) bench/growth/main.ts bench/growth/library.ts --external:ringsim --outdir=.build/growth
	node .build/growth/main.js

# Accepts BASE, CASES and STEPS.
bench-explorer: dist/apps/runtime.js $(TEST_PACKAGES)/$(DEPENDENCIES) ## Measures the explorer in Node.js and in Jest
	$(BUNDLE) bench/explorer/main.ts $(LAZY) --outfile=.build/bench-explorer.js
	node .build/bench-explorer.js

bench-node: bundles ## Measures one real node with each storage engine
	$(BUNDLE) bench/cluster/node.ts --outfile=.build/bench-node.js
	node .build/bench-node.js

# Accepts BASE and DURATION.
bench-cluster: bundles ## Compares three nodes with etcd and Redis; needs Go
	$(BUNDLE) bench/cluster/main.ts --outfile=.build/bench-cluster.js
	node .build/bench-cluster.js

bench-overload: bundles ## Overloads three nodes, their simulation and etcd
	$(BUNDLE) bench/cluster/overload/main.ts $(LAZY) --external:@grpc/grpc-js --outfile=.build/bench-overload.js
	node .build/bench-overload.js

bench-restart: bundles ## Restarts three nodes in turn, and their simulation
	$(BUNDLE) bench/cluster/restart/main.ts $(LAZY) --outfile=.build/bench-restart.js
	node .build/bench-restart.js

# Accepts BASE.
bench-failover: bundles ## Measures five nodes behind slow and cut links
	$(BUNDLE) bench/cluster/failover/main.ts --outfile=.build/bench-failover.js
	node .build/bench-failover.js

bench-client: bundles ## Compares the client library with ioredis
	$(BUNDLE) bench/cluster/client-library.ts --external:ioredis --outfile=.build/bench-client.js
	node .build/bench-client.js

# SCENARIO=FILE measures another scenario.
bench-page: bundles ## Measures the viewer in a browser
	$(BUNDLE) bench/page/main.ts $(LAZY) --external:playwright-core --outfile=.build/bench-page.js
	node .build/bench-page.js

bench-playground: bundles ## Measures the opening of the playground, and its actions
	$(BUNDLE) bench/page/playground.ts $(LAZY) --external:playwright-core --outfile=.build/bench-playground.js
	node .build/bench-playground.js

search-planted search-mutants search-coverage: | $(LUA)

# BUG='stale purge schedule' selects one bug.
search-planted: $(GENERATED) ## Times the search for each bug planted in the store
	$(BUNDLE) bench/search/planted/main.ts --external:esbuild --outfile=.build/search-planted.js
	node .build/search-planted.js

# Accepts BUG, RANGES, LIMIT, JOBS and CORRECT=1.
search-protocols: dist/ringsim.js ## Times the search for each protocol bug
	$(BUNDLE) bench/search/protocols/main.ts --outfile=.build/search-protocols.js
	node .build/search-protocols.js

# Accepts BUG, SEEDS and CORRECT=1.
search-programs: bundles ## Searches two clusters of programs for their bugs
	$(BUNDLE) bench/search/programs/main.ts --outfile=.build/search-programs.js
	node .build/search-programs.js

# SEEDS=40 limits each search, SAMPLE=2 selects other mutants, and SUBJECT is production or ring.
search-mutants: $(GENERATED) ## Reports which of 30 random mutants a search finds
	$(BUNDLE) bench/search/mutants/main.ts $(LAZY) --external:typescript --outfile=.build/search-mutants.js
	node .build/search-mutants.js

# CPU_SECONDS=60 limits the search.
search-coverage: $(GENERATED) ## Lists the store's branches that a search rarely reaches
	$(BUNDLE) bench/search/coverage/search.ts $(LAZY) --sourcemap --outfile=.build/covered-search.js
	$(BUNDLE) bench/search/coverage/main.ts $(LAZY) --outfile=.build/search-coverage.js
	node .build/search-coverage.js

endif
