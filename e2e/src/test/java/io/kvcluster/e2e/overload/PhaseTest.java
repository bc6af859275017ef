package io.kvcluster.e2e.overload;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class PhaseTest {
    private final Outcomes outcomes = new Outcomes();

    @BeforeEach
    void barelyPass() {
        IntStream.range(0, 99).forEach(_ -> outcomes.add(Phase.SMALL, Outcomes.OK));
        outcomes.add(Phase.SMALL, "TIMEOUT");
        List.of(Phase.LARGE_GETS, Phase.LARGE_PUTS, LivenessProbes.CLIENT)
                .forEach(client -> outcomes.add(client, Outcomes.OK));
        outcomes.add(Phase.LARGE_PUTS, "OVERLOADED");
        assertThat(Phase.violations(outcomes)).isEmpty();
    }

    @Test
    void aStarvedSmallClientIsAViolation() {
        outcomes.add(Phase.SMALL, "OVERLOADED");
        assertThat(Phase.violations(outcomes)).singleElement().asString().contains("small operations");
    }

    @Test
    void oneFailedProbeIsAViolation() {
        outcomes.add(LivenessProbes.CLIENT, "HTTP 503");
        assertThat(Phase.violations(outcomes)).singleElement().asString().contains("liveness");
    }

    @Test
    void aWrongValueIsAViolation() {
        outcomes.add(Phase.LARGE_GETS, Outcomes.ofValue(ByteString.copyFromUtf8("a"), ByteString.copyFromUtf8("b")));
        assertThat(Phase.violations(outcomes)).singleElement().asString().contains("wrong");
    }

    @Test
    void eachClientWithoutOperationsIsAViolation() {
        assertThat(Phase.violations(new Outcomes())).hasSize(4);
    }
}
