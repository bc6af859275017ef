# kvcluster. "make help" lists the common targets.
SHELL := /bin/bash
.DEFAULT_GOAL := help
# All targets build into the same directories.
.NOTPARALLEL:
# No target is a file.
.PHONY: $(shell sed -n 's/^\([a-z0-9-]*\):.*/\1/p' Makefile)
JAVA_HOME := $(shell build/jdk25)
export JAVA_HOME
MVN := $(shell build/maven)
# Suppresses the JDK 25 warnings that Maven's own libraries cause.
export MAVEN_OPTS := $(MAVEN_OPTS) --sun-misc-unsafe-memory-access=allow
# Tests and benchmarks start their own clusters, which the credentials of the caller do not fit.
unexport KV_CREDENTIALS

VERSION := $(shell sed -n 's|^  <version>\(.*\)</version>|\1|p' pom.xml)
# Adds the commit to the version of the programs. Maven would not rewrite a JAR only because its manifest has changed.
COMMIT = $(shell git describe --always --dirty --abbrev=8 --exclude='*' 2> /dev/null)
STAMP = -Dbuild.suffix=$(addprefix +,$(COMMIT)) -Dmaven.jar.forceCreation=true

# Help syntax: "##@ Heading", "target: ## Description", and "#> VARIABLE=example  meaning" (two spaces) below a target.
help:
	@build/help run test-unit fmt check lint test test-tier2 docs e2e images install bench

help-all:
	@build/help

# Lets a target that names its tests run them regardless of their tags. pom.xml defines the tags.
ALL_TAGS = -Dtest.groups.excluded=

# The external programs of the checks. $(call need,VARIABLE,Debian package) fails if one is missing.
CHROMIUM ?= $(shell command -v chromium || command -v chromium-browser || command -v google-chrome)
NGINX ?= $(shell command -v nginx || command -v /usr/sbin/nginx)
PROMETHEUS ?= $(shell command -v prometheus)
REDIS_SERVER ?= $(shell command -v valkey-server || command -v redis-server)
need = @test -n "$($(1))" || { echo "make $(MAKECMDGOALS) needs $(2): run apt-get install $(2), or set $(1)=/path" >&2; exit 1; }
# Fails before a long build if one of the target's TOOLS is missing.
tools:
	@for tool in $(TOOLS); do command -v $$tool > /dev/null || { echo "make $(MAKECMDGOALS) needs $$tool, which is not installed or not on the PATH" >&2; exit 1; }; done
# Fails if the caller has set one of these variables, which the target would ignore.
reject = $(foreach name,$(1),$(if $(filter command line,$(origin $(name))),$(error $(name) is "$($(name))", but make $(MAKECMDGOALS) does not accept it)))

# Maven overwrites a JAR in place, which would crash a local cluster that has it open. It therefore gets a copy to overwrite.
jdk:
	@build/jdk25 > /dev/null
	@for jar in $(wildcard $(foreach program,cli local operator storage-node,$(program)/target/$(program).jar)); do \
	  cp -p $$jar $$jar.$$$$ && mv $$jar.$$$$ $$jar || exit 1; done

# Only kv, local mode, the operator and the node.
PROGRAMS = -Dmaven.test.skip=true -Dmaven.source.skip=true -pl cli,local,storage-node -am
programs: jdk
	@build/package $(MVN) $(PROGRAMS)

stamped-programs: jdk
	@build/package $(MVN) $(PROGRAMS) $(STAMP)

# Also the examples and the test classes, which the benchmarks use.
package: jdk
	@build/package $(MVN)

linux:
	@[ "$$(uname -s)" = Linux ] || { echo "local mode requires Linux, but this is $$(uname -s). Use the development container (docs/guides/local.md), or install the chart on Kubernetes." >&2; exit 1; }

##@ Run and install

run: linux programs ## Start a local cluster: Kubernetes API, operator and three nodes
#> RUN="--http-port 9090"  options for "kv local up"
	@bin/kv local up --example examples/local.yaml $(RUN) || [[ $$? =~ ^(130|143)$$ ]] # Ctrl-C (SIGINT) or "kv local down" (SIGTERM)

dashboards: ## Start Prometheus and Grafana for the cluster of "make run"
#> SERVER=localhost:8080  HTTP address of a node
#> OPERATOR=host:port  HTTP address of the operator
	@build/dashboards

# The JUnit extension contains the node, which is therefore built too.
LIBRARIES = -Dmaven.test.skip=true -pl client,junit -am
java-client: jdk ## Install the Java client and its JUnit extension into ~/.m2, and build examples/java-client
	$(MVN) -q install -Pjavadoc $(LIBRARIES)
	$(MVN) -q -f examples/java-client clean package

DIST = target/kvcluster-$(VERSION)

dist: stamped-programs ## Build an archive with kv, local mode and the chart (runs on any Java 25)
	@build/dist $(DIST)
	@tar -czf $(DIST).tar.gz -C target kvcluster-$(VERSION)
	@rm -rf $(DIST); ls -sh $(DIST).tar.gz

dist-check: dist ## Unpack the archive elsewhere and smoke-test it
	@build/dist-check $(DIST).tar.gz

PREFIX ?= /usr/local
install: stamped-programs ## Install kv and local mode under PREFIX
#> PREFIX=/usr/local  installation directory
	@build/dist "$(DESTDIR)$(PREFIX)/lib/kvcluster"
	@umask 022 && mkdir -p "$(DESTDIR)$(PREFIX)/bin"
	@for command in bin/*; do ln -sf "../lib/kvcluster/$$command" "$(DESTDIR)$(PREFIX)/$$command"; done
	@echo "installed; try: $(PREFIX)/bin/kv local up"

##@ Develop

fmt: jdk ## Format the sources
	$(MVN) -q spotless:apply

check: jdk ## Compile with static checks and verify formatting, without tests
	build/checked all $(MVN) verify -DskipTests -Derrorprone.warnings=

lint: ## Lint and type-check the shell, Python, Go and JavaScript files, except those in build/linters/exempt.txt
	@build/lint

crds: jdk ## Regenerate the CRD from the Java records
	$(MVN) -q test -pl crds -am -Dtest=CrdDriftTest $(ALL_TAGS) -Dkvcluster.crds.write=true

docs: jdk ## Regenerate the reference pages in docs/reference
	$(MVN) -q test -pl e2e -am '-Dtest=io/kvcluster/e2e/docs/*Test' $(ALL_TAGS) -Dkvcluster.docs.write=true

##@ Test

SELECTION = $(call reject,SUITE) $(if $(MODULE),'MODULE=$(MODULE)') $(if $(FEATURE),'FEATURE=$(FEATURE)') $(if $(TEST),'TEST=$(TEST)')

test-unit: jdk ## Run only the fast unit tests
#> MODULE=storage-node  only the module in this directory
#> TEST=HistoryTest  only these tests (Class or Class#method), of any tier
	@MVN=$(MVN) build/test unit $(SELECTION)

test: linux jdk ## Run the first tier: static checks, unit and integration tests, and short scenarios
#> MODULE=storage-node  only the module in this directory
	@MVN=$(MVN) build/test 1 $(SELECTION)

test-tier2: linux jdk ## Run the second tier: simulations, planted faults and more scenarios (needs kubectl)
#> MODULE=storage-node  only the module in this directory
#> FEATURE=transaction  only the tests of backup, link, security, transaction or watch
	@MVN=$(MVN) build/test 2 $(SELECTION)

mutation: jdk ## Run PIT mutation tests; requires 80%, and 85% for Raft (target/mutation)
	$(MVN) -q -Pmutation -pl storage-node,operator,raft -am process-test-classes

torture: jdk ## Run the storage crash tests at full length (100 kills)
	$(MVN) -pl storage-node -am test -Dtest='StoreKillTest,StorePowerCutTest' -Dkills=100 $(ALL_TAGS)

SEEDS ?= 1000
FIRST ?= 1
KIND = STILL,GROUPS,MOVING,MOVING_GROUPS,MODES,RECOVERY,FEED,BACKUP,LINK,PROMOTION,TXN,DISASTER

sim: jdk ## Run deterministic cluster simulations
#> SEEDS=1000 FIRST=1  number of seeds, and the first seed
#> KIND=GROUPS,LINK  only these simulations; docs/results/simulation.md lists them
#> KIND=GROUPS SEED=41  replay one seed with its trace
	@MVN=$(MVN) build/test-main storage-node io.kvcluster.node.simulation.SimRuns $(KIND) \
	  $(if $(filter command line,$(origin SEED)),SEED $(SEED),SEEDS $(SEEDS) $(FIRST))

console-check: jdk ## Test the console in Chromium (screenshots in operator/target/console)
	$(call need,CHROMIUM,chromium)
	$(MVN) test -pl operator -am -Dtest=ConsoleCheck $(ALL_TAGS) -Dconsole.chromium=$(CHROMIUM)

examples-check: ## Build and test the Python and Go example clients
#> SERVER=host:50051  also run the clients against this node
	$(if $(KV_CREDENTIALS),KV_CREDENTIALS='$(KV_CREDENTIALS)') SERVER=$(SERVER) examples/clients/check.sh

spring-check: jdk ## Build the Spring Boot example, and test it with the JUnit extension
	$(MVN) -q install $(LIBRARIES)
	$(MVN) -q -f examples/spring-boot package

models-check: ## Check the TLA+ models (docs/development/models/README.md)
#> TLA_TOOLS=FILE  tla2tools.jar
	@test -n "$(TLA_TOOLS)" || { echo "models-check needs TLC: set TLA_TOOLS=/path/tla2tools.jar"; exit 1; }
	docs/development/models/run.sh "$(TLA_TOOLS)"

release-check: ## Run the required checks of a release on this commit, in stages that resume
#> STAGES="sim extended"  these stages or groups instead; "summary" runs nothing
#> AGAIN=1  also run the stages that have passed on this commit
	@CHROMIUM='$(CHROMIUM)' NGINX='$(NGINX)' PROMETHEUS='$(PROMETHEUS)' REDIS_SERVER='$(REDIS_SERVER)' build/release-check $(STAGES)

##@ Benchmarks

bench: jdk ## Run a benchmark; bench/README.md lists the suites and their variables
#> SUITE=speed  name of the suite, or all
#> BENCH="30 20"  arguments of the suite
	$(call reject,MODULE FEATURE TEST)
	@MVN=$(MVN) bench/run '$(if $(filter command line,$(origin SUITE)),$(SUITE),speed)' $(BENCH)

##@ Images and Helm

IMAGE_TAG ?= dev
# Unless the caller names the images, they also get the tag that the chart uses by default.
chart_tag = $(if $(filter kvcluster/$(1):dev,$(2)),-t kvcluster/$(1):$(VERSION:-SNAPSHOT=))
IMAGE_BUILD ?= docker build
# The Dockerfiles need BuildKit, which is not the default before Docker 23.
override DOCKER_BUILDKIT = 1
export DOCKER_BUILDKIT
OPERATOR_IMAGE ?= kvcluster/operator:$(IMAGE_TAG)
NODE_IMAGE ?= kvcluster/storage-node:$(IMAGE_TAG)
TAG_VALUES = --set image.tag=$(IMAGE_TAG),nodeImage.tag=$(IMAGE_TAG)
IMAGE_ARGS = $(if $(BASE_IMAGE),--build-arg BASE_IMAGE=$(BASE_IMAGE))

# Each image contains a CycloneDX SBOM, built as target/sbom.cdx.json in its module.
SBOM = org.cyclonedx:cyclonedx-maven-plugin:2.9.3:makeBom -DoutputFormat=json -DoutputName=sbom.cdx -DincludeTestScope=false \
	  -DincludeProvidedScope=false -DprojectType=application -Dcyclonedx.skipAttach=true -Dcyclonedx.skipNotDeployed=false

image-inputs: jdk
	$(MVN) -q package $(SBOM) $(STAMP) -Dmaven.test.skip=true -Dtracing.agent.skip=false -pl storage-node,operator,local -am
	@for program in storage-node operator; do \
	  $(JAVA_HOME)/bin/java build/Licences.java "$${MAVEN_REPOSITORY:-$$HOME/.m2/repository}" $$program/target/{lib,agent} > $$program/target/NOTICE || exit 1; done

image-builder:
	@build/image-builder $(IMAGE_BUILD)

images: image-builder image-inputs ## Build the operator and storage node images
#> IMAGE_TAG=next  tag of both images, instead of dev and the chart's version
#> IMAGE_BUILD="docker build"  or buildah bud, podman build, nerdctl build
#> BASE_IMAGE=IMAGE  replaces the JRE base image
	$(IMAGE_BUILD) $(IMAGE_ARGS) -f Dockerfile.operator -t $(OPERATOR_IMAGE) $(call chart_tag,operator,$(OPERATOR_IMAGE)) .
	$(IMAGE_BUILD) $(IMAGE_ARGS) -f Dockerfile.node -t $(NODE_IMAGE) $(call chart_tag,storage-node,$(NODE_IMAGE)) .
	@echo "next: helm install kv helm/kvcluster$(if $(filter-out dev,$(IMAGE_TAG)), $(TAG_VALUES))"

image-check: TOOLS = docker
image-check: tools images ## Build both images, and start them as their own user (needs Docker)
	@build/image-check $(OPERATOR_IMAGE) $(NODE_IMAGE)

container-check: TOOLS = docker curl
container-check: tools images spring-check ## Test the standalone container, and the Compose and Testcontainers examples (needs Docker)
	@MVN=$(MVN) build/container-check $(NODE_IMAGE)

aot-check: package ## Test the AOT cache on an emulated older CPU (needs qemu-user-static)
#> CPU=Westmere  QEMU CPU model
	@build/aot-check

helm-check: ## Test chart install, upgrade and uninstall on a disposable Kubernetes
#> KUBECONFIG=FILE HELMS="helm3 helm4"  Kubernetes and Helm programs to use
	@IMAGE_TAG=$(IMAGE_TAG) e2e/helm-check

##@ Release (docs/development/releasing.md)

version: ## Set the version of the JARs, the chart and the images
#> NEW=1.0.0  the new version
	@build/set-version '$(NEW)'

release-images: override OPERATOR_IMAGE = kvcluster/operator:release
release-images: override NODE_IMAGE = kvcluster/storage-node:release
release-images: image-check ## Build, start and save both images for this machine's architecture (target/images)
	@mkdir -p target/images
	docker save -o target/images/$(COMMIT)-$$(docker image inspect --format '{{.Architecture}}' $(NODE_IMAGE)).tar $(OPERATOR_IMAGE) $(NODE_IMAGE)

release-files: TOOLS = helm
release-files: tools image-inputs dist ## Build the archive, the chart, the client and their checksums (target/release)
#> REGISTRY=HOST/PATH  the chart defaults to the images there
	@rm -rf target/client-repository
	$(MVN) -q deploy -Dmaven.install.skip=true -Pjavadoc $(LIBRARIES) -DaltDeploymentRepository=release::file://$(CURDIR)/target/client-repository
	@build/release-files $(VERSION) '$(REGISTRY)'

publish: ## Push and sign the saved images and the chart of a tagged commit, and draft its GitHub release
#> REGISTRY=HOST/PATH  receives operator, storage-node and charts/kvcluster
	@build/publish --check $(VERSION) '$(REGISTRY)'
	@$(MAKE) --no-print-directory release-files
	build/publish $(VERSION) '$(REGISTRY)'

GRYPE ?= grype
scan: TOOLS = $(GRYPE)
scan: tools images ## Check both images for known vulnerabilities (needs Docker and Grype)
	$(GRYPE) sbom:storage-node/target/sbom.cdx.json --fail-on high
	$(GRYPE) sbom:operator/target/sbom.cdx.json --fail-on high
	$(GRYPE) $(NODE_IMAGE) --only-fixed --fail-on high
	$(GRYPE) $(OPERATOR_IMAGE) --only-fixed --fail-on high

##@ End-to-end tests (e2e/README.md)

# The scenario classes have the defaults for empty properties.
E2E = MVN=$(MVN) e2e/run -De2e.require=$(REQUIRE) $(E2E_ARGS)
named = $(E2E) '-Dit.test=$(1)' $(ALL_TAGS)
E2E_RESULTS ?= $(CURDIR)/e2e/target/results
SCENARIOS = $(if $(and $(TEST),$(WITHOUT)),$(error WITHOUT is "$(WITHOUT)", but cannot be combined with TEST)) \
	  $(if $(TEST),$(call named,$(TEST)),$(E2E) '-Dtest.groups.excluded=timing | chaos | experiment$(if $(WITHOUT), | ($(WITHOUT)))') \
	  -De2e.kubectl=$(KUBECTL) -De2e.results=$(E2E_RESULTS)
FEATURES = backup link security transaction watch upgrade core
FEATURE_TAG = $(if $(filter-out $(FEATURES),$(FEATURE)),$(error FEATURE is "$(FEATURE)", but must be one of: $(FEATURES)),$(subst core,!(backup | link | security | upgrade),$(FEATURE)))
KILLABLE = -De2e.local.operator=process
S3 = '-De2e.minio=$(MINIO)'

e2e e2e-scenarios e2e-k8s: KUBECTL ?= $(shell command -v kubectl)
e2e: e2e-inputs jdk $(if $(FEATURE)$(TEST),,e2e-lengthy e2e-scenarios e2e-redis) ## Run all local scenarios and the lengthy tests of all modules
#> FEATURE=backup  only the scenarios of this feature
#> TEST=LostDiskE2E  only these scenarios
#> WITHOUT=security  omit the scenarios that match this tag expression
#> E2E_ARGS="-De2e.NAME=VALUE"  properties of the scenarios
ifneq ($(FEATURE)$(TEST),)
	$(SCENARIOS) $(S3) $(if $(FEATURE),'-Dgroups=$(FEATURE_TAG)') $(if $(filter backup,$(FEATURE)),$(KILLABLE))
endif

e2e-inputs:
	$(call reject,MODULE SUITE)
	$(if $(FEATURE)$(TEST),,$(call need,REDIS_SERVER,redis-server))

e2e-lengthy: jdk ## Run only the lengthy tests of the modules
	$(MVN) verify -De2e.skip=true -Dgroups=lengthy -Dtest.groups.excluded=timing

e2e-scenarios: jdk ## Run only the local scenarios
	$(if $(FEATURE)$(TEST),$(error e2e-scenarios runs all scenarios; select some with make e2e))
	$(SCENARIOS) -De2e.history.seconds=300
	$(SCENARIOS) $(KILLABLE) $(S3) '-Dgroups=backup & $(if $(MINIO),needs-s3,needs-kill-operator)'

e2e-redis: jdk ## Compare the Redis port with Redis 7.0 or 7.2, and test the frameworks
	$(call need,REDIS_SERVER,redis-server)
	$(call named,Redis*Check) -De2e.redis=$(REDIS_SERVER)

dashboards-check: jdk ## Run all dashboard and alert queries on a real Prometheus
	$(call need,PROMETHEUS,prometheus)
	$(E2E) -Dit.test=DashboardsCheck,AlertRulesCheck $(ALL_TAGS) -De2e.prometheus=$(PROMETHEUS)

watch-check: jdk ## Test watches with curl, an EventSource in Chromium, and nginx
	@command -v curl > /dev/null || { echo "$@ needs curl: run apt-get install curl" >&2; exit 1; }
	$(call need,CHROMIUM,chromium)
	$(call need,NGINX,nginx-light)
	$(call named,WatchCheck) -De2e.chromium=$(CHROMIUM) -De2e.nginx=$(NGINX)

IMAGES = -De2e.operatorImage=$(OPERATOR_IMAGE) -De2e.nodeImage=$(NODE_IMAGE)
K8S_scenarios = $(SCENARIOS) '-Dgroups=scenario$(if $(FEATURE), & $(FEATURE_TAG))'
K8S_chaos = $(CHAOS) -De2e.otherNodeImage=$(OTHER_NODE_IMAGE)
K8S_overload = $(OVERLOAD) -De2e.saturation=true
K8S_healing = $(K8S_scenarios) -Dit.test=HealingBench
K8S_protected = $(K8S_scenarios) -Dit.test=SecurityBench -De2e.bench.parts=backup -De2e.bench.warm=$(WARM)
K8S_restart = $(call experiment,RestartBench,1g) '-De2e.bench.parts=$(BENCH)' -De2e.bench.rate=$(RATE) -De2e.bench.round=$(ROUND) -De2e.bench.warm=$(WARM)
SUITE = scenarios

e2e-k8s: jdk ## Run the scenarios on an existing Kubernetes (needs helm)
#> KUBECONFIG=FILE FAULTS=FILE  the Kubernetes, and its fault commands
#> OPERATOR_IMAGE= NODE_IMAGE=  images available on its machines
#> FEATURE= TEST= WITHOUT= E2E_ARGS=  as for e2e
#> SUITE=chaos|overload  run that target there instead (needs S3_HOST)
	$(if $(K8S_$(SUITE)),,$(error SUITE is "$(SUITE)", but must be scenarios, chaos, overload, restart, healing or protected))
	$(if $(and $(FEATURE)$(TEST)$(WITHOUT),$(filter-out scenarios,$(SUITE))),$(error SUITE=$(SUITE) cannot be combined with FEATURE, TEST or WITHOUT))
	$(K8S_$(SUITE)) -De2e.target=kubernetes -De2e.kubeconfig=$(KUBECONFIG) '-De2e.faults=$(abspath $(FAULTS))' $(IMAGES) \
	  -De2e.chart=$(CURDIR)/helm/kvcluster -De2e.operator.node=$(OPERATOR_NODE) -De2e.auditLog=$(AUDIT_LOG) \
	  -De2e.s3.host=$(S3_HOST) $(S3) -De2e.sharedStorageClass=$(SHARED_STORAGE_CLASS) \
	  -De2e.sizedStorageClass=$(SIZED_STORAGE_CLASS) -De2e.earlierTag=$(EARLIER_TAG) -De2e.curlImage=$(CURL_IMAGE)

e2e-k3d: TOOLS = docker k3d helm kubectl
e2e-k3d: linux tools images ## Run e2e-k8s on a new k3d cluster (needs Docker, k3d, kubectl and helm)
	OPERATOR_IMAGE=$(OPERATOR_IMAGE) NODE_IMAGE=$(NODE_IMAGE) e2e/k3d

e2e-k3s: TOOLS = docker helm
e2e-k3s: linux tools images ## Run the scenarios on k3s in a container (needs Docker and helm)
	$(K8S_scenarios) -De2e.target=k3s $(IMAGES)

##@ Experiments and chaos tests

REPORTS = $(CURDIR)/target/results
experiment = $(call named,$(1)) -q '-DargLine=-Xmx$(2) -XX:TieredStopAtLevel=1'

sweep: jdk ## Measure latency and stale reads by write quorum (target/results)
#> COPIES="1 2 3 4 5" WRITES=100 DELAY=1000  write quorums, concurrent writes, and maximum replication delay in ms
	$(call experiment,SweepE2E,1g) -De2e.experiment.results=$(REPORTS) \
	  '-De2e.sweep.copies=$(COPIES)' -De2e.sweep.writes=$(WRITES) -De2e.sweep.delay=$(DELAY)

cap: jdk ## Measure each consistency level in a network partition (target/results)
	$(call experiment,CapE2E,1g) -De2e.experiment.results=$(REPORTS)

# With fewer than four cores, the full load would starve six nodes, and ring changes would take many minutes.
CHAOS_SCALE = $(shell [ $$(getconf _NPROCESSORS_ONLN) -ge 4 ] || echo -De2e.chaos.load=35 -De2e.loops=1,2,3)
CHAOS_RESULTS = $(REPORTS)
# E2E_ARGS is repeated to override CHAOS_SCALE.
CHAOS = $(call experiment,ChaosE2E,3g) -De2e.chaos.seconds=$(SECONDS) -De2e.chaos.seed=$(SEED) -De2e.chaos.link=$(LINK) -De2e.chaos.injections=$(INJECTIONS) \
	  -De2e.chaos.results=$(abspath $(CHAOS_RESULTS)) $(CHAOS_SCALE) $(E2E_ARGS)

chaos: jdk ## Inject faults under load and check the histories (target/results)
#> SECONDS=1800 SEED=1  duration and random seed
#> INJECTIONS=5  injections of each fault type; checked if SECONDS is at least 360 for each
#> LINK=1  also replicate to a secondary, and compare it with the store
	$(CHAOS) $(KILLABLE)

soak: jdk ## Check that memory, disk, files and latency level off (target/results)
#> SECONDS=7200  duration
	$(call experiment,SoakE2E,3g) -De2e.soak.seconds=$(SECONDS) -De2e.results=$(REPORTS) $(CHAOS_SCALE)

# The full size. The defaults of the class are the small version that "make e2e" runs.
OVERLOAD_MEMORY = 512Mi,default
OVERLOAD_KEYS = 1500000
CALLERS = 256
PHASE = 20
OVERLOAD = $(call named,OverloadE2E) -q '-DargLine=-Xmx3g -Djdk.virtualThreadScheduler.parallelism=8' \
	  -De2e.overload.memory=$(OVERLOAD_MEMORY) -De2e.overload.keys=$(OVERLOAD_KEYS) -De2e.overload.callers=$(CALLERS) -De2e.overload.seconds=$(PHASE)

overload: jdk ## Overload the production configuration with 1 MiB values
#> OVERLOAD_MEMORY= OVERLOAD_KEYS= CALLERS= PHASE=  memory limits in turn, stored keys, callers, and seconds per phase
	$(OVERLOAD) -De2e.local.equalCpuShares=$(if $(shell command -v setsid),true,false)
