# Thin names over CMake presets. `make run` and `make test` do everything they need, from a fresh clone on.

SEEDS ?= 1000
BIN = build/release/bin
TRIES ?= 1
CTEST = ctest --output-on-failure --no-tests=error --repeat until-pass:$(TRIES)
JOBS ?= $(shell nproc)
# End-to-end tests wait more than they work.
TEST_JOBS ?= $(shell expr $(JOBS) \* 2)
SECONDS ?= 60
KUBE_BIN ?= build/kubernetes/bin
WITH_KUBERNETES = PATH="$(abspath $(KUBE_BIN)):$$PATH" MESHMQ_BIN=$(abspath $(BIN))

.PHONY: help deps node-deps build package package-test run check test cluster sim chaos fuzz fuzzers bench format lint clean
.PHONY: kubernetes-tools chart-test kubernetes-test manifest

help:
	@echo "make run       one node in the foreground, on 1883"
	@echo "make check     unit tests, style and documents, in the tree of make build: what one runs all day"
	@echo "make test      every test: unit, style, end-to-end under sanitizers; simulator"
	@echo "make cluster   three nodes on this machine, joined; Ctrl-C stops them"
	@echo "make build     $(BIN)/meshmq, meshmq_ctl, meshmq_bench"
	@echo "make package   a Debian package, and an archive for any Linux;  make package-test: both in clean Debians"
	@echo "make sim       SEEDS=N for N simulated clusters, SEED=n to replay one"
	@echo "make chaos     five nodes under load while links and nodes fail: what is lost, how fast it heals"
	@echo "make fuzz      every fuzzer for SECONDS=60 seconds"
	@echo "make bench     MeshMQ and mosquitto under the same load"
	@echo "make format    clang-format, biome;  make lint: these, clang-tidy, tsc, pyflakes and mypy as checks"
	@echo "make deps      Debian packages (tools/deps.txt) and npm packages of the tests"

deps:
	@tools/install_deps.sh

node-deps:
	@tools/install_deps.sh node

build: node-deps
	@cmake --preset release >/dev/null
	@cmake --build --preset release --target meshmq meshmq_ctl meshmq_bench dashboard

package: deps
	@tools/package.sh
	@tools/package_portable.sh

# Needs root, a mirror, and some minutes: not part of `make test`.
package-test: deps
	@packaging/test/test_archive.py $$(tools/package_portable.sh | tail -1) $(if $(ROOT),--root $(ROOT)/oldest)
	@packaging/test/test_package.py $$(tools/package.sh | tail -1) $(if $(ROOT),--root $(ROOT)/newest)

# Helm and Kubernetes are not in Debian: they come from conda-forge, or from KUBE_BIN. Not part of `make test`.
kubernetes-tools:
	@tools/install_kubernetes.sh $(KUBE_BIN)

chart-test: deps build kubernetes-tools
	@$(WITH_KUBERNETES) python3 tests/kubernetes/test_chart.py

# Needs root.
kubernetes-test: chart-test
	@$(WITH_KUBERNETES) python3 tests/kubernetes/test_cluster.py

manifest: kubernetes-tools
	@$(WITH_KUBERNETES) python3 tools/check_chart.py --update

run: node-deps
	@cmake --preset release >/dev/null
	@cmake --build --preset release --target meshmq meshmq_ctl dashboard
	@$(BIN)/meshmq foreground --data-dir data

cluster: build
	@python3 tools/cluster.py --bin $(BIN)

check: deps
	@cmake --preset release >/dev/null
	@cmake --build --preset release --target checks
	@cd build/release && $(CTEST) -j$(TEST_JOBS) -L "unit|tidy"

# End-to-end tests mostly wait: the next tree is built meanwhile, with the time that they leave.
test: deps
	@cmake --preset asan >/dev/null
	@cmake --build --preset asan
	@cmake --preset tsan >/dev/null
	@nice -n 19 cmake --build --preset tsan --target threaded_tests -j$(JOBS) >build/tsan/build.log 2>&1 & \
	  (cd build/asan && $(CTEST) -j$(TEST_JOBS)); status=$$?; wait; exit $$status
	@cmake --build --preset tsan --target threaded_tests
	@cd build/tsan && $(CTEST) -j$(TEST_JOBS) -L threads
	@cmake --preset release >/dev/null
	@cmake --build --preset release --target meshmq_sim meshmq meshmq_bench
	@cd build/release && $(CTEST) -j$(JOBS) -L "sim|budget"

sim: deps
	@cmake --preset release >/dev/null
	@cmake --build --preset release --target meshmq_sim
	@$(BIN)/meshmq_sim $(if $(SEED),--seed $(SEED),--seeds $(SEEDS))

chaos: build
	@python3 tests/cluster/chaos.py --bin $(BIN)

fuzzers: deps
	@cmake --preset fuzz >/dev/null
	@cmake --build --preset fuzz --target fuzzers

fuzz: fuzzers
	@python3 fuzz/run.py build/fuzz --seconds $(SECONDS) --jobs $(JOBS)

bench: build
	@cmake --build --preset release --target bare_relay
	@python3 bench/compare.py --bin $(BIN)

format:
	@git ls-files '*.cpp' '*.hpp' | xargs clang-format -i
	@cd dashboard && npm run --silent format

lint: deps
	@cmake --preset debug >/dev/null
	@python3 tools/lint.py --build build/debug
	@cd dashboard && npm run --silent check

clean:
	@rm -rf build
