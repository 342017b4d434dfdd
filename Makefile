# Short names for the CMake presets. Every target installs and builds what it needs, starting from a fresh clone.

SEEDS ?= 1000
MODULE ?= broker
BIN = build/release/bin
TRIES ?= 1
# STRICT=1, for developers and CI: a compiler warning or a skipped test is a failure.
STRICT ?=
CONFIGURE = cmake --preset release $(if $(STRICT),-DMESHMQ_WERROR=ON) >/dev/null
CTEST = python3 $(CURDIR)/tools/run_ctest.py $(if $(STRICT),--fail-on-skip) --repeat until-pass:$(TRIES)
# ONLY=REGEX selects tests by name.
CTEST += $(if $(ONLY),-R '$(ONLY)')
JOBS ?= $(shell nproc)
# End-to-end tests wait more than they work.
TEST_JOBS ?= $(shell expr $(JOBS) \* 4)
SANITIZER_JOBS ?= $(shell expr $(JOBS) \* 2)
SECONDS ?= 60
KUBE_BIN ?= build/kubernetes/bin
WITH_KUBERNETES = PATH="$(abspath $(KUBE_BIN)):$$PATH" MESHMQ_BIN=$(abspath $(BIN))

.PHONY: help deps node-deps build package package-test run check test cluster sim chaos fuzz fuzzers bench format lint clean
.PHONY: test-asan test-tsan test-release kubernetes-tools chart-test kubernetes-test manifest upgrade-test
.PHONY: image-test package-deps test-deps test-all distro-test coverage rolling-upgrade-test released-tests docs model
.PHONY: test-exhaustive test-interop unit

help:
	@echo "Build and run"
	@echo "  make run              build and run one node in the foreground, on port 1883"
	@echo "  make cluster          build and run a three-node cluster on this machine; Ctrl-C stops it"
	@echo "  make build            build meshmq, meshmq_ctl and meshmq_bench into $(BIN)"
	@echo "  make package          build a Debian package and a portable archive"
	@echo "  make deps             install the Debian (tools/deps.txt) and npm packages of all targets"
	@echo "  make clean            remove build/"
	@echo "Test"
	@echo "  make unit             the unit tests of MODULE=broker, in the quick development build"
	@echo "  make check            unit tests and the checks of style and documentation"
	@echo "  make test             unit and end-to-end tests and a short simulation, on the build of make run"
	@echo "  make test-exhaustive  the end-to-end suites with every variant of a feature"
	@echo "  make test-interop     Apache Kafka, client libraries, Home Assistant and more (needs micromamba)"
	@echo "  make test-all         test, test-exhaustive, test-interop, test-release, test-asan and test-tsan"
	@echo "  make test-asan        unit and end-to-end tests under AddressSanitizer and UBSan"
	@echo "  make test-tsan        tests of the threaded parts under ThreadSanitizer"
	@echo "  make test-release     all modes of the simulator, and instruction budgets"
	@echo "  make coverage         line coverage by module"
	@echo "  make distro-test      make run and make test in a fresh Debian 13 (needs root)"
	@echo "  make upgrade-test     rolling upgrade from the last release, and that release's own tests"
	@echo "  make chart-test       the Helm chart, rendered by Helm (needs micromamba, or KUBE_BIN=DIR)"
	@echo "  make kubernetes-test  chart-test, then install, upgrade and scale on a real control plane (needs root)"
	@echo "  make package-test     install package and archive in clean Debian systems (needs root)"
	@echo "  make image-test       build the container image with buildah and run a cluster from it (needs root)"
	@echo "  make sim              simulate SEEDS=N clusters with faults, or replay SEED=n"
	@echo "  make model            check the protocol models in models/ with Spin"
	@echo "  make chaos            five nodes under load while links and nodes fail; reports loss and recovery time"
	@echo "  make fuzz             run every fuzzer for SECONDS=60 seconds"
	@echo "  make bench            compare MeshMQ and mosquitto under the same load"
	@echo "Maintain"
	@echo "  make format           format the sources (clang-format, Biome)"
	@echo "  make lint             check formatting; run clang-tidy, tsc, pyflakes and mypy"
	@echo "  make docs             build the manual as a searchable site in build/site"
	@echo "  make manifest         render packaging/kubernetes/meshmq.yaml from the chart"

deps:
	@tools/install_deps.sh

node-deps package-deps test-deps:
	@tools/install_deps.sh $(@:-deps=)

build: node-deps
	@$(CONFIGURE)
	@cmake --build --preset release --target meshmq meshmq_ctl meshmq_bench dashboard

package: package-deps
	@tools/package.sh
	@tools/release/package_portable.sh

# Needs root, a mirror, and some minutes: not part of `make test`.
package-test: deps
	@built=$$(tools/release/package_portable.sh) && \
	  packaging/test/test_archive.py $$(echo "$$built" | tail -1) $(if $(ROOT),--root $(ROOT)/oldest)
	@built=$$(tools/package.sh) && \
	  packaging/test/test_package.py $$(echo "$$built" | tail -1) $(if $(ROOT),--root $(ROOT)/newest)

# Needs root and a mirror. ROOT=DIR keeps layers and the compiler cache there; IMAGE=NAME skips the build.
image-test: deps
	@packaging/test/test_image.py $(if $(ROOT),--root $(ROOT)) $(if $(IMAGE),--image $(IMAGE))

upgrade-test:
	@$(MAKE) --no-print-directory -j1 rolling-upgrade-test released-tests

# Builds the last release, or FROM=VERSION, into build/releases/, unless EARLIER_BIN names its programs.
rolling-upgrade-test: test-deps build
	@earlier=$(if $(EARLIER_BIN),$(abspath $(EARLIER_BIN)),$$(tools/build_release.sh $(FROM))) && \
	  export PYTHONPATH=$(CURDIR)/tests/e2e MESHMQ_EARLIER_BIN=$$earlier MESHMQ_BIN=$(abspath $(BIN)) && \
	  python3 tests/e2e/upgrades/test_upgrade_doctor.py && python3 tests/e2e/upgrades/test_upgrade_binding.py && \
	  python3 tests/e2e/upgrades/test_upgrade_backup.py && python3 tests/e2e/upgrades/test_upgrade_retained.py && \
	  python3 tests/e2e/upgrades/test_upgrade.py && python3 tests/e2e/upgrades/test_upgrade_sinks.py && \
	  python3 tests/e2e/upgrades/test_upgrade_buffers.py && python3 tests/e2e/upgrades/test_upgrade_suspension.py && \
	  python3 tests/e2e/upgrades/test_upgrade_streams.py && \
	  python3 tests/e2e/upgrades/test_upgrade_queues.py && python3 tests/e2e/upgrades/test_upgrade_policy.py

released-tests: test-deps
	@$(CONFIGURE)
	@cmake --build --preset release
	@python3 tests/compatibility/run_released_tests.py --bin $(BIN) --jobs $(TEST_JOBS)

# Helm and Kubernetes are not in Debian: they come from conda-forge, or from KUBE_BIN. Not part of `make test`.
kubernetes-tools:
	@tools/install/install_kubernetes.sh $(KUBE_BIN)

chart-test: deps build kubernetes-tools
	@$(WITH_KUBERNETES) python3 tests/kubernetes/test_chart.py
	@$(WITH_KUBERNETES) python3 tests/kubernetes/test_grace_period.py

# Needs root.
kubernetes-test: chart-test
	@$(WITH_KUBERNETES) python3 tests/kubernetes/test_cluster.py

manifest: kubernetes-tools
	@$(WITH_KUBERNETES) python3 tools/check_chart.py --update

run: node-deps
	@$(CONFIGURE)
	@cmake --build --preset release --target meshmq meshmq_ctl dashboard
	@$(BIN)/meshmq foreground --data-dir data

cluster: build
	@python3 tools/cluster.py --bin $(BIN)

check: test-deps
	@$(CONFIGURE)
	@cmake --build --preset release --target checks
	@cd build/release && $(CTEST) -j$(TEST_JOBS) -L "unit|tidy"

test: test-deps
	@$(CONFIGURE)
	@cmake --build --preset release
	@cd build/release && $(CTEST) -j$(TEST_JOBS) -L "unit|tidy|e2e|short" $(if $(ONLY),,-LE exhaustive)

test-exhaustive: test-deps
	@$(CONFIGURE)
	@cmake --build --preset release
	@cd build/release && $(CTEST) -j$(TEST_JOBS) -L exhaustive

# The suites install their counterparts. INTEROP='kafka:MainPath clients' selects suites, and classes or cases in them.
test-interop: test-deps build
	@MESHMQ_BIN=$(abspath $(BIN)) tests/interop/run.sh $(INTEROP)

unit: deps
	@test -f build/dev/build.ninja || cmake --preset dev >/dev/null
	@cmake --build --preset dev --target $(MODULE)_test
	@cd build/dev && $(CTEST) -R '^unit.$(MODULE)$$'

test-all:
	@$(MAKE) --no-print-directory -j1 test test-exhaustive test-interop test-release test-asan test-tsan

test-asan: deps
	@cmake --preset asan >/dev/null
	@cmake --build --preset asan
	@cd build/asan && $(CTEST) -j$(SANITIZER_JOBS)

test-tsan: deps
	@cmake --preset tsan >/dev/null
	@cmake --build --preset tsan --target threaded_tests
	@cd build/tsan && $(CTEST) -j$(SANITIZER_JOBS) -L threads

# Linking the portable programs and the fuzzers here shows when a change breaks `make package` or `make fuzz`.
test-release: deps
	@$(CONFIGURE)
	@cmake --build --preset release --target meshmq_sim meshmq meshmq_ctl meshmq_bench meshmq_microbench portable fuzzers
	@cd build/release && $(CTEST) -j$(JOBS) -L "sim|budget"

coverage: deps
	@cmake --preset coverage >/dev/null
	@cmake --build --preset coverage
	@find build/coverage -name '*.gcda' -delete
	@cd build/coverage && $(CTEST) -j$(SANITIZER_JOBS) -L "unit|e2e"
	@python3 tools/coverage_report.py build/coverage

# Needs root and a mirror. ROOT=DIR keeps the system; CLANG=1 builds with its Clang.
distro-test: deps build
	@packaging/test/test_distribution.py --bin $(BIN) $(if $(ROOT),--root $(ROOT)) $(if $(CLANG),--clang)

model: deps
	@models/check.sh

sim: node-deps
	@$(CONFIGURE)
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
	@cmake --build --preset release --target bare_relay bare_grpc
	@python3 bench/compare.py --bin $(BIN)

docs: deps
	@tools/site/build_docs.sh

format:
	@git ls-files '*.cpp' '*.hpp' | xargs clang-format -i
	@cd dashboard && npm run --silent format

lint: deps
	@cmake --preset debug >/dev/null
	@MYPYPATH=tools:bench python3 tools/lint.py --build build/debug
	@cd dashboard && npm run --silent check

clean:
	@rm -rf build
