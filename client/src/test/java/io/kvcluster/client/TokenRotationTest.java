package io.kvcluster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.security.Token;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TokenRotationTest {
    private final AtomicLong nanos = new AtomicLong();
    private final Token first = Token.generate();
    private final Token second = Token.generate();
    private final TokenRotation rotation = new TokenRotation(Optional.of(first), nanos::get);
    private final TokenRotation.Selector channel = rotation.new Selector();

    @BeforeEach
    void rotate() {
        rotation.replace(Optional.of(second), true);
    }

    @Test
    void onlyTheRefusedChannelFallsBackAndItKeepsTryingTheNewToken() {
        while (nanos.get() < 2 * TokenRotation.UNUSED_NANOS) {
            assertThat(channel.next()).isEqualTo(second.reveal());
            channel.onRefused(second.reveal());
            assertThat(channel.next()).isEqualTo(first.reveal());
            assertThat(rotation.new Selector().next()).isEqualTo(second.reveal());
            assertThat(rotation.beginSessionRenewal()).isFalse();
            nanos.addAndGet(TokenRotation.RETRY_NANOS);
            assertThat(rotation.beginSessionRenewal()).isTrue();
        }
        nanos.addAndGet(TokenRotation.RETRY_NANOS);
        assertThat(rotation.beginSessionRenewal()).isFalse();
    }

    @Test
    void aSecondRotationKeepsTheTokenThatTheNodeKnows() {
        Token third = Token.generate();
        rotation.replace(Optional.of(third), true);
        channel.onRefused(third.reveal());
        channel.onRefused(second.reveal());
        assertThat(channel.next()).isEqualTo(first.reveal());
    }

    @Test
    void aRefusalIsFinalOnceEveryTokenWasRefused() {
        channel.onRefused(second.reveal());
        channel.onRefused(first.reveal());
        assertThat(rotation.switches()).isEqualTo(2);
        channel.onRefused(second.reveal());
        assertThat(rotation.switches()).isEqualTo(2);
    }

    @Test
    void anUnusedPreviousTokenDoesNotUndoALaterRevocation() {
        nanos.addAndGet(TokenRotation.UNUSED_NANOS);
        channel.onRefused(second.reveal());
        assertThat(channel.next()).isEqualTo(second.reveal());
        assertThat(rotation.switches()).isZero();
    }
}
