package io.kvcluster.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class AdmissionControlTest {
    private final AdmissionControl admission = new AdmissionControl(RpcFixture.limits(2, Duration.ofSeconds(1)));

    @Test
    void requestsBeyondTheLimitAreRefusedAndCounted() {
        assertThat(admission.tryAdmit()).isEqualTo(AdmissionControl.Decision.ADMITTED);
        assertThat(admission.tryAdmit()).isEqualTo(AdmissionControl.Decision.ADMITTED);
        assertThat(admission.tryAdmit()).isEqualTo(AdmissionControl.Decision.OVERLOADED);
        assertThat(admission.rejections()).isEqualTo(1);
        assertThat(admission.inFlightRequests()).isEqualTo(2);
        admission.release();
        assertThat(admission.tryAdmit()).isEqualTo(AdmissionControl.Decision.ADMITTED);
    }

    @Test
    void closingCompletesWhenTheLastRequestIsReleased() throws InterruptedException {
        admission.tryAdmit();
        admission.close();
        assertThat(admission.tryAdmit()).isEqualTo(AdmissionControl.Decision.CLOSED);
        assertThat(admission.rejections()).as("not counted as overload").isZero();
        assertThat(admission.awaitIdle(Duration.ZERO)).isFalse();
        admission.release();
        assertThat(admission.awaitIdle(Duration.ZERO)).isTrue();
    }

    @Test
    void closingCompletesImmediatelyWhenIdle() throws InterruptedException {
        admission.close();
        assertThat(admission.awaitIdle(Duration.ZERO)).isTrue();
    }

    @Test
    void limitsThatCannotHoldOneRequestAreRefused() {
        assertThatThrownBy(() -> RpcFixture.limits(0, Duration.ofSeconds(1)))
                .isInstanceOf(IllegalArgumentException.class);

        assertThatThrownBy(() -> RpcFixture.limits(1, Duration.ZERO)).isInstanceOf(IllegalArgumentException.class);
    }
}
