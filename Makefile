# Short names for the CMake presets. Every target installs and builds what it needs, starting from a fresh clone.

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
.PHONY: test-asan test-tsan test-release kubernetes-tools chart-test kubernetes-test manifest upgrade-test

help:
	@echo "Build and run"
	@echo "  make run              build and run one node in the foreground, on port 1883"
	@echo "  make cluster          build and run a three-node cluster on this machine; Ctrl-C stops it"
	@echo "  make build            build meshmq, meshmq_ctl and meshmq_bench into $(BIN)"
	@echo "  make package          build a Debian package and a portable archive"
	@echo "  make deps             install the Debian (tools/deps.txt) and npm packages that the tests need"
	@echo "  make clean            remove build/"
	@echo "Test"
	@echo "  make check            unit tests and the checks of style and documentation"
	@echo "  make test             test-asan, test-tsan and test-release"
	@echo "  make test-asan        unit and end-to-end tests under AddressSanitizer and UBSan"
	@echo "  make test-tsan        tests of the threaded parts under ThreadSanitizer"
	@echo "  make test-release     cluster simulator, and budgets of instructions and memory"
	@echo "  make upgrade-test     rolling upgrade from the last release"
	@echo "  make chart-test       the Helm chart, rendered by Helm (needs micromamba, or KUBE_BIN=DIR)"
	@echo "  make kubernetes-test  chart-test, then install, upgrade and scale on a real control plane (needs root)"
	@echo "  make package-test     install package and archive in clean Debian systems (needs root)"
	@echo "  make sim              simulate SEEDS=N clusters with faults, or replay SEED=n"
	@echo "  make chaos            five nodes under load while links and nodes fail; reports loss and recovery time"
	@echo "  make fuzz             run every fuzzer for SECONDS=60 seconds"
	@echo "  make bench            compare MeshMQ and mosquitto under the same load"
	@echo "Maintain"
	@echo "  make format           format the sources (clang-format, Biome)"
	@echo "  make lint             check formatting; run clang-tidy, tsc, pyflakes and mypy"
	@echo "  make manifest         render packaging/kubernetes/meshmq.yaml from the chart"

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
	@built=$$(tools/package_portable.sh) && \
	  packaging/test/test_archive.py $$(echo "$$built" | tail -1) $(if $(ROOT),--root $(ROOT)/oldest)
	@built=$$(tools/package.sh) && \
	  packaging/test/test_package.py $$(echo "$$built" | tail -1) $(if $(ROOT),--root $(ROOT)/newest)

# Builds the last release into build/releases/, unless EARLIER_BIN names its programs. Not part of `make test`.
upgrade-test: deps build
	@earlier=$(if $(EARLIER_BIN),$(abspath $(EARLIER_BIN)),$$(tools/build_release.sh)) && \
	  MESHMQ_EARLIER_BIN=$$earlier MESHMQ_BIN=$(abspath $(BIN)) python3 tests/e2e/test_upgrade.py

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

# End-to-end tests mostly wait, so the next tree is built meanwhile at low priority.
test: deps
	@cmake --preset asan >/dev/null
	@cmake --build --preset asan
	@cmake --preset tsan >/dev/null
	@nice -n 19 cmake --build --preset tsan --target threaded_tests -j$(JOBS) >build/tsan/build.log 2>&1 & \
	  $(MAKE) --no-print-directory test-asan; status=$$?; wait; exit $$status
	@$(MAKE) --no-print-directory test-tsan
	@$(MAKE) --no-print-directory test-release

test-asan: deps
	@cmake --preset asan >/dev/null
	@cmake --build --preset asan
	@cd build/asan && $(CTEST) -j$(TEST_JOBS)

test-tsan: deps
	@cmake --preset tsan >/dev/null
	@cmake --build --preset tsan --target threaded_tests
	@cd build/tsan && $(CTEST) -j$(TEST_JOBS) -L threads

# Linking the portable programs here shows when a change breaks `make package`.
test-release: deps
	@cmake --preset release >/dev/null
	@cmake --build --preset release --target meshmq_sim meshmq meshmq_ctl meshmq_bench portable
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
