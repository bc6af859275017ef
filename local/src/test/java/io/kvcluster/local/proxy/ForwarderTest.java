package io.kvcluster.local.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForwarderTest {
    /** The kernel keeps a closed socket listening until the thread that is blocked on it wakes, so try many times. */
    @Test
    void thePortRefusesConnectionsAsSoonAsCloseReturns() throws Exception {
        for (int i = 0; i < 300; i++) {
            Forwarder forwarder = Forwarder.start(0, List::of);
            InetSocketAddress address = new InetSocketAddress("127.0.0.1", forwarder.port());
            try (forwarder;
                    Socket before = new Socket()) {
                before.connect(address);
                assertThat(before.getInputStream().read()).isEqualTo(-1);
            }
            try (Socket after = new Socket()) {
                // A source port that equals the destination would connect the socket to itself.
                after.bind(new InetSocketAddress("127.0.0.2", 0));
                assertThatThrownBy(() -> after.connect(address)).isInstanceOf(ConnectException.class);
            }
        }
    }
}
