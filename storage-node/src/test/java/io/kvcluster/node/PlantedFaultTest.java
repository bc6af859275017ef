package io.kvcluster.node;

import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reports a stale patch in {@code make test}, even if the search that detects its fault runs only in {@code make e2e}. */
@Tag("slow")
class PlantedFaultTest {
    @ParameterizedTest
    @EnumSource
    void thePatchAppliesToTheCurrentSource(PlantedFault fault) {
        assertThatNoException().isThrownBy(() -> fault.apply(() -> true));
    }
}
