# `make` builds, and `make help` lists the other targets.
# dist/ holds what ships, and .build/ the programs that build, test and measure it.
BIN := node_modules/.bin
HANDWRITTEN := $(shell find src \( -name '*.ts' -o -name '*.mts' \) -not -path '*/generated/*')
GENERATED := src/scenario/generated/validators.ts
SOURCES := $(HANDWRITTEN) $(GENERATED)
PAGE := $(wildcard src/viewer/*.css src/viewer/*.html src/viewer/*/*.css src/viewer/*/*.html)
DEPENDENCIES := node_modules/.package-lock.json
VERSION := $(shell node -p "require('./package.json').version")

# The steps of one goal run in parallel. Several goals, as in `make clean build`, run in order.
MAKEFLAGS += $(if $(word 2,$(MAKECMDGOALS)),,-j2)
unexport MAKEFLAGS

EVERYDAY := build bundles package run check test lint clean
LONG_TESTS := test-integration test-lsm test-slow test-settings test-cluster grade-full model suite-coverage
MAINTENANCE := schema golden docs api site screenshot distclean
.PHONY: help $(EVERYDAY) $(LONG_TESTS) $(MAINTENANCE)

BUNDLES := dist/ringsim.js dist/course.js dist/index.js dist/check.js dist/client.js dist/jest.js dist/vitest.mjs dist/page/page.js dist/apps/runtime.js
LUA := dist/lua/redis_lua.wasm
build: types bundles ## Builds the command, the library and its types (the default)
bundles: $(BUNDLES) dist/course.js.cache dist/licences.txt ## Builds everything but the types, which is faster

# Prints each target with the comment at the end of its rule.
help:
	@list() { echo "$$1"; shift; for target in "$$@"; do \
	  printf '  %-18s%s\n' $$target "$$(sed -n "s/^$$target:.* ## //p" $(MAKEFILE_LIST))"; done; }; \
	list 'Everyday targets:' $(EVERYDAY); echo; list 'Long tests:' $(LONG_TESTS); echo; \
	list 'Maintenance:' $(MAINTENANCE); echo; list 'Benchmarks:' $(BENCHMARKS)

# The build needs the development dependencies, which npm omits if NODE_ENV is `production`.
$(DEPENDENCIES): package-lock.json $(if $(wildcard node_modules/typescript),,incomplete-install)
	npm ci --include=dev --ignore-scripts --no-audit --no-fund
	@touch $@
.PHONY: incomplete-install

# Bundles must not depend on tsconfig.json, which the container build does not copy.
STRICT := --tsconfig-raw='{ "compilerOptions": { "strict": true } }'

# The alias keeps seedrandom from using system entropy.
BUNDLE := $(BIN)/esbuild --bundle --platform=node --target=node26 --format=cjs --log-level=warning $(STRICT) \
  --alias:crypto=./src/simulation/no-entropy.ts --define:RINGSIM_VERSION='"$(VERSION)"' $(SOURCE_MAPS)

# Records the contents of a bundle, for the list of licenses.
METAFILE = --metafile=.build/meta/$(@F).json

# Loaded only by commands that read YAML or compile a plug-in or a program.
LAZY := $(addprefix --external:,yaml zod esbuild acorn @jridgewell/trace-mapping)

CLI := --minify-whitespace $(LAZY) $(addprefix --external:,yargs chalk string-width cli-progress prom-client edn-data '@grpc/*' grpc-health-check protobufjs '@harperfast/*')

$(GENERATED): $(DEPENDENCIES) $(HANDWRITTEN) scripts/build/scenario-types.ts scripts/build/code-text.ts
	$(BUNDLE) scripts/build/scenario-types.ts $(LAZY) --outfile=.build/scenario-types.js
	node .build/scenario-types.js

# Node.js takes long to load the many files of yaml and zod, and cached code cannot import() the others.
IN_CLI := yaml zod chalk cli-progress
dist/ringsim.js: $(DEPENDENCIES) $(SOURCES) Makefile package.json
	$(BUNDLE) src/cli/main.ts $(filter-out $(addprefix --external:,$(IN_CLI)),$(CLI)) --banner:js='#!/usr/bin/env node' $(METAFILE) --outfile=$@

# This bundle runs only .conf files, so it omits the modules that other runs load on demand. If one
# were included, esbuild would wrap all its imports for lazy evaluation, which slows the start.
# Each file is a prerequisite, so a name that matches nothing fails the build.
NOT_IN_COURSE := scenario/formats/yaml/read runtime/compiler/compile-program plugins/loading/load-plugin \
  cli/files/plugin-sources inputs/plugin-scenario

# Cached code cannot use import().
dist/course.js: $(DEPENDENCIES) $(SOURCES) $(NOT_IN_COURSE:%=src/%.ts) Makefile package.json
	$(BUNDLE) src/cli/course-main.ts $(CLI) \
	  $(foreach name,$(patsubst inputs/%,%,$(NOT_IN_COURSE:cli/%=%)),--external:'*/$(name)' --external:'*/$(name).js') \
	  --minify --supported:dynamic-import=false $(METAFILE) --outfile=$@

dist/course.js.cache: dist/course.js entry/code-cache.js scripts/build/course-cache.js
	node scripts/build/course-cache.js > /dev/null

# Less text loads faster. Lines stay short, because test runners quote them.
dist/core.js: $(DEPENDENCIES) $(SOURCES) Makefile scripts/build/node-globals.mjs
	$(BUNDLE) src/jest/core.ts $(LAZY) --inject:scripts/build/node-globals.mjs \
	  --minify-whitespace --minify-syntax --line-limit=100 $(METAFILE) --outfile=$@

dist/index.js: dist/core.js scripts/build/library-entry.js
	node scripts/build/library-entry.js

dist/client.js: $(DEPENDENCIES) $(SOURCES) Makefile
	$(BUNDLE) src/api/client/index.ts $(METAFILE) --outfile=$@

dist/check.js: $(DEPENDENCIES) $(SOURCES) Makefile
	$(BUNDLE) src/api/check/index.ts $(METAFILE) --outfile=$@

dist/jest.js: dist/core.js
	$(BUNDLE) src/jest/index.ts --external:@jest/globals --external:./core.js --outfile=$@

# vitest is ESM-only.
dist/vitest.mjs: dist/core.js
	$(BUNDLE) --format=esm src/jest/vitest.mts --external:vitest --external:./core.js --outfile=$@

# `view` inlines these into one HTML file. simulator.ts and reader.ts run in web workers.
PAGE_ENTRIES := page.ts page.css colours.css steps.css page.html simulator.ts \
  $(addprefix playground/,playground.ts playground.css playground.html reader.ts)
FOR_BROWSER := $(BIN)/esbuild --bundle --minify --platform=browser --target=es2025 --format=iife \
  --log-level=warning $(STRICT) --alias:crypto=./src/simulation/no-entropy.ts
# Only a client can call `inject`, whose reader of steps would add 170 KB to every page.
dist/page/page.js: $(DEPENDENCIES) $(SOURCES) $(PAGE) Makefile
	$(FOR_BROWSER) src/viewer/simulator.ts --outfile=$(@D)/client-simulator.js
	$(FOR_BROWSER) $(addprefix src/viewer/,$(PAGE_ENTRIES)) --entry-names=[name] --external:'*/read-step' \
	  --loader:.html=copy $(METAFILE) --outdir=$(@D)

# The code that runs inside a simulated application's process.
dist/apps/runtime.js: $(DEPENDENCIES) $(SOURCES) Makefile scripts/build/app-runtime.ts \
  scripts/build/node-api.js src/runtime/process/node-api.json
	$(BUNDLE) scripts/build/app-runtime.ts $(LAZY) --outfile=.build/app-runtime.js
	node .build/app-runtime.js

# src/lua/c-api.ts depends on this exact build of the Lua engine.
$(LUA): $(DEPENDENCIES)
	mkdir -p $(@D)
	cp node_modules/lua-redis-wasm/dist/$(@F) $@

dist/ringsim.js dist/core.js: | $(LUA)

dist/licences.txt: $(BUNDLES) $(LUA) scripts/build/licences.ts
	$(BUNDLE) scripts/build/licences.ts --outfile=.build/licences.js
	node .build/licences.js

types: $(DEPENDENCIES) $(SOURCES) tsconfig.json scripts/build/declarations.js
	node scripts/build/declarations.js

# The name has no version, so that the commands that install it stay the same.
TARBALL := ringsim.tgz
package: build ## Builds ringsim.tgz, to install in another project
	npm pack --ignore-scripts --loglevel=error --pack-destination=$(dir $(TARBALL)) > /dev/null
	mv $(dir $(TARBALL))ringsim-$(VERSION).tgz $(TARBALL)

api: $(GENERATED) ## Generates the API reference from docstrings
	$(BIN)/typedoc

schema: $(GENERATED) ## Regenerates the JSON schema and the reference tables
	$(BIN)/esbuild scripts/docs/scenario-docs.ts --bundle --platform=node --target=node26 --format=cjs \
	  --log-level=warning $(LAZY) --external:typescript --outfile=.build/scenario-docs.js
	node .build/scenario-docs.js
	$(BIN)/prettier --write --log-level=warn scenario.schema.json docs/reference/*.md

docs: bundles ## Regenerates the anomalies guide and the figures in docs
	$(BIN)/esbuild scripts/docs/anomaly-docs.ts --bundle --platform=node --target=node26 --format=cjs \
	  --log-level=warning --alias:crypto=./src/simulation/no-entropy.ts $(LAZY) --outfile=.build/anomaly-docs.js
	node .build/anomaly-docs.js
	$(BIN)/prettier --write --log-level=warn docs/guides/anomalies.md
	./Application explain testcases/anomalies/S01-stale-read.fault.yaml --check acknowledgedWritesSurvive \
	  --svg docs/stale-read.svg > /dev/null
	./Application compare examples/which-protocol.yaml --vary cluster.membership=heartbeat,phi,swim,lifeguard \
	  --vary network.loss=0%,10%,20%,30%,40% --measures 'all removed,false removal rate,messages' \
	  --svg docs/which-protocol.svg > /dev/null
	M=cluster.membership; ./Application compare examples/which-protocol.yaml --vary network.loss=30% \
	  --vary $$M=heartbeat,phi,swim,lifeguard --vary swim:$$M.suspicionMult=1,2,4,8 \
	  --vary heartbeat:$$M.fanOut=5 --vary heartbeat:$$M.fail=1s --vary heartbeat:$$M.remove=2s,3s,4s,6s \
	  --vary phi:$$M.period=2500ms --vary phi:$$M.remove=1s --vary phi:$$M.pullInterval=10s \
	  --vary phi:$$M.threshold=0.5,1,2,3 \
	  --vary lifeguard:$$M.probeInterval=3s --vary lifeguard:$$M.suspicionMult=1,2,3,4 \
	  --against 'all removed' --measures 'false removal rate,messages' --svg docs/trade-off.svg > /dev/null
	./Application compare examples/zone-outage.yaml --vary cluster.zones=2,3,4,6 \
	  --vary cluster.coordinator=client,node --measures availability --seeds 10 --svg docs/zone-outage.svg > /dev/null
	./Application compare testcases/overload.yaml --vary workload.ratePerClient=1/s,2/s,4/s,6/s,8/s \
	  --vary cluster.cpu.queue=10000,15 --measures 'throughput,read latency p50,attempts' --seeds 6 \
	  --svg docs/retry-storm.svg > /dev/null
	./Application compare examples/quorums.yaml --vary cluster.replication.r=1,2,3 --vary cluster.replication.w=1,2,3 \
	  --measures 'stale reads,read latency p95,write latency p95' --seeds 10 --svg docs/quorums.svg > /dev/null

site: bundles ## Builds the docs and the playground as a static site
	$(BUNDLE) scripts/docs/site.mts $(LAZY) --outfile=.build/site.js
	node .build/site.js

screenshot: bundles ## Retakes the README's pictures of the viewer
	$(BUNDLE) scripts/docs/screenshot.ts --external:playwright-core --outfile=.build/screenshot.js
	node .build/screenshot.js

# Builds silently, so that the compiler's commands do not bury the result.
run: ## Runs testcases/create.conf
	$(MAKE) -s bundles
	./Application testcases/create.conf

JEST := node node_modules/jest/bin/jest.js --ci

test: bundles ## Runs the fast tests
	$(JEST)

# Packages that only an integration test imports, which would slow down every other installation.
TEST_PACKAGES := tests/runtime/packages
$(TEST_PACKAGES)/$(DEPENDENCIES): $(TEST_PACKAGES)/package-lock.json
	npm ci --prefix $(TEST_PACKAGES) --ignore-scripts --no-audit --no-fund
	@touch $@

# CI makes these while the linter leaves a core idle.
.PHONY: integration-inputs
integration-inputs: build $(TEST_PACKAGES)/$(DEPENDENCIES)

# Suites with real nodes spend much of their time waiting, so one more worker keeps the cores busy.
SPARE_WORKER = --maxWorkers=$(shell node -p 'String(os.availableParallelism() + 1)')

# A suite that runs a plug-in leaves memory behind. The limit replaces a worker before that piles up.
WORKERS = $(SPARE_WORKER) --workerIdleMemoryLimit=800MB
# SUITE_LIST=FILE runs only the suites that the file lists, one on each line, and SHARD=1/3 a third.
test-integration: integration-inputs ## Runs the tests that need processes, a browser or many runs
	$(if $(SUITE_LIST),tr '\n' '\0' < $(SUITE_LIST) | xargs -0) $(JEST) $(WORKERS) \
	  --testMatch '**/*.integration.ts' $(SHARD:%=--shard=%) $(if $(SUITE_LIST),--runTestsByPath)

# The change is what differs from the upstream branch or from main, or else the last commit.
# BASE=COMMIT compares with that commit instead.
check: $(DEPENDENCIES) ## Runs lint, test and the integration tests near a change
	@$(BUNDLE) scripts/check/main.ts --outfile=.build/check.js
	@node .build/check.js

test-lsm: bundles ## Tests lsm storage with RocksDB
	$(JEST) $(SPARE_WORKER) --testMatch '**/*.lsm.ts'

# Caches results, so that later runs check only what changed.
LINT := lint-eslint lint-types lint-format lint-imports lint-api lint-suites
.PHONY: $(LINT)
lint: $(LINT) ## Checks types, style, imports and the tests' budgets
$(LINT): $(GENERATED)
# ESLint holds the types of the whole project, which can exceed the default heap.
$(LINT): export NODE_OPTIONS += --max-old-space-size=8192
lint-eslint:
	$(BIN)/eslint --cache --cache-strategy content --cache-location node_modules/.cache/eslint.json .
# TypeScript 7 has no compiler API, so ts-jest, TypeDoc and ESLint use version 6, under the usual name.
TSC := node node_modules/typescript7/bin/tsc
lint-types:
	$(TSC) --incremental --tsBuildInfoFile node_modules/.cache/tsc.json
	$(TSC) -p bench/page --incremental --tsBuildInfoFile node_modules/.cache/tsc-page.json
lint-format:
	$(BIN)/prettier --check --log-level=warn --cache --cache-strategy content .
lint-imports:
	$(BIN)/depcruise --output-type err src
# lint-types reports the compiler's errors.
lint-api:
	$(BIN)/typedoc --emit none --skipErrorChecking
lint-suites:
	$(BUNDLE) scripts/suites/lint.ts --outfile=.build/lint-suites.js
	node .build/lint-suites.js $(words $(SLOW_SHARDS))

golden: bundles ## Updates the golden fingerprints and transcripts
	UPDATE_GOLDEN=1 $(JEST) golden

grade-full: bundles ## Grades each course scenario with 1,000 seeds
	./Application grade testcases/*.conf --seeds 1000

# Each part takes under half an hour on two cores, and has a target of its own, such as test-slow-1.
SLOW_SHARDS := 1 2 3 4 5 6
SLOW_PARTS := $(SLOW_SHARDS:%=test-slow-%) test-slow-lsm
.PHONY: $(SLOW_PARTS)
test-slow: ## Runs the slow tests, and property tests with all cases
	$(MAKE) --keep-going --jobs=1 $(SLOW_PARTS)

SLOW_JEST = RINGSIM_SLOW=1 $(JEST) $(WORKERS) --setupFiles ./tests/support/all-trials.ts
USES_TRIALS := --findRelatedTests tests/support/trials.ts
$(SLOW_SHARDS:%=test-slow-%): test-slow-%: integration-inputs
	$(JEST) --listTests --testMatch '**/*.slow.ts' > .build/slow-suites.txt
	$(JEST) --listTests --testMatch '**/*.{test,integration}.ts' $(USES_TRIALS) >> .build/slow-suites.txt
	tr '\n' '\0' < .build/slow-suites.txt | xargs -0 env $(SLOW_JEST) --shard=$*/$(words $(SLOW_SHARDS)) \
	  --testMatch '**/*.{slow,test,integration}.ts' --runTestsByPath
test-slow-lsm: bundles
	$(SLOW_JEST) --testMatch '**/*.lsm.ts' $(USES_TRIALS)

# Records the suites of CI, or those in SUITE_LIST, and reports on all recordings so far. Some
# suites measure memory or inspect their own process, and may fail while they are recorded.
suite-coverage: ## Shows which suites execute code that no other suite does
	$(MAKE) --what-if=Makefile integration-inputs SOURCE_MAPS=--sourcemap=external
	-$(if $(SUITE_LIST),tr '\n' '\0' < $(SUITE_LIST) | xargs -0) $(JEST) $(WORKERS) --env ./scripts/coverage/environment.js \
	  $(if $(SUITE_LIST),--testMatch '**/*.ts' --runTestsByPath,--testMatch '**/*.{test,integration}.ts')
	$(BUNDLE) scripts/coverage/main.ts $(LAZY) --external:typescript --outfile=.build/suite-coverage.js
	node .build/suite-coverage.js

# Records the times that jest wrote to the file RINGSIM_SUITE_TIMES.
.PHONY: suite-times slow-times
suite-times slow-times: $(DEPENDENCIES)
	$(BUNDLE) scripts/suites/update.ts --outfile=.build/update-times.js
	node .build/update-times.js "$$RINGSIM_SUITE_TIMES" tests/$@.txt

# Accepts SEEDS for each setting, and JOBS. Failures are saved in shrunk/.
test-settings: bundles ## Searches the random ring settings SETTINGS=1..300
	$(BUNDLE) tests/search/settings/main.ts $(LAZY) --outfile=.build/test-settings.js
	node .build/test-settings.js

# SEED=1 repeats a fault schedule, and STORAGE=lsm tests that engine.
test-cluster: bundles ## Injects faults into real nodes for MINUTES=60
	$(BUNDLE) tests/cluster/main.ts $(LAZY) --outfile=.build/test-cluster.js
	node .build/test-cluster.js

# QUICK=1 checks only the small configurations.
model: ## Checks the models of consensus and purges with Spin
	tests/model/check.sh

clean: ## Removes the build output and the course logs
	rm -rf dist .build types ringsim.tgz $(dir $(GENERATED)) docs/api dbg.log stats.log msgcount.log .*.log.*.tmp

distclean: clean ## Removes the build output, the logs and the dependencies
	rm -rf node_modules $(TEST_PACKAGES)/node_modules

# The container build does not copy the benchmarks.
-include bench/Makefile
