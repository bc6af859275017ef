# kvcluster. "make help" lists the common targets.
SHELL := /bin/bash
.DEFAULT_GOAL := help
# All targets build into the same directories.
.NOTPARALLEL:
JAVA_HOME := $(shell build/jdk25)
export JAVA_HOME
# The wrapper downloads Maven if none is installed.
MVN := $(if $(shell command -v mvn),mvn,./mvnw)
# Suppresses the JDK 25 warnings that Maven's own libraries cause.
export MAVEN_OPTS := $(MAVEN_OPTS) --sun-misc-unsafe-memory-access=allow
# Tests and benchmarks start their own clusters, which the credentials of the caller do not fit.
unexport KV_CREDENTIALS

VERSION := $(shell sed -n 's|^  <version>\(.*\)</version>|\1|p' pom.xml)
# Adds the commit to the version of the programs. Maven would not rewrite a JAR only because its manifest has changed.
COMMIT = $(shell git describe --always --dirty --abbrev=8 --exclude='*' 2> /dev/null)
STAMP = -Dbuild.suffix=$(addprefix +,$(COMMIT)) -Dmaven.jar.forceCreation=true

COMMON_TARGETS = run test-unit fmt check test test-tier2 docs e2e images install bench

# Help syntax: "##@ Heading", "target: ## Description", and "#> VARIABLE=example  meaning" (two spaces) below a target.
.PHONY: help help-all
help:
	@for target in $(COMMON_TARGETS); do printf '  %-10s %s\n' $$target "$$(sed -n "s/^$$target:.*## //p" Makefile)"; done
	@echo; echo '"make help-all" lists every target with its variables.'

help-all:
	@awk '/^##@ / { printf "\n%s\n", substr($$0, 5) } \
	  /^[a-z0-9-]+:.*## / { printf "  %-18s %s\n", substr($$0, 1, index($$0, ":") - 1), substr($$0, index($$0, "## ") + 3) } \
	  /^#> / { split(substr($$0, 4), part, "  "); printf "  %-18s   %s: %s\n", "", part[1], part[2] }' $(MAKEFILE_LIST)

# Lets a target that names its tests run them regardless of their tags. pom.xml defines the tags.
ALL_TAGS = -Dtest.groups.excluded=

# Maven overwrites a JAR in place, which would crash a local cluster that has it open. It therefore gets a copy to overwrite.
.PHONY: jdk
jdk:
	@build/jdk25 > /dev/null
	@for jar in $(wildcard $(foreach program,cli local operator storage-node,$(program)/target/$(program).jar)); do \
	  cp -p $$jar $$jar.$$$$ && mv $$jar.$$$$ $$jar || exit 1; done

# Prints only module names and errors, so that the progress is visible. A short build is faster without the C2 compiler.
define build
@[ -f local/target/local.jar ] || echo "The first build downloads about 250 MB of libraries."
@set -o pipefail; MAVEN_OPTS="-XX:TieredStopAtLevel=1 $$MAVEN_OPTS" $(MVN) package -T1C -DskipTests -Dstyle.color=never $(1) | \
  awk '/^\[INFO\] Building .*\[[0-9]+\/[0-9]+\]$$/ { print "building " $$3, $$NF; fflush() } /^\[ERROR\]/ { print; fflush() }'
@build/kv-cache
endef

# Only kv, local mode, the operator and the node.
PROGRAMS = -Dmaven.test.skip=true -Dmaven.source.skip=true -pl cli,local,storage-node -am
.PHONY: programs
programs: jdk
	$(call build,$(PROGRAMS))

.PHONY: stamped-programs
stamped-programs: jdk
	$(call build,$(PROGRAMS) $(STAMP))

# Also the examples and the test classes, which the benchmarks use.
.PHONY: package
package: jdk
	$(call build)

.PHONY: linux
linux:
	@[ "$$(uname -s)" = Linux ] || { echo "local mode requires Linux, but this is $$(uname -s). Use the development container (docs/guides/local.md), or install the chart on Kubernetes." >&2; exit 1; }

##@ Run and install

.PHONY: run
run: linux programs ## Start a local cluster: Kubernetes API, operator and three nodes
#> RUN="--http-port 9090"  options for "kv local up"
	@bin/kv local up --example examples/local.yaml $(RUN) || [[ $$? =~ ^(130|143)$$ ]] # Ctrl-C (SIGINT) or "kv local down" (SIGTERM)

.PHONY: dashboards
dashboards: ## Start Prometheus and Grafana for the cluster of "make run"
#> SERVER=localhost:8080  HTTP address of a node
#> OPERATOR=host:port  HTTP address of the operator
	@build/dashboards

.PHONY: java-client
java-client: jdk ## Install the Java client into ~/.m2 and build examples/java-client
	$(MVN) -q install -DskipTests -Pjavadoc -pl client -am
	$(MVN) -q -f examples/java-client package

DIST = target/kvcluster-$(VERSION)

.PHONY: dist
dist: stamped-programs ## Build an archive with kv, local mode and the chart (runs on any Java 25)
	@build/dist $(DIST)
	@tar -czf $(DIST).tar.gz -C target kvcluster-$(VERSION)
	@rm -rf $(DIST); ls -sh $(DIST).tar.gz

.PHONY: dist-check
dist-check: dist ## Unpack the archive elsewhere and smoke-test it
	@build/dist-check $(DIST).tar.gz

PREFIX ?= /usr/local
.PHONY: install
install: stamped-programs ## Install kv and local mode under PREFIX
#> PREFIX=/usr/local  installation directory
	@build/dist "$(DESTDIR)$(PREFIX)/lib/kvcluster"
	@mkdir -p "$(DESTDIR)$(PREFIX)/bin"
	@for command in bin/*; do ln -sf "../lib/kvcluster/$$command" "$(DESTDIR)$(PREFIX)/$$command"; done
	@echo "installed; try: $(PREFIX)/bin/kv local up"

##@ Develop

.PHONY: fmt
fmt: jdk ## Format the sources
	$(MVN) -q spotless:apply

.PHONY: check
check: jdk ## Compile with static checks and verify formatting, without tests
	build/checked all $(MVN) verify -DskipTests -Derrorprone.warnings=

.PHONY: crds
crds: jdk ## Regenerate the CRD from the Java records
	$(MVN) -q test -pl crds -Dtest=CrdDriftTest $(ALL_TAGS) -Dkvcluster.crds.write=true

.PHONY: docs
docs: jdk ## Regenerate the reference pages in docs/reference
	$(MVN) -q test -pl e2e -am '-Dtest=io/kvcluster/e2e/docs/*Test' $(ALL_TAGS) -Dsurefire.failIfNoSpecifiedTests=false -Dkvcluster.docs.write=true

##@ Test

SELECTION = $(if $(MODULE),'MODULE=$(MODULE)') $(if $(FEATURE),'FEATURE=$(FEATURE)') $(if $(TEST),'TEST=$(TEST)')

.PHONY: test-unit
test-unit: jdk ## Run only the fast unit tests
#> MODULE=storage-node  only the module in this directory
#> TEST=HistoryTest  only these tests (Class or Class#method), of any tier
	@MVN=$(MVN) build/test unit $(SELECTION)

.PHONY: test
test: linux jdk ## Run the first tier: static checks, unit and integration tests, and short scenarios
	@MVN=$(MVN) build/test 1 $(SELECTION)

.PHONY: test-tier2
test-tier2: linux jdk ## Run the second tier: simulations, planted faults and more scenarios (needs kubectl)
#> MODULE=storage-node  only the module in this directory
#> FEATURE=transaction  only the tests of backup, link, security, transaction or watch
	@MVN=$(MVN) build/test 2 $(SELECTION)

.PHONY: mutation
mutation: jdk ## Run PIT mutation tests; requires 80%, and 85% for Raft (target/mutation)
	$(MVN) -q -Pmutation -pl storage-node,operator,raft -am process-test-classes

.PHONY: torture
torture: jdk ## Run the storage crash tests at full length (100 kills)
	$(MVN) -pl storage-node -am test -Dtest='StoreKillTest,StorePowerCutTest' -Dkills=100 $(ALL_TAGS) -Dsurefire.failIfNoSpecifiedTests=false

SEEDS ?= 1000
FIRST ?= 1
KIND = STILL,GROUPS,MOVING,MOVING_GROUPS,MODES,RECOVERY,FEED,BACKUP,LINK,PROMOTION,TXN,DISASTER
SIM_CLASSPATH = storage-node/target/test-classes:storage-node/target/classes:$$(cat storage-node/target/sim.classpath)

.PHONY: sim
sim: jdk ## Run deterministic cluster simulations
#> SEEDS=1000 FIRST=1  number of seeds, and the first seed
#> KIND=GROUPS,LINK  only these simulations; docs/results/simulation.md lists them
#> KIND=GROUPS SEED=41  replay one seed with its trace
	$(if $(filter 1,$(MOVES) $(RAFT) $(MODES) $(RECOVERY) $(FEED) $(BACKUP) $(LINK) $(PROMOTION) $(DISASTER)),$(error select simulations with KIND=$(KIND)))
	@$(MVN) -q test-compile dependency:build-classpath -pl storage-node -am -Dmdep.outputFile=target/sim.classpath
	@$(JAVA_HOME)/bin/java -Xmx1g -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Dtest.log=OFF \
	  -cp "$(SIM_CLASSPATH)" io.kvcluster.node.simulation.SimRuns $(KIND) $(if $(filter command line,$(origin SEED)),SEED $(SEED),SEEDS $(SEEDS) $(FIRST))

# Debian: apt-get install chromium.
CHROMIUM ?= $(shell command -v chromium || command -v chromium-browser || command -v google-chrome)
.PHONY: console-check
console-check: jdk ## Test the console in Chromium (screenshots in operator/target/console)
#> CHROMIUM=PATH  browser binary
	@test -n "$(CHROMIUM)" || { echo "console-check needs Chromium: run apt-get install chromium, or set CHROMIUM=/path"; exit 1; }
	$(MVN) test -pl operator -am -Dtest=ConsoleCheck $(ALL_TAGS) -Dsurefire.failIfNoSpecifiedTests=false -Dconsole.chromium=$(CHROMIUM)

.PHONY: examples-check
examples-check: ## Build and test the Python and Go example clients
#> SERVER=host:50051  also run the clients against this node
	$(if $(KV_CREDENTIALS),KV_CREDENTIALS='$(KV_CREDENTIALS)') SERVER=$(SERVER) examples/clients/check.sh

.PHONY: models-check
models-check: ## Check the TLA+ models (docs/development/models/README.md)
#> TLA_TOOLS=FILE  tla2tools.jar
	@test -n "$(TLA_TOOLS)" || { echo "models-check needs TLC: set TLA_TOOLS=/path/tla2tools.jar"; exit 1; }
	docs/development/models/run.sh "$(TLA_TOOLS)"

.PHONY: release-check
release-check: ## Run every check in stages that resume, and summarize them for this commit
#> STAGES="local helm"  only these stages or groups; "summary" runs nothing
	@CHROMIUM='$(CHROMIUM)' NGINX='$(NGINX)' PROMETHEUS='$(PROMETHEUS)' REDIS_SERVER='$(REDIS_SERVER)' build/release-check $(STAGES)

##@ Benchmarks

.PHONY: bench
bench: jdk ## Run a benchmark; bench/README.md lists the suites and their variables
#> SUITE=speed  name of the suite, or all
#> BENCH="30 20"  arguments of the suite
	@MVN=$(MVN) bench/run '$(if $(filter command line,$(origin SUITE)),$(SUITE),speed)' $(BENCH)

##@ Images and Helm

IMAGE_TAG ?= dev
# Unless the caller names the images, they also get the tag that the chart uses by default.
chart_tag = $(if $(filter kvcluster/$(1):dev,$(2)),-t kvcluster/$(1):$(VERSION:-SNAPSHOT=))
# Any builder that accepts Docker's arguments: docker, buildah bud, podman, nerdctl.
IMAGE_BUILD ?= docker build
OPERATOR_IMAGE ?= kvcluster/operator:$(IMAGE_TAG)
NODE_IMAGE ?= kvcluster/storage-node:$(IMAGE_TAG)
TAG_VALUES = --set image.tag=$(IMAGE_TAG),nodeImage.tag=$(IMAGE_TAG)
# Replaces the JRE image that the Dockerfiles pin.
BASE_IMAGE ?=
IMAGE_ARGS = $(if $(BASE_IMAGE),--build-arg BASE_IMAGE=$(BASE_IMAGE))

# Each image contains a CycloneDX SBOM, built as target/sbom.cdx.json in its module.
SBOM = org.cyclonedx:cyclonedx-maven-plugin:2.9.1:makeBom -DoutputFormat=json -DoutputName=sbom.cdx -DincludeTestScope=false \
	  -DincludeProvidedScope=false -DprojectType=application -Dcyclonedx.skipAttach=true

.PHONY: image-inputs
image-inputs: jdk
	$(MVN) -q package $(SBOM) $(STAMP) -Dmaven.test.skip=true -Dtracing.agent.skip=false -pl storage-node,operator,local -am
	@for program in storage-node operator; do \
	  $(JAVA_HOME)/bin/java build/Licences.java "$${MAVEN_REPOSITORY:-$$HOME/.m2/repository}" $$program/target/{lib,agent} > $$program/target/NOTICE || exit 1; done

.PHONY: images
images: image-inputs ## Build the operator and storage node images
#> IMAGE_TAG=next  tag of both images, instead of dev and the chart's version
#> IMAGE_BUILD="docker build"  build command
#> BASE_IMAGE=IMAGE  replaces the JRE base image
	$(IMAGE_BUILD) $(IMAGE_ARGS) -f Dockerfile.operator -t $(OPERATOR_IMAGE) $(call chart_tag,operator,$(OPERATOR_IMAGE)) .
	$(IMAGE_BUILD) $(IMAGE_ARGS) -f Dockerfile.node -t $(NODE_IMAGE) $(call chart_tag,storage-node,$(NODE_IMAGE)) .
	@echo "next: helm install kv helm/kvcluster$(if $(filter-out dev,$(IMAGE_TAG)), $(TAG_VALUES))"

.PHONY: aot-check
aot-check: package ## Test the AOT cache on an emulated older CPU (needs qemu-user-static)
#> CPU=Westmere  QEMU CPU model
	@build/aot-check

.PHONY: helm-check
helm-check: ## Test chart install, upgrade and uninstall on a disposable Kubernetes
#> KUBECONFIG=FILE HELMS="helm3 helm4"  Kubernetes and Helm programs to use
	@IMAGE_TAG=$(IMAGE_TAG) e2e/helm-check

##@ Release (docs/development/releasing.md)

.PHONY: version
version: ## Set the version of the JARs, the chart and the images
#> NEW=1.0.0  the new version
	@build/set-version '$(NEW)'

.PHONY: release-files
release-files: image-inputs dist ## Build the archive, the chart, the client and their checksums (target/release)
#> REGISTRY=HOST/PATH  the chart defaults to the images there
	@rm -rf target/client-repository
	$(MVN) -q deploy -Dmaven.test.skip=true -Dmaven.install.skip=true -Pjavadoc -pl client -am -DaltDeploymentRepository=release::file://$(CURDIR)/target/client-repository
	@build/release-files $(VERSION) '$(REGISTRY)'

.PHONY: publish
publish: ## Push and sign the images and the chart of a tagged commit, and draft its GitHub release
#> REGISTRY=HOST/PATH  receives operator, storage-node and charts/kvcluster
	@build/publish --check $(VERSION) '$(REGISTRY)'
	@$(MAKE) --no-print-directory release-files
	build/publish $(VERSION) '$(REGISTRY)'

GRYPE ?= grype
.PHONY: scan
scan: images ## Check both images for known vulnerabilities (needs Docker and Grype)
	$(GRYPE) sbom:storage-node/target/sbom.cdx.json --fail-on high
	$(GRYPE) sbom:operator/target/sbom.cdx.json --fail-on high
	$(GRYPE) $(NODE_IMAGE) --only-fixed --fail-on high
	$(GRYPE) $(OPERATOR_IMAGE) --only-fixed --fail-on high

##@ End-to-end tests

# Runs only the scenarios of the e2e module.
E2E = $(MVN) verify -pl e2e -am -DskipTests -De2e.skip=false -De2e.require=$(REQUIRE) $(E2E_ARGS)
# The kubectl binary and the API server's audit log.
KUBECTL ?=
AUDIT_LOG ?=
# This machine's address as pods reach it, for the S3 server and the link proxy, and a storage class with ReadWriteMany volumes.
S3_HOST ?=
SHARED_STORAGE_CLASS ?=
# The tag of the operator and node images of release b0fcee6, and an image with sh and curl.
EARLIER_TAG ?=
CURL_IMAGE ?=
# The MinIO server binary, which then replaces S3Proxy.
MINIO ?=
E2E_RESULTS ?= $(CURDIR)/e2e/target/results
# A machine that no fault affects, for the operator.
OPERATOR_NODE ?=
# The abilities without which the run fails. Scenarios that need another missing ability are listed and omitted.
REQUIRE ?=
# Runs the scenarios that the target is able to run.
SCENARIOS = $(E2E) '-Dtest.groups.excluded=timing | chaos | experiment' -De2e.kubectl=$(KUBECTL) -De2e.results=$(E2E_RESULTS)
ON_KUBERNETES = '-Dgroups=scenario$(if $(FEATURE), & $(FEATURE))'
K8S = -De2e.target=kubernetes -De2e.kubeconfig=$(KUBECONFIG) -De2e.s3.host=$(S3_HOST) -De2e.operator.node=$(OPERATOR_NODE) \
	  -De2e.operatorImage=$(OPERATOR_IMAGE) -De2e.nodeImage=$(NODE_IMAGE) -De2e.chart=$(CURDIR)/helm/kvcluster \
	  '-De2e.faults=$(abspath $(FAULTS))'

.PHONY: e2e
e2e: e2e-lengthy e2e-scenarios e2e-redis ## Run all local scenarios and the lengthy tests of all modules
#> KUBECTL=kubectl  also run the scenarios that need kubectl
#> MINIO=PATH  repeat the backup scenarios with this MinIO server binary
#> E2E_ARGS="-De2e.NAME=VALUE"  properties listed in e2e/README.md

.PHONY: e2e-lengthy
e2e-lengthy: jdk ## Run only the lengthy tests of the modules
	$(MVN) verify -De2e.skip=true -Dgroups=lengthy -Dtest.groups.excluded=timing

.PHONY: e2e-scenarios
e2e-scenarios: jdk ## Run only the local scenarios, with the variables of e2e
	$(SCENARIOS) -De2e.history.seconds=300
	$(BACKUP_E2E) '-Dgroups=backup$(if $(MINIO), & needs-s3, & needs-kill-operator)'

BACKUP_E2E = $(SCENARIOS) -De2e.local.operator=process '-De2e.minio=$(MINIO)'
.PHONY: e2e-backup
e2e-backup: jdk ## Run only the backup and restore scenarios
#> MINIO=PATH  use this MinIO server binary instead of S3Proxy
	$(BACKUP_E2E) -Dgroups=backup

.PHONY: e2e-link
e2e-link: KUBECTL = kubectl
e2e-link: jdk ## Run only the scenarios of linked clusters
#> KUBECTL=kubectl  kubectl binary, for the runbooks
	$(SCENARIOS) -Dgroups=link

# Debian: apt-get install redis-server python3-venv npm php-cli php-redis ruby ruby-activesupport ruby-redis golang.
REDIS_SERVER ?= $(shell command -v valkey-server || command -v redis-server)
.PHONY: e2e-redis
e2e-redis: jdk ## Compare the Redis port with a real server, and run the framework integrations
#> REDIS_SERVER=PATH  valkey-server or redis-server binary, version 7.0 or 7.2; later ones have other error texts
	@test -n "$(REDIS_SERVER)" || { echo "e2e-redis needs Redis or Valkey: run apt-get install redis-server, or set REDIS_SERVER=/path"; exit 1; }
	$(E2E) -Dit.test=RedisClientsCheck -Dfailsafe.failIfNoSpecifiedTests=false $(ALL_TAGS) -De2e.redis=$(REDIS_SERVER)

.PHONY: e2e-security
e2e-security: jdk ## Run only the local scenarios of TLS, authentication and authorization
	$(SCENARIOS) -Dgroups=security

.PHONY: operator-killed
operator-killed: jdk ## Kill the operator every 20 s during scaling and replacement
	$(E2E) -Dit.test=OperatorKilledE2E -Dfailsafe.failIfNoSpecifiedTests=false $(ALL_TAGS) \
	  -De2e.local.operator=process -De2e.results=$(E2E_RESULTS)

ABSENCE = 600
BASE = 50000
.PHONY: rejoin
rejoin: jdk ## Measure how a node catches up after an outage
#> ABSENCE=600 BASE=50000  seconds of outage, and keys written before it
	$(E2E) -Dit.test=RejoinAfterAbsenceE2E -Dfailsafe.failIfNoSpecifiedTests=false $(ALL_TAGS) \
	  -De2e.absence.seconds=$(ABSENCE) -De2e.absence.base=$(BASE) -De2e.results=$(E2E_RESULTS)

OVERLOAD_MEMORY = 512Mi,default
OVERLOAD_KEYS = 1500000
CALLERS = 256
PHASE = 20
OVERLOAD = $(E2E) -q -Dit.test=OverloadE2E -Dfailsafe.failIfNoSpecifiedTests=false $(ALL_TAGS) "-DargLine=-Xmx3g -Djdk.virtualThreadScheduler.parallelism=8" \
	  -De2e.overload.memory=$(OVERLOAD_MEMORY) -De2e.overload.keys=$(OVERLOAD_KEYS) -De2e.overload.callers=$(CALLERS) -De2e.overload.seconds=$(PHASE)
SUITE_overload = $(OVERLOAD) $(K8S) -De2e.saturation=true
.PHONY: overload
overload: jdk ## Overload the production configuration with 1 MiB values
#> OVERLOAD_MEMORY=512Mi,default OVERLOAD_KEYS=1500000  memory limits in turn, and stored keys
#> CALLERS=256 PHASE=20  callers, and seconds per level and protocol
	$(OVERLOAD) -De2e.local.equalCpuShares=$(if $(shell command -v setsid),true,false)

MEMORY_MODE = Leaderless
.PHONY: raft-memory
raft-memory: jdk ## Test 512Mi pods with 1,024 partitions and 1 MiB strong writes
#> MEMORY_MODE=Leaderless  or SingleLeader
	$(E2E) -Dit.test=RaftMemoryE2E -Dfailsafe.failIfNoSpecifiedTests=false $(ALL_TAGS) \
	  -De2e.memory.mode=$(MEMORY_MODE) -De2e.results=$(E2E_RESULTS)

# Debian and Ubuntu: apt-get install prometheus.
PROMETHEUS ?= $(shell command -v prometheus)
.PHONY: dashboards-check
dashboards-check: jdk ## Run all dashboard and alert queries on a real Prometheus
#> PROMETHEUS=PATH  Prometheus binary
	@test -n "$(PROMETHEUS)" || { echo "dashboards-check needs Prometheus: run apt-get install prometheus, or set PROMETHEUS=/path"; exit 1; }
	$(E2E) -Dit.test=DashboardsCheck,AlertRulesCheck -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false -De2e.prometheus=$(PROMETHEUS)

# Debian: apt-get install curl chromium nginx-light.
NGINX ?= $(shell command -v nginx || command -v /usr/sbin/nginx)
.PHONY: watch-check
watch-check: jdk ## Test watches with curl, an EventSource in Chromium, and nginx
#> CHROMIUM=PATH NGINX=PATH  browser and nginx binaries
	@command -v curl > /dev/null || { echo "watch-check needs curl: run apt-get install curl"; exit 1; }
	@test -n "$(CHROMIUM)" || { echo "watch-check needs Chromium: run apt-get install chromium, or set CHROMIUM=/path"; exit 1; }
	@test -n "$(NGINX)" || { echo "watch-check needs nginx: run apt-get install nginx-light, or set NGINX=/path"; exit 1; }
	$(E2E) -Dit.test=WatchCheck -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false \
	  -De2e.chromium=$(CHROMIUM) -De2e.nginx=$(NGINX)

# SUITE=chaos and SUITE=overload need S3_HOST. Machine faults need their commands (at least PARTITION and HEAL).
SUITE = scenarios
OTHER_NODE_IMAGE ?=
.PHONY: e2e-k8s
e2e-k8s: jdk ## Run the scenarios on an existing Kubernetes (needs helm)
#> KUBECONFIG=FILE  Kubernetes to use
#> FAULTS=FILE  its fault commands
#> OPERATOR_IMAGE= NODE_IMAGE=  images available on its machines
#> S3_HOST=ADDRESS SHARED_STORAGE_CLASS=NAME  also run the backup and link outage scenarios
#> EARLIER_TAG=b0fcee6 CURL_IMAGE=IMAGE  also run the upgrades (which need images tagged 1c97c0a2 too), and ServiceAccount tokens
#> FEATURE=backup|link|security  only the scenarios of this feature
#> REQUIRE=s3,partition  fail if the target lacks one of these abilities
#> SUITE=chaos|overload|healing|protected  run the chaos suite, the overload scenario, or the benchmark of healing or of TLS with backups
	$(SUITE_$(SUITE))

SUITE_scenarios = $(SCENARIOS) $(ON_KUBERNETES) $(K8S) \
	  -De2e.earlierTag=$(EARLIER_TAG) -De2e.curlImage=$(CURL_IMAGE) \
	  -De2e.sharedStorageClass=$(SHARED_STORAGE_CLASS) '-De2e.minio=$(MINIO)' -De2e.auditLog=$(AUDIT_LOG)
SUITE_healing = $(SUITE_scenarios) -Dit.test=HealingBench -Dfailsafe.failIfNoSpecifiedTests=false
SUITE_protected = $(SUITE_scenarios) -Dit.test=SecurityBench -Dfailsafe.failIfNoSpecifiedTests=false -De2e.bench.parts=backup '-De2e.bench.warm=$(WARM)'
SUITE_security = $(SUITE_scenarios)
FEATURE = $(filter security,$(SUITE))

.PHONY: e2e-k3d
e2e-k3d: linux images ## Run the scenarios on a new k3d cluster (needs Docker, k3d, kubectl and helm)
#> SUITE= FEATURE=  as for e2e-k8s
	OPERATOR_IMAGE=$(OPERATOR_IMAGE) NODE_IMAGE=$(NODE_IMAGE) e2e/k3d

.PHONY: e2e-k3s
e2e-k3s: linux images ## Run the scenarios on k3s in a container (needs Docker and helm)
	$(SCENARIOS) $(ON_KUBERNETES) -De2e.target=k3s -De2e.operatorImage=$(OPERATOR_IMAGE) -De2e.nodeImage=$(NODE_IMAGE)

##@ Experiments and chaos tests

COPIES = 1 2 3 4 5
WRITES = 100
DELAY = 1000
EXPERIMENT_RESULTS = $(CURDIR)/target/results
EXPERIMENT = $(MVN) verify -q -pl e2e -am -DskipTests -De2e.skip=false -Dfailsafe.failIfNoSpecifiedTests=false $(ALL_TAGS) \
	  '-DargLine=-Xmx1g -XX:TieredStopAtLevel=1' -De2e.experiment.results=$(EXPERIMENT_RESULTS)

.PHONY: sweep
sweep: jdk ## Measure latency and stale reads by write quorum (target/results/sweep.html)
#> COPIES="1 2 3 4 5"  write quorums
#> WRITES=100 DELAY=1000  concurrent writes, and maximum replication delay in ms
	$(EXPERIMENT) -Dit.test=SweepE2E '-De2e.sweep.copies=$(COPIES)' -De2e.sweep.writes=$(WRITES) -De2e.sweep.delay=$(DELAY)

.PHONY: cap
cap: jdk ## Measure each consistency level in a network partition (target/results/cap.html)
	$(EXPERIMENT) -Dit.test=CapE2E

SECONDS = 1800
SEED = 1
LINK ?= 0
CHAOS_RESULTS = $(CURDIR)/target/results
# With fewer than four cores, the full load would starve six nodes, and ring changes would take many minutes.
CHAOS_SCALE = $(shell [ $$(getconf _NPROCESSORS_ONLN) -ge 4 ] || echo -De2e.chaos.load=35 -De2e.loops=1,2,3)
CHAOS = $(MVN) verify -q -pl e2e -am -DskipTests -De2e.skip=false -Dit.test=ChaosE2E -Dfailsafe.failIfNoSpecifiedTests=false \
	  $(ALL_TAGS) '-DargLine=-Xmx3g -XX:TieredStopAtLevel=1' -De2e.chaos.seconds=$(SECONDS) -De2e.chaos.seed=$(SEED) \
	  -De2e.chaos.link=$(LINK) -De2e.require=$(REQUIRE) -De2e.chaos.results=$(abspath $(CHAOS_RESULTS)) $(CHAOS_SCALE) $(E2E_ARGS)

.PHONY: chaos
chaos: jdk ## Inject faults under load and check the histories (target/results/chaos.md)
#> SECONDS=1800 SEED=1  duration and random seed
#> LINK=1  also replicate to a secondary, and compare it with the store
	$(CHAOS) -De2e.local.operator=process

.PHONY: soak
soak: SECONDS = 7200
soak: jdk ## Check that memory, disk, files and latency level off (target/results/soak.svg)
#> SECONDS=7200  duration
	$(E2E) -q -Dit.test=SoakE2E -Dfailsafe.failIfNoSpecifiedTests=false $(ALL_TAGS) '-DargLine=-Xmx3g -XX:TieredStopAtLevel=1' \
	  -De2e.soak.seconds=$(SECONDS) -De2e.results=$(EXPERIMENT_RESULTS) $(CHAOS_SCALE)

DRILLS = all
.PHONY: drills
drills: jdk ## Run only the recovery drills of "make chaos"
#> DRILLS=all SEED=1  all, or some of RF3,SINGLE_LEADER,RF1,RF2,RF5
	$(E2E) -Dit.test=RecoveryDrillsE2E -Dfailsafe.failIfNoSpecifiedTests=false $(ALL_TAGS) \
	  -De2e.chaos.drills=$(DRILLS) -De2e.chaos.seed=$(SEED)

SUITE_chaos = $(CHAOS) $(K8S) -De2e.otherNodeImage=$(OTHER_NODE_IMAGE)
