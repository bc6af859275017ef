# kvcluster. "make help" lists the targets.
SHELL := /bin/bash
.DEFAULT_GOAL := help
JAVA_HOME := $(shell build/jdk25)
export JAVA_HOME
MVN := mvn
# Maven's own libraries would make every build begin with warnings of JDK 25.
export MAVEN_OPTS := $(MAVEN_OPTS) --sun-misc-unsafe-memory-access=allow

.PHONY: help
help: ## this list
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## /{printf "  make %-12s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

.PHONY: jdk
jdk:
	@build/jdk25 > /dev/null

.PHONY: test
test: linux jdk ## every layer that needs no cluster and no Docker (mvn verify)
	$(MVN) verify

.PHONY: maven
maven: jdk
	@command -v $(MVN) > /dev/null || { echo "kvcluster needs Maven 3.8 or newer. Debian and Ubuntu: sudo apt-get install maven" >&2; exit 1; }

# Maven's own lines but those that name a module or a fault would hide how far it is.
.PHONY: package
package: maven
	@[ -f local/target/local.jar ] || echo "first build: about 2 minutes on two idle cores, and as long as Maven fetches its libraries (some 250 MB) the first time"
	@set -o pipefail; $(MVN) package -DskipTests -Dstyle.color=never | \
	  awk '/^\[INFO\] Building .*\[[0-9]+\/[0-9]+\]$$/ { print "building " $$3, $$NF; fflush() } /^\[ERROR\]/ { print; fflush() }'
	@build/kv-cache

.PHONY: linux
linux:
	@[ "$$(uname -s)" = Linux ] || { echo "local mode requires Linux, but this is $$(uname -s). Use a Linux VM or container, or install the chart on Kubernetes." >&2; exit 1; }

.PHONY: run
run: linux package ## the whole product on this machine: Kubernetes API, operator, three storage nodes (RUN="--http-port 9090 ..." for options)
	@bin/kv local up --example examples/three-zones.yaml $(RUN) || [ $$? -eq 130 ] # Ctrl-C

.PHONY: java-client
java-client: jdk ## the Java client with its sources into ~/.m2, and examples/java-client built against it
	$(MVN) -q install -DskipTests -pl client -am
	$(MVN) -q -f examples/java-client package

VERSION = $(shell sed -n 's|^  <version>\(.*\)</version>|\1|p' pom.xml)
DIST = target/kvcluster-$(VERSION)

.PHONY: dist
dist: package ## one archive with kv, the one-machine mode and the chart, for machines with only a JDK 25
	@build/dist $(DIST)
	@tar -czf $(DIST).tar.gz -C target kvcluster-$(VERSION)
	@rm -rf $(DIST); ls -sh $(DIST).tar.gz

.PHONY: dist-check
dist-check: dist ## unpacks the archive elsewhere and does the main job there
	@build/dist-check $(DIST).tar.gz

PREFIX ?= /usr/local
.PHONY: install
install: package ## the same below PREFIX=/usr/local, with kv in its bin
	@build/dist "$(DESTDIR)$(PREFIX)/lib/kvcluster"
	@mkdir -p "$(DESTDIR)$(PREFIX)/bin"
	@for command in bin/*; do ln -sf "../lib/kvcluster/$$command" "$(DESTDIR)$(PREFIX)/$$command"; done
	@echo "installed; try: $(PREFIX)/bin/kv local up"

.PHONY: fmt
fmt: jdk ## format the sources
	$(MVN) -q spotless:apply

.PHONY: check
check: jdk ## compile with all static checks, verify the format; no tests
	$(MVN) -q verify -DskipTests

.PHONY: crds
crds: jdk ## generate the CRD from the records
	$(MVN) -q test -pl crds -Dtest=CrdDriftTest -Dkvcluster.crds.write=true

.PHONY: mutation
mutation: jdk ## mutation score of versions, log recovery, planner and Raft: at least 80 % each (85 % of Raft), or it fails (PIT; reports in target/mutation)
	$(MVN) -q -Pmutation -pl storage-node,operator,raft -am process-test-classes

.PHONY: torture
torture: jdk ## the crash tests at full length: 100 kill -9 of a writing process
	$(MVN) -pl storage-node -am test -Dtest='StoreKillTest,StorePowerCutTest' -Dkills=100 -Dsurefire.failIfNoSpecifiedTests=false

.PHONY: bench
bench: package ## three nodes and a load on this machine: rates, latencies, CPU and allocations per operation, memory (BENCH="30 20": seconds of warm-up and duration)
	@build/bench $(BENCH)

.PHONY: bench-start
bench-start: package ## a cluster under full load from its first moment: operations in the first minute beside the warm rate (BENCH="2 240", OTHER=folder of another built checkout, in turn)
	@OTHER=$(OTHER) build/bench-start $(BENCH)

.PHONY: bench-peers
bench-peers: package ## this store beside etcd and Redis, in turn, one load for all; docs/results/peers.md (BENCH="20 3": runs and seconds; LED=2: with a single leader)
	@$(MVN) -q install -DskipTests -pl client -am
	@$(MVN) -q -f e2e/store-comparison package
	@LED=$(LED) build/bench-peers $(BENCH)

.PHONY: bench-growth
bench-growth: package ## CPU for each operation at 3, 6 and 9 nodes, and with 10k to 1M keys; table and plots in client/target/growth
	@build/bench-growth $(BENCH)

# --- parts of the node ---------------------------------------------------------------------------------------------------
NODE_JAVA = $(JAVA_HOME)/bin/java -Xmx1g -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
	  -Dtest.log=OFF -cp "storage-node/target/test-classes:storage-node/target/classes:$$(cat storage-node/target/sim.classpath)"

.PHONY: node-classes
node-classes: jdk
	@$(MVN) -q test-compile dependency:build-classpath -pl storage-node -am -Dmdep.outputFile=target/sim.classpath

STORE_BENCH = appends records overwrites
STORE_BENCH_DIRECTORY ?= $(CURDIR)/storage-node/target/store-bench

.PHONY: bench-store
bench-store: node-classes ## the store alone: appends, starts with 1 million records, overwrites with compaction (STORE_BENCH="overwrites")
	@for what in $(STORE_BENCH); do rm -rf $(STORE_BENCH_DIRECTORY); \
	  $(NODE_JAVA) io.kvcluster.node.storage.StoreBench $(STORE_BENCH_DIRECTORY) $$what || exit 1; done; rm -rf $(STORE_BENCH_DIRECTORY)

.PHONY: bench-micro
bench-micro: node-classes ## JMH: merge, codec, log append, index, tree, an operation at quorum (JMH="RecordBench -f 1" for its options)
	@$(NODE_JAVA) org.openjdk.jmh.Main -f 1 -wi 3 -w 2 -i 5 -r 1 -prof gc $(JMH)

.PHONY: bench-regression
bench-regression: node-classes ## CPU and allocations per operation beside docs/results/regression.json, CPU by a calibration in the same run (KEEP=write)
	@$(NODE_JAVA) io.kvcluster.node.bench.Regression docs/results/regression.json $(KEEP)

# Many seeds of the simulations, or one with its trace: make sim SEEDS=5000, make sim SEED=41. MOVES=1: only the one with ring changes and
# healing among the faults; MOVES=0: only the one without. MODES=1: only the one in which a single leader comes and goes.
# RECOVERY=1: only the one with disasters and forced recoveries.
SEEDS ?= 1000
FIRST ?= 1
SIM_STILL = $(if $(RAFT),$(if $(filter 0,$(RAFT)),STILL,GROUPS),STILL$(comma)GROUPS)
SIM_MOVING = $(if $(RAFT),$(if $(filter 0,$(RAFT)),MOVING,MOVING_GROUPS),MOVING$(comma)MOVING_GROUPS)
SIM_ONE = $(if $(filter-out 0,$(MOVES)),$(if $(filter-out 0,$(RAFT)),MOVING_GROUPS,MOVING),$(if $(filter-out 0,$(RAFT)),GROUPS,STILL))
SIM_MANY = $(if $(MOVES),$(if $(filter 0,$(MOVES)),$(SIM_STILL),$(SIM_MOVING)),$(SIM_STILL)$(comma)$(SIM_MOVING))
SIM_ALL = $(SIM_MANY)$(if $(MOVES)$(RAFT),,$(comma)MODES$(comma)RECOVERY)
SIM_KINDS = $(if $(filter-out 0,$(RECOVERY)),RECOVERY,$(if $(filter-out 0,$(MODES)),MODES,$(if $(filter command line,$(origin SEED)),$(SIM_ONE),$(SIM_ALL))))
comma := ,
SIM_CLASSPATH = storage-node/target/test-classes:storage-node/target/classes:$$(cat storage-node/target/sim.classpath)

.PHONY: sim
sim: jdk ## whole clusters in virtual time: SEEDS=5000 (from FIRST=1) runs many on all processors, without and with ring changes, and with Raft groups; SEED=41 replays one with its trace; MOVES=1 or 0, RAFT=1 or 0, MODES=1, RECOVERY=1: those alone
	@$(MVN) -q test-compile dependency:build-classpath -pl storage-node -am -Dmdep.outputFile=target/sim.classpath
	@$(JAVA_HOME)/bin/java -Xmx1g -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Dtest.log=OFF \
	  -cp "$(SIM_CLASSPATH)" io.kvcluster.node.simulation.SimRuns $(SIM_KINDS) $(if $(filter command line,$(origin SEED)),SEED $(SEED),SEEDS $(SEEDS) $(FIRST))

.PHONY: placement-figures
placement-figures: jdk ## distinct replica sets, evenness and moves of placements, as the tables of docs/results/placement.md
	@$(MVN) -q test-compile dependency:build-classpath -pl ring -am -Dmdep.outputFile=target/ring.classpath
	@$(JAVA_HOME)/bin/java --sun-misc-unsafe-memory-access=allow -cp "ring/target/test-classes:ring/target/classes:$$(cat ring/target/ring.classpath)" \
	  io.kvcluster.ring.placement.PlacementFigures

# Seconds measured for each number of clusters, seconds of warm-up, numbers of clusters.
OPERATOR_COST = 35 15 1 10 100
.PHONY: bench-operator
bench-operator: jdk ## CPU, API calls and passes of an operator with 1, 10 and 100 settled clusters of fake nodes; plot into docs/results
	@$(MVN) -q test-compile dependency:build-classpath -pl local -am -Dmdep.outputFile=target/cost.classpath
	@$(JAVA_HOME)/bin/java -Xmx1g -XX:+UseSerialGC -cp "local/target/test-classes:local/target/classes:$$(cat local/target/cost.classpath)" \
	  --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Doperator.log=local/target/operator-cost.log io.kvcluster.local.OperatorCost docs/results/operator-cost $(OPERATOR_COST)

# --- images and Kubernetes -------------------------------------------------------------------------------------------
IMAGE_TAG ?= dev
# Any builder with docker's arguments: docker, buildah bud, podman, nerdctl.
IMAGE_BUILD ?= docker build
OPERATOR_IMAGE ?= kvcluster/operator:$(IMAGE_TAG)
NODE_IMAGE ?= kvcluster/storage-node:$(IMAGE_TAG)
# Replaces the JRE image that the Dockerfiles pin.
BASE_IMAGE ?=
IMAGE_ARGS = $(if $(BASE_IMAGE),--build-arg BASE_IMAGE=$(BASE_IMAGE))

# Images carry a list of the libraries in them (CycloneDX): target/sbom.cdx.json of each module.
SBOM = org.cyclonedx:cyclonedx-maven-plugin:2.9.1:makeBom -DoutputFormat=json -DoutputName=sbom.cdx -DincludeTestScope=false \
	  -DincludeProvidedScope=false -DprojectType=application -Dcyclonedx.skipAttach=true

.PHONY: image-inputs
image-inputs: jdk
	$(MVN) -q package $(SBOM) -DskipTests -Dtracing.agent.skip=false -pl storage-node,operator,local -am

.PHONY: images
images: image-inputs ## build kvcluster/operator and kvcluster/storage-node (IMAGE_BUILD="docker build", BASE_IMAGE=)
	$(IMAGE_BUILD) $(IMAGE_ARGS) -f Dockerfile.operator -t $(OPERATOR_IMAGE) .
	$(IMAGE_BUILD) $(IMAGE_ARGS) -f Dockerfile.node -t $(NODE_IMAGE) .
	@echo "next: helm install kv helm/kvcluster --set image.tag=$(IMAGE_TAG),nodeImage.tag=$(IMAGE_TAG)"

.PHONY: aot-check
aot-check: package ## start a node with the image's scripts and AOT cache on an emulated older x86-64 CPU (qemu-user-static; CPU=Westmere)
	@build/aot-check

.PHONY: helm-check
helm-check: ## install, upgrade, uninstall and reinstall the chart on a disposable Kubernetes (KUBECONFIG=, HELMS="helm3 helm4"; see e2e/README.md)
	@IMAGE_TAG=$(IMAGE_TAG) e2e/helm-check

# --- end to end --------------------------------------------------------------------------------------------------------
# The scenarios alone; "make test" runs them too, on one machine and with short histories. More: E2E_ARGS="-De2e.name=value ...".
E2E = $(MVN) verify -pl e2e -am -DskipTests -De2e.skip=false $(E2E_ARGS)
# A kubectl and the audit log of the API server: scenarios that need them are left out when they are not given.
KUBECTL ?=
AUDIT_LOG ?=
# Commands that take the API server away and bring it back, and end the process of {pod} in {namespace} without it.
API_DOWN ?=
API_UP ?=
KILL9 ?=
# Commands that break the machine {node} under {pod} and mend it: cut it off from the other machines, take its disk's space, set its
# clock ({offset} milliseconds ahead), slow its links down ({delay} milliseconds), take it away. A fault without its commands is not made.
PARTITION ?=
PARTITION_OUT ?=
PARTITION_IN ?=
SLOW ?=
HEAL ?=
FILL_DISK ?=
FREE_DISK ?=
CLOCK ?=
NODE_KILL ?=
NODE_START ?=
E2E_RESULTS ?= $(CURDIR)/e2e/target/results
NO_KUBECTL = $(if $(KUBECTL),, | needs-kubectl)
NO_AUDIT_LOG = $(if $(AUDIT_LOG),, | needs-read-audit-log)
NO_API_DOWN = $(if $(API_DOWN),, | needs-stop-api-server)
NO_PARTITION = $(if $(PARTITION),, | needs-partition)
NO_NODE_KILL = $(if $(NODE_KILL),, | needs-node-loss)
K8S = -De2e.target=kubernetes -De2e.kubeconfig=$(KUBECONFIG) \
	  -De2e.operatorImage=$(OPERATOR_IMAGE) -De2e.nodeImage=$(NODE_IMAGE) -De2e.chart=$(CURDIR)/helm/kvcluster \
	  '-De2e.hook.apiDown=$(API_DOWN)' '-De2e.hook.apiUp=$(API_UP)' '-De2e.hook.kill9=$(KILL9)' \
	  '-De2e.hook.partition=$(PARTITION)' '-De2e.hook.partitionOut=$(PARTITION_OUT)' '-De2e.hook.partitionIn=$(PARTITION_IN)' \
	  '-De2e.hook.slow=$(SLOW)' '-De2e.hook.heal=$(HEAL)' '-De2e.hook.fillDisk=$(FILL_DISK)' '-De2e.hook.freeDisk=$(FREE_DISK)' \
	  '-De2e.hook.clock=$(CLOCK)' '-De2e.hook.nodeKill=$(NODE_KILL)' '-De2e.hook.nodeStart=$(NODE_START)'

.PHONY: e2e
e2e: jdk ## scenarios on one machine, with histories of 5 minutes (KUBECTL=kubectl for those that need one)
	$(E2E) '-Dtest.groups.excluded=chaos | experiment | needs-read-audit-log | needs-kill-operator$(NO_KUBECTL)' -De2e.history.seconds=300 -De2e.results=$(E2E_RESULTS) \
	  -De2e.kubectl=$(KUBECTL)

.PHONY: operator-killed
operator-killed: jdk ## the operator is killed every 20 s while members come, go and are replaced; each epoch is written once
	$(E2E) -Dit.test=OperatorKilledE2E -Dfailsafe.failIfNoSpecifiedTests=false -Dtest.groups.excluded= \
	  -De2e.local.operator=process -De2e.results=$(E2E_RESULTS)

# Seconds that the node is away; BASE keys are there before.
ABSENCE = 600
BASE = 50000
.PHONY: rejoin
rejoin: jdk ## a node that was away for 10 minutes of writes is equal again: bytes moved and seconds (ABSENCE=600, BASE=50000)
	$(E2E) -Dit.test=RejoinAfterAbsenceE2E -Dfailsafe.failIfNoSpecifiedTests=false -Dtest.groups.excluded= \
	  -De2e.absence.seconds=$(ABSENCE) -De2e.absence.base=$(BASE) -De2e.results=$(E2E_RESULTS)

# Leaderless or SingleLeader.
MEMORY_MODE = Leaderless
.PHONY: raft-memory
raft-memory: jdk ## 512Mi pods, 1,024 partitions, 1 MiB strong writes, a follower down and a kill -9: no OutOfMemoryError (MEMORY_MODE=Leaderless)
	$(E2E) -Dit.test=RaftMemoryE2E -Dfailsafe.failIfNoSpecifiedTests=false -Dtest.groups.excluded= \
	  -De2e.memory.mode=$(MEMORY_MODE) -De2e.results=$(E2E_RESULTS)

# Debian and Ubuntu: apt-get install prometheus.
PROMETHEUS ?= $(shell command -v prometheus)
.PHONY: dashboards-check
dashboards-check: jdk ## every query of dashboards and alerts on a real Prometheus beside a local cluster under load (PROMETHEUS=)
	@test -n "$(PROMETHEUS)" || { echo "dashboards-check needs a prometheus: apt-get install prometheus, or PROMETHEUS=/path"; exit 1; }
	$(E2E) -Dit.test=DashboardsCheck,AlertRulesCheck -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false -De2e.prometheus=$(PROMETHEUS)

# Debian: apt-get install chromium.
CHROMIUM ?= $(shell command -v chromium || command -v chromium-browser || command -v google-chrome)
.PHONY: console-check
console-check: jdk ## the operator's page in a real browser, wide and as on a phone; pictures in operator/target/console (CHROMIUM=)
	@test -n "$(CHROMIUM)" || { echo "console-check needs a Chromium: apt-get install chromium, or CHROMIUM=/path"; exit 1; }
	$(MVN) test -pl operator -am -Dtest=ConsoleCheck -Dsurefire.failIfNoSpecifiedTests=false -Dconsole.chromium=$(CHROMIUM)

.PHONY: examples-check
examples-check: ## the clients in Python and Go: code from kv.proto, their tests, and with SERVER=host:50051 they themselves (python3, go)
	SERVER=$(SERVER) examples/clients/check.sh

# SUITE=chaos: not the scenarios, but the chaos; faults of machines need their commands (PARTITION= and HEAL= at the least).
SUITE = scenarios
OTHER_NODE_IMAGE ?=
.PHONY: e2e-k8s
e2e-k8s: jdk ## the same on a Kubernetes (KUBECONFIG=, OPERATOR_IMAGE=, NODE_IMAGE= in its nodes; helm; SUITE=chaos; see e2e/README.md)
	$(SUITE_$(SUITE))

SUITE_scenarios = $(E2E) $(K8S) \
	  '-Dtest.groups.excluded=chaos | experiment | large | needs-restart-everything$(NO_API_DOWN)$(NO_AUDIT_LOG)$(NO_KUBECTL)$(NO_PARTITION)$(NO_NODE_KILL)' \
	  -De2e.kubectl=$(KUBECTL) -De2e.auditLog=$(AUDIT_LOG) -De2e.results=$(E2E_RESULTS)

# Members that hold a write when it is acknowledged, one after the other; writes at once; the most that followers lag, milliseconds.
COPIES = 1 2 3 4 5
WRITES = 100
DELAY = 1000
EXPERIMENT = $(MVN) verify -q -pl e2e -am -DskipTests -De2e.skip=false -Dfailsafe.failIfNoSpecifiedTests=false -Dtest.groups.excluded= \
	  '-DargLine=-Xmx1g -XX:TieredStopAtLevel=1' -De2e.experiment.results=$(CURDIR)/docs/results

.PHONY: dashboards
dashboards: ## Prometheus and Grafana beside "make run", with the chart's dashboards (installed, or by Docker; SERVER=localhost:8080, OPERATOR=host:port)
	@build/dashboards

.PHONY: sweep
sweep: jdk ## a single leader with five followers that lag: latency, stale reads and time to be equal by the copies that make a write; docs/results/sweep.html (COPIES="1 2 3 4 5", WRITES=100, DELAY=1000)
	$(EXPERIMENT) -Dit.test=SweepE2E '-De2e.sweep.copies=$(COPIES)' -De2e.sweep.writes=$(WRITES) -De2e.sweep.delay=$(DELAY)

.PHONY: cap
cap: jdk ## a node is cut off: who answers, who refuses, what differs and how it heals, leaderless, strong and with a single leader; docs/results/cap.html
	$(EXPERIMENT) -Dit.test=CapE2E

# Seconds of faults; of ten minutes on, the result goes to docs/results, else to e2e/target/chaos.
SECONDS = 1800
SEED = 1
CHAOS_RESULTS = $(if $(shell [ $(SECONDS) -ge 600 ] && echo long),$(CURDIR)/docs/results,$(CURDIR)/e2e/target/chaos)
CHAOS = $(MVN) verify -q -pl e2e -am -DskipTests -De2e.skip=false -Dit.test=ChaosE2E -Dfailsafe.failIfNoSpecifiedTests=false \
	  -Dtest.groups.excluded= '-DargLine=-Xmx3g -XX:TieredStopAtLevel=1' -De2e.chaos.seconds=$(SECONDS) -De2e.chaos.seed=$(SEED) \
	  -De2e.chaos.results=$(CHAOS_RESULTS) $(E2E_ARGS)

.PHONY: chaos
chaos: jdk ## everything breaks and changes on one machine while clients work; histories judged, docs/results/chaos.md (SECONDS=1800, SEED=1)
	$(CHAOS) -De2e.local.operator=process

# Clusters of the recovery drills: all, or some of RF3,SINGLE_LEADER,RF1,RF2,RF5.
DRILLS = all
.PHONY: drills
drills: jdk ## the recovery drills of "make chaos" alone: power loss, log damage, full disks, quorum changes (DRILLS=all, SEED=1)
	$(E2E) -Dit.test=RecoveryDrillsE2E -Dfailsafe.failIfNoSpecifiedTests=false -Dtest.groups.excluded= \
	  -De2e.chaos.drills=$(DRILLS) -De2e.chaos.seed=$(SEED)

SUITE_chaos = $(CHAOS) $(K8S) -De2e.otherNodeImage=$(OTHER_NODE_IMAGE)

.PHONY: e2e-k3d
e2e-k3d: images ## the same on a k3d cluster that is made for it (Docker, k3d, helm; SUITE=chaos)
	OPERATOR_IMAGE=$(OPERATOR_IMAGE) NODE_IMAGE=$(NODE_IMAGE) SUITE=$(SUITE) SECONDS_OF_CHAOS=$(SECONDS) SEED=$(SEED) e2e/k3d

.PHONY: e2e-k3s
e2e-k3s: images ## the same on a k3s in a container (Docker, helm)
	$(E2E) -Pk3s -De2e.operatorImage=$(OPERATOR_IMAGE) -De2e.nodeImage=$(NODE_IMAGE) -De2e.chart=$(CURDIR)/helm/kvcluster \
	  -De2e.results=$(E2E_RESULTS)
