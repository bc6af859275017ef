package io.kvcluster.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class AdmissionControlTest {
    private final AdmissionControl admission =
            new AdmissionControl(RpcFixture.limits(2, RpcLimits.BODY_BYTES, Duration.ofSeconds(1)));

    @Test
    void requestsBeyondTheLimitAreRefusedAndCounted() {
        assertThat(admission.tryAdmit()).isEqualTo(AdmissionControl.Decision.ADMITTED);
        assertThat(admission.tryAdmit()).isEqualTo(AdmissionControl.Decision.ADMITTED);
        assertThat(admission.tryAdmit()).isEqualTo(AdmissionControl.Decision.OVERLOADED);
        assertThat(admission.rejections()).isEqualTo(1);
        assertThat(admission.inFlightRequests()).isEqualTo(2);
        admission.release(0);
        assertThat(admission.tryAdmit()).isEqualTo(AdmissionControl.Decision.ADMITTED);
    }

    @Test
    void bytesBeyondTheLimitAreRefusedUntilARequestReleasesItsBytes() {
        admission.tryAdmit();
        assertThat(admission.tryReserveBytes(RpcLimits.BODY_BYTES)).isTrue();
        assertThat(admission.tryReserveBytes(1)).isFalse();
        assertThat(admission.rejections()).isEqualTo(1);
        admission.release(RpcLimits.BODY_BYTES);
        admission.tryAdmit();
        assertThat(admission.tryReserveBytes(RpcLimits.BODY_BYTES)).isTrue();
    }

    @Test
    void closingCompletesWhenTheLastRequestIsReleased() throws InterruptedException {
        admission.tryAdmit();
        admission.close();
        assertThat(admission.tryAdmit()).isEqualTo(AdmissionControl.Decision.CLOSED);
        assertThat(admission.rejections()).as("not counted as overload").isZero();
        assertThat(admission.awaitIdle(Duration.ZERO)).isFalse();
        admission.release(0);
        assertThat(admission.awaitIdle(Duration.ZERO)).isTrue();
    }

    @Test
    void closingCompletesImmediatelyWhenIdle() throws InterruptedException {
        admission.close();
        assertThat(admission.awaitIdle(Duration.ZERO)).isTrue();
    }

    @Test
    void limitsThatCannotHoldOneRequestAreRefused() {
        assertThatThrownBy(() -> RpcFixture.limits(0, RpcLimits.BODY_BYTES, Duration.ofSeconds(1)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> RpcFixture.limits(1, RpcLimits.BODY_BYTES - 1, Duration.ofSeconds(1)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> RpcFixture.limits(1, RpcLimits.BODY_BYTES, Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(RpcLimits.forHeap(1L << 30).requestBytes()).isEqualTo(1L << 27);
        assertThat(RpcLimits.forHeap(0).requestBytes()).isEqualTo(2L * RpcLimits.BODY_BYTES);
    }
}
