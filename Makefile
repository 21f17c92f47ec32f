# Bare `make` builds. Each target is also an npm script.
BIN := node_modules/.bin
SOURCES := $(shell find src -name '*.ts')
PAGE := $(wildcard src/page/*.css src/page/*.html src/page/*/*.css src/page/*/*.html)
DEPENDENCIES := node_modules/.package-lock.json
VERSION := $(shell node -p "require('./package.json').version")

.PHONY: build run test lint api schema docs site bench bench-cluster bench-page golden grade-full test-slow test-cluster search-planted clean distclean

BUNDLES := dist/ringsim.js dist/index.js dist/jest.js dist/vitest.mjs dist/page/page.js
build: $(BUNDLES) dist/licences.txt

$(DEPENDENCIES): package-lock.json
	npm ci --ignore-scripts --no-audit --no-fund
	@touch $@

# Bundles are the same where there is no tsconfig.json.
STRICT := --tsconfig-raw='{ "compilerOptions": { "strict": true } }'

# Chance comes from the seed alone: what seedrandom would fetch from the machine is left out.
BUNDLE := $(BIN)/esbuild --bundle --platform=node --target=node20 --format=cjs --log-level=warning $(STRICT) \
  --alias:crypto=./src/simulation/no-entropy.ts --define:RINGSIM_VERSION='"$(VERSION)"'

# What is in a bundle, for the licences.
SAY = --metafile=dist/meta/$(@F).json

# Loaded only where there is YAML to read.
LAZY := --external:yaml --external:zod

dist/ringsim.js: $(DEPENDENCIES) $(SOURCES) Makefile package.json
	$(BUNDLE) src/cli/main.ts --minify-whitespace --banner:js='#!/usr/bin/env node' \
	  --external:yargs --external:chalk --external:string-width --external:cli-progress \
	  --external:prom-client $(LAZY) $(SAY) --outfile=$@

dist/index.js: $(DEPENDENCIES) $(SOURCES) Makefile
	$(BUNDLE) src/index.ts $(LAZY) $(SAY) --outfile=$@

dist/jest.js: $(DEPENDENCIES) $(SOURCES) Makefile
	$(BUNDLE) src/jest/index.ts --external:@jest/globals $(LAZY) $(SAY) --outfile=$@

# vitest can only be imported, and such a module has neither __dirname nor require.
dist/vitest.mjs: $(DEPENDENCIES) $(SOURCES) Makefile
	$(BUNDLE) --format=esm src/jest/vitest.ts --external:vitest $(LAZY) $(SAY) --outfile=$@ \
	  --banner:js="import { createRequire as requireOf } from 'node:module'; const require = requireOf(import.meta.url); const __dirname = require('node:path').dirname(require('node:url').fileURLToPath(import.meta.url));"

# What `view` puts into one file. The simulator is for a worker of the page, and so is the reader of the playground.
PAGE_ENTRIES := page.ts page.css colours.css page.html simulator.ts \
  $(addprefix playground/,playground.ts playground.css playground.html reader.ts)
dist/page/page.js: $(DEPENDENCIES) $(SOURCES) $(PAGE) Makefile
	$(BIN)/esbuild $(addprefix src/page/,$(PAGE_ENTRIES)) --bundle --minify --entry-names=[name] \
	  --platform=browser --target=es2023 --format=iife --log-level=warning $(STRICT) \
	  --alias:crypto=./src/simulation/no-entropy.ts --loader:.html=copy $(SAY) --outdir=$(@D)

dist/licences.txt: $(BUNDLES) scripts/licences.ts
	$(BUNDLE) scripts/licences.ts --outfile=dist/licences.js
	node dist/licences.js

# What the package holds beside the bundles. npm makes both before it packs or installs a checkout.
types: $(DEPENDENCIES) $(SOURCES) tsconfig.types.json
	rm -rf $@
	$(BIN)/tsc -p tsconfig.types.json

# The pages of the library's API, from its docstrings.
api: $(DEPENDENCIES)
	$(BIN)/typedoc

# What is made from the schema of scenario files and from types: for editors, and for people.
schema: $(DEPENDENCIES)
	$(BIN)/esbuild scripts/scenario-docs.ts --bundle --platform=node --target=node20 --format=cjs \
	  --log-level=warning $(LAZY) --external:typescript --outfile=dist/scenario-docs.js
	node dist/scenario-docs.js
	$(BIN)/prettier --write --log-level=warn scenario.schema.json docs/scenarios.md docs/protocols.md

# What is made from the runs of testcases/anomalies: their page, and the picture that the README begins with.
docs: build
	$(BIN)/esbuild scripts/anomaly-docs.ts --bundle --platform=node --target=node20 --format=cjs \
	  --log-level=warning --alias:crypto=./src/simulation/no-entropy.ts $(LAZY) --outfile=dist/anomaly-docs.js
	node dist/anomaly-docs.js
	$(BIN)/prettier --write --log-level=warn docs/anomalies.md
	./Application explain testcases/anomalies/S01-stale-read.fault.yaml --check acknowledgedWritesSurvive \
	  --svg docs/stale-read.svg > /dev/null

# The playground and the documents, as a folder for any web server.
site: build
	$(BUNDLE) scripts/site.mts $(LAZY) --outfile=dist/site.js
	node dist/site.js

run: build
	./Application testcases/create.conf

# The examples of the documents are compiled with the types.
test: build types
	$(BIN)/jest --ci

# What has not changed since is not looked at again; a clean clone looks at everything.
lint: $(DEPENDENCIES)
	$(BIN)/tsc --incremental --tsBuildInfoFile node_modules/.cache/tsc.json
	$(BIN)/tsc -p src/page --incremental --tsBuildInfoFile node_modules/.cache/tsc-page.json
	$(BIN)/tsc -p bench/page --incremental --tsBuildInfoFile node_modules/.cache/tsc-bench-page.json
	$(BIN)/eslint --cache --cache-strategy content --cache-location node_modules/.cache/eslint.json .
	$(BIN)/prettier --check --log-level=warn --cache --cache-strategy content .
	$(BIN)/depcruise --output-type err src
	$(BIN)/typedoc --emit none

# Measures; asserts nothing. docs/measurements.md has the results.
bench: build
	$(BUNDLE) bench/main.ts --outfile=dist/bench.js
	node --expose-gc dist/bench.js

# Compares three nodes with etcd and Redis: five minutes, or QUICK=1 for a smoke test. Needs Go; see docs/measurements.md.
bench-cluster: build
	$(BUNDLE) bench/cluster/main.ts --outfile=dist/bench-cluster.js
	node dist/bench-cluster.js

# The page of a run in a browser: a minute.
bench-page: build
	$(BUNDLE) bench/page/main.ts $(LAZY) --external:playwright-core --outfile=dist/bench-page.js
	node dist/bench-page.js

# The only way golden values change; say why in the commit.
golden: build
	UPDATE_GOLDEN=1 $(BIN)/jest --ci golden

# All seven scenarios over 1,000 seeds each.
grade-full: build
	./Application grade testcases/*.conf --seeds 1000

# 200 to 1,000 nodes, every trial of every property, the package in every way: minutes, not seconds.
test-slow: build
	$(BIN)/jest --ci --testMatch '**/*.slow.ts'

# Nodes as processes, with clients and faults: an hour, or MINUTES=5. SEED=1 has the same faults again.
test-cluster: build
	$(BUNDLE) tests/cluster/main.ts $(LAZY) --outfile=dist/test-cluster.js
	node dist/test-cluster.js

# Bugs planted in the node code, one at a time, and how soon the search finds each: hours for all, or BUG='deleted again'.
search-planted: $(DEPENDENCIES)
	$(BUNDLE) tests/search/planted/main.ts --external:esbuild --outfile=dist/search-planted.js
	node dist/search-planted.js

clean:
	rm -rf dist types docs/api dbg.log stats.log msgcount.log .*.log.*.tmp

distclean: clean
	rm -rf node_modules
