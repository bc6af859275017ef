package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.kvcluster.node.PlantedFault;
import org.assertj.core.api.ThrowableAssert;

/** A script that must fail under a planted fault, in the assertion with the given description. */
record FaultScript(PlantedFault fault, ThrowableAssert.ThrowingCallable script, String assertion) {
    void assertDetected() {
        Throwable failure = fault.apply(() -> catchThrowable(script));
        assertThat(failure).isInstanceOf(AssertionError.class).hasMessageContaining("[" + assertion + "]");
    }

    @Override
    public String toString() {
        return fault.name();
    }
}
