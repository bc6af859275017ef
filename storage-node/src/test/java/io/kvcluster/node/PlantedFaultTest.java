package io.kvcluster.node;

import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reports a stale patch in the first tier. The second tier compiles each patch, in the test that detects its fault. */
class PlantedFaultTest {
    @ParameterizedTest
    @EnumSource
    void thePatchAppliesToTheCurrentSource(PlantedFault fault) {
        assertThatNoException().isThrownBy(fault::checkText);
    }
}
