package io.kvcluster.ring;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.kvcluster.ring.change.LinkChange;
import io.kvcluster.ring.change.LinkReports;
import java.time.Clock;
import java.time.Instant;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Test;

class RingArchitectureTest {
    private final JavaClasses ring = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.kvcluster.ring");

    @Test
    void ringDependsOnlyOnTheWireFormAndItsLibraries() {
        classes()
                .that()
                .resideInAPackage("io.kvcluster.ring..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.kvcluster.ring..",
                        "io.kvcluster.proto.ring",
                        "io.kvcluster.proto.link",
                        "com.google.protobuf..",
                        "com.google.common..",
                        "org.jspecify..",
                        "java..")
                .check(ring);
    }

    /** The operator and the node's simulation share these two classes, and both have the reports in that form. */
    @Test
    void onlyTheLinksChangeRulesReadNodeReports() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(LinkChange.class, LinkReports.class)
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.kvcluster.proto.link")
                .check(ring);
    }

    @Test
    void ringIsPure() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(Random.class, ThreadLocalRandom.class, Clock.class, Instant.class, UUID.class)
                .orShould()
                .dependOnClassesThat()
                .resideInAnyPackage("java.io", "java.nio.file..", "java.net..", "java.util.concurrent..")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .check(ring);
    }

    @Test
    void packagesFormNoCycle() {
        slices().matching("io.kvcluster.(ring..)").should().beFreeOfCycles().check(ring);
    }
}
