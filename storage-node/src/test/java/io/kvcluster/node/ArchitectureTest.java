package io.kvcluster.node;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Enforces the package table in ARCHITECTURE.md. A top-level package that is missing from the table fails the test. */
class ArchitectureTest {
    private static final String ROOT = "io.kvcluster.node";
    private static final JavaClasses NODE = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages(ROOT);

    /**
     * The project packages that each package may import, in addition to itself and seams. An entry includes its
     * subpackages, so "peer" covers peer.clock and "storage" covers storage.index. "ring", "proto", "raft", "spi" and "formats"
     * are other modules.
     */
    private static final Map<String, Set<String>> MAY_IMPORT = new TreeMap<>(Map.ofEntries(
            Map.entry("seams", Set.of()),
            Map.entry("archive", Set.of()),
            Map.entry("config", Set.of("archive", "backup", "storage", "redis", "formats", "ring")),
            Map.entry("command", Set.of()),
            Map.entry("version", Set.of("command")),
            Map.entry("storage", Set.of("command", "version")),
            Map.entry("redis", Set.of("command")),
            Map.entry("lookup", Set.of("peer", "ring", "proto")),
            Map.entry("wire", Set.of("redis", "command", "proto")),
            Map.entry("replica", Set.of("storage", "version", "command", "ring")),
            Map.entry("security", Set.of("formats", "proto")),
            Map.entry("access", Set.of("security", "membership", "command", "formats", "ring", "proto")),
            Map.entry("peer", Set.of("security", "formats", "command", "version", "ring", "proto")),
            Map.entry("resolver", Set.of("command", "spi")),
            Map.entry(
                    "coordinator",
                    Set.of("replica", "resolver", "peer", "version", "command", "wire", "ring", "proto")),
            Map.entry("repair", Set.of("replica", "peer", "storage", "version", "command", "ring", "proto")),
            Map.entry(
                    "consensus",
                    Set.of(
                            "coordinator",
                            "replica",
                            "storage",
                            "peer",
                            "version",
                            "command",
                            "wire",
                            "raft",
                            "ring",
                            "proto")),
            Map.entry(
                    "transaction",
                    Set.of(
                            "consensus",
                            "coordinator",
                            "replica",
                            "peer",
                            "version",
                            "command",
                            "wire",
                            "redis",
                            "ring",
                            "proto")),
            Map.entry("feed", Set.of("coordinator", "replica", "peer", "version", "command", "ring", "proto")),
            Map.entry(
                    "link",
                    Set.of(
                            "history",
                            "feed",
                            "coordinator",
                            "repair",
                            "replica",
                            "peer",
                            "version",
                            "command",
                            "ring",
                            "proto")),
            Map.entry(
                    "backup",
                    Set.of("history", "feed", "coordinator", "replica", "peer", "version", "command", "ring", "proto")),
            Map.entry("history", Set.of("storage", "ring", "proto")),
            Map.entry("membership", Set.of("ring", "peer", "proto")),
            Map.entry(
                    "rpc",
                    Set.of(
                            "access",
                            "security",
                            "formats",
                            "link",
                            "coordinator",
                            "redis",
                            "lookup",
                            "command",
                            "wire",
                            "ring",
                            "proto")),
            Map.entry(
                    "admin",
                    Set.of(
                            "backup",
                            "link",
                            "membership",
                            "peer",
                            "consensus",
                            "repair",
                            "storage",
                            "version",
                            "rpc",
                            "telemetry",
                            "ring",
                            "proto")),
            Map.entry(
                    "telemetry",
                    Set.of(
                            "formats",
                            "proto",
                            "command",
                            "resolver",
                            "coordinator",
                            "replica",
                            "repair",
                            "backup",
                            "redis")),
            Map.entry("warmup", Set.of("redis", "formats", "telemetry", "ring", "proto"))));

    static List<String> packages() {
        return new ArrayList<>(MAY_IMPORT.keySet());
    }

    @ParameterizedTest
    @MethodSource("packages")
    void packageImportsOnlyAllowedPackages(String name) {
        Set<String> allowed = new TreeSet<>(MAY_IMPORT.get(name));
        allowed.add(name);
        allowed.add("seams");
        DescribedPredicate<JavaClass> ours = resideInAnyPackage("io.kvcluster..");
        DescribedPredicate<JavaClass> permitted = resideInAnyPackage(
                allowed.stream().map(ArchitectureTest::packageOf).toArray(String[]::new));
        noClasses()
                .that()
                .resideInAPackage(packageOf(name))
                .should()
                .dependOnClassesThat(ours.and(DescribedPredicate.not(permitted)))
                .allowEmptyShould(true)
                .as("package " + name + " imports only " + allowed)
                .check(NODE);
    }

    private static String packageOf(String name) {
        return switch (name) {
            case "ring" -> "io.kvcluster.ring..";
            case "proto" -> "io.kvcluster.proto..";
            case "raft" -> "io.kvcluster.raft..";
            case "formats" -> "io.kvcluster.security..";
            case "spi" -> "io.kvcluster.resolver..";
            default -> ROOT + "." + name + "..";
        };
    }

    @Test
    void everyTopLevelPackageIsInTheTable() {
        Set<String> found = new TreeSet<>();
        for (JavaClass type : NODE) {
            String name = type.getPackageName();
            if (!name.equals(ROOT)) {
                found.add(name.substring(ROOT.length() + 1).split("\\.")[0]);
            }
        }
        assertThat(MAY_IMPORT.keySet()).containsAll(found);
        assertThat(found).contains("command", "seams", "peer", "membership", "admin");
    }

    @Test
    void logAndHintsDoNotDependOnTheStore() {
        noClasses()
                .that()
                .resideInAPackage(ROOT + ".storage.log..")
                .should()
                .dependOnClassesThat(resideInAPackage("io.kvcluster..")
                        .and(DescribedPredicate.not(resideInAnyPackage(ROOT + ".storage.log..", ROOT + ".seams.."))))
                .check(NODE);
        noClasses()
                .that()
                .resideInAPackage(ROOT + ".storage.hints..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage(ROOT + ".storage")
                .check(NODE);
    }

    @Test
    void packagesAreFreeOfCycles() {
        slices().matching(ROOT + ".(*)..").should().beFreeOfCycles().check(NODE);
    }

    @Test
    void noPackageDependsOnTheRootPackage() {
        noClasses()
                .that()
                .resideOutsideOfPackage(ROOT)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(ROOT)
                .check(NODE);
    }

    @Test
    void onlyTheIndexImportsMapDb() {
        noClasses()
                .that()
                .resideOutsideOfPackage(packageOf("storage.index"))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.mapdb..")
                .check(NODE);
    }

    @Test
    void theIndexDoesNotDependOnTheStore() {
        DescribedPredicate<JavaClass> permitted = resideInAnyPackage(
                packageOf("storage.index"), packageOf("storage.log"), packageOf("command"), packageOf("seams"));
        noClasses()
                .that()
                .resideInAPackage(packageOf("storage.index"))
                .should()
                .dependOnClassesThat(resideInAPackage("io.kvcluster..").and(DescribedPredicate.not(permitted)))
                .check(NODE);
    }

    @Test
    void onlyNetworkPackagesImportGrpc() {
        onlyIn("io.grpc..", "security", "peer", "admin", "rpc", "seams", "warmup")
                .check(NODE);
    }

    @Test
    void grpcAndHttpDoNotDependOnEachOther() {
        slices().matching(ROOT + ".rpc.(*)..").should().notDependOnEachOther().check(NODE);
    }

    @Test
    void onlyTelemetryImportsOpenTelemetry() {
        onlyIn("io.opentelemetry..", "telemetry").check(NODE);
    }

    @Test
    void onlyS3ImportsTheAwsSdk() {
        noClasses()
                .that()
                .resideOutsideOfPackage(packageOf("archive.s3"))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("software.amazon..")
                .check(NODE);
    }

    private static ArchRule onlyIn(String library, String... names) {
        String[] packages = new String[names.length + 1];
        for (int i = 0; i < names.length; i++) {
            packages[i] = packageOf(names[i]);
        }
        packages[names.length] = ROOT;
        return noClasses()
                .that()
                .resideOutsideOfPackages(packages)
                .should()
                .dependOnClassesThat(resideInAPackage(library))
                .as("only " + List.of(names) + " (and the root) import " + library);
    }

    @Test
    void timeAndRandomnessComeFromTheEnvironment() {
        timeAndRandomness().check(NODE);
    }

    private static ArchRule timeAndRandomness() {
        return noClasses()
                .that()
                .resideOutsideOfPackages(ROOT, ROOT + ".seams..", ROOT + ".archive..")
                .should()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(Thread.class, "sleep", long.class)
                .orShould()
                .callMethod(Thread.class, "sleep", long.class, int.class)
                .orShould()
                .callMethod(Thread.class, "sleep", java.time.Duration.class)
                .orShould()
                .callMethod(Instant.class, "now")
                .orShould()
                .callMethod(Math.class, "random")
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(Random.class, ThreadLocalRandom.class, java.security.SecureRandom.class)
                .as("time and randomness come from Environment");
    }

    @Test
    void fileAccessGoesThroughDisk() {
        noClasses()
                .that()
                .resideOutsideOfPackages(ROOT, ROOT + ".seams..", ROOT + ".archive..", ROOT + ".storage..")
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.nio.file.Files")
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(java.io.File.class, java.io.RandomAccessFile.class, java.nio.channels.FileChannel.class)
                .check(NODE);
    }

    @Test
    void domainCodeUsesNoLocks() {
        DescribedPredicate<JavaClass> locks = resideInAPackage("java.util.concurrent.locks")
                .or(DescribedPredicate.describe(
                        "a concurrent map",
                        type -> type.isEquivalentTo(ConcurrentHashMap.class)
                                || type.isEquivalentTo(ConcurrentSkipListMap.class)));
        noClasses()
                .that()
                .resideOutsideOfPackages(ROOT, ROOT + ".seams..", ROOT + ".archive..")
                .should()
                .dependOnClassesThat(locks)
                .check(NODE);
        classes()
                .that()
                .resideOutsideOfPackages(ROOT + ".seams..", ROOT + ".archive..")
                .should(new ArchCondition<JavaClass>("have no synchronized method") {
                    @Override
                    public void check(JavaClass type, ConditionEvents events) {
                        type.getMethods().stream()
                                .filter(method -> method.getModifiers().contains(JavaModifier.SYNCHRONIZED))
                                .forEach(method -> events.add(SimpleConditionEvent.violated(
                                        method, method.getFullName() + " is synchronized")));
                    }
                })
                .check(NODE);
    }

    @Test
    void packagesAndClassesHaveSpecificNames() {
        noClasses()
                .should()
                .resideInAnyPackage(
                        "..util..", "..utils..", "..common..", "..impl..", "..internal..", "..helper..", "..manager..")
                .check(NODE);
        noClasses()
                .should()
                .haveNameMatching(".*\\.(Abstract[A-Z]\\w*|\\w*(Impl|Manager|Helper|Utils?))")
                .check(NODE);
    }

    /** Checks that a rule can fail, by applying it to a test class that violates it. */
    @Test
    void violatedRuleFails() {
        JavaClasses offender = new ClassFileImporter().importClasses(io.kvcluster.node.peer.SystemClockCaller.class);
        assertThatThrownBy(() -> timeAndRandomness().check(offender))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("nanoTime");
    }
}
