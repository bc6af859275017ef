package io.kvcluster.operator.resources;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.testing.Inputs;
import io.kvcluster.testing.Property;
import org.junit.jupiter.api.Test;

class NamesTest {
    @Test
    void withoutZonesTheStatefulSetIsNamedLikeTheCluster() {
        assertThat(Names.statefulSet("demo", "")).isEqualTo("demo");
        assertThat(Names.claim(Names.pod("demo", 2))).isEqualTo("data-demo-2");
    }

    @Test
    void aZoneIsReadableInTheName() {
        assertThat(Names.statefulSet("demo", "zone-a")).matches("demo-zone-a-[0-9a-f]{4}");
        assertThat(Names.statefulSet("demo", "EU_West.1a")).matches("demo-eu-west-1a-[0-9a-f]{4}");
    }

    @Test
    void zonesThatReadTheSameHaveDifferentNames() {
        assertThat(Names.statefulSet("demo", "europe-west1-a"))
                .isNotEqualTo(Names.statefulSet("demo", "europe-west1-b"));
        assertThat(Names.statefulSet("demo", "A")).isNotEqualTo(Names.statefulSet("demo", "a"));
    }

    /**
     * Pod names are host names, and the controller's revision label adds 11 characters to the StatefulSet name. Both
     * are limited to 63 characters.
     */
    @Property(tries = 500)
    void everyNameIsADnsLabelThatFitsTheRevisionSuffix(Inputs inputs) {
        String zone = inputs.string("-_." + Inputs.LETTERS + Inputs.characters('0', '9'), 1, 63);
        String cluster = inputs.string(Inputs.characters('a', 'z'), 1, 30);
        String name = Names.statefulSet(cluster, zone);
        assertThat(name).matches("[a-z]([-a-z0-9]*[a-z0-9])?").hasSizeLessThanOrEqualTo(63 - 11);
        assertThat(Names.pod(name, 255)).hasSizeLessThanOrEqualTo(63);
    }
}
