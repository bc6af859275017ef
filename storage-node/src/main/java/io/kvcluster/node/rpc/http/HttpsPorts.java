package io.kvcluster.node.rpc.http;

import io.kvcluster.node.rpc.ClientListener;
import io.kvcluster.node.rpc.TlsAcceptor;
import io.kvcluster.security.SecurityVolume;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the HTTPS ports open while clientAuth is PERMISSIVE or REQUIRED. Otherwise they stay closed, because a sidecar may
 * use the same numbers. A port that cannot be opened is retried. Thread-safe.
 */
final class HttpsPorts {
    static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger(HttpsPorts.class);

    interface Listener {
        ClientListener listen() throws IOException;
    }

    /** One port. Its fields are written only on the executor. */
    static final class Port {
        private final InetSocketAddress address;
        private final Listener listener;
        private volatile @Nullable ClientListener server;
        private boolean failureLogged;

        Port(InetSocketAddress address, Listener listener) {
            this.address = address;
            this.listener = listener;
        }

        private void open() {
            if (server != null) {
                return;
            }
            try {
                ClientListener started = listener.listen();
                server = started;
                log.info("event=https_opened port={}", started.port());
            } catch (IOException | RuntimeException failure) {
                if (!failureLogged) {
                    log.error(
                            "event=https_listen_failed port={} cause=\"{}\": free the port, or change KV_HTTPS_PORT or"
                                    + " KV_LEADER_HTTPS_PORT; the node keeps retrying",
                            address.getPort(),
                            failure.getMessage());
                }
                failureLogged = true;
            }
        }

        private void close() {
            ClientListener open = server;
            server = null;
            failureLogged = false;
            if (open != null) {
                log.info("event=https_closed port={}", open.port());
                open.stop();
            }
        }
    }

    private final List<Port> ports;
    private final TlsAcceptor acceptor;
    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor(
            Thread.ofVirtual().name("https-ports").factory());

    // Confined to the executor.
    private boolean wanted;
    private boolean hasCertificates;
    private boolean stopped;

    /** @param ports the main port first */
    HttpsPorts(List<Port> ports, TlsAcceptor acceptor, Duration retryInterval) {
        this.ports = ports;
        this.acceptor = acceptor;
        long millis = retryInterval.toMillis();
        var _ = executor.scheduleWithFixedDelay(this::reconcile, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Returns once new connections use the volume's certificates, and each port was opened, closed or tried. */
    void apply(SecurityVolume volume) {
        runAndWait(() -> {
            wanted = TlsAcceptor.isOffered(volume);
            if (wanted) {
                useCertificates(volume);
            }
            reconcile();
        });
    }

    private void useCertificates(SecurityVolume volume) {
        try {
            acceptor.use(volume);
            hasCertificates = true;
        } catch (GeneralSecurityException | RuntimeException failure) {
            log.error(
                    "event=https_certificates_failed revision={}: keeping the previous certificates",
                    volume.settings().getRevision(),
                    failure);
        }
    }

    private void reconcile() {
        ports.forEach(wanted && hasCertificates && !stopped ? Port::open : Port::close);
    }

    /** Returns the numbers of the open ports. */
    List<Integer> openPorts() {
        return ports.stream()
                .flatMap(port -> Stream.ofNullable(port.server))
                .map(ClientListener::port)
                .toList();
    }

    /** Opens no further port, and returns the open ones, which the caller must stop. */
    List<ClientListener> detach() {
        List<ClientListener> open = new ArrayList<>();
        runAndWait(() -> {
            stopped = true;
            for (Port port : ports) {
                Optional.ofNullable(port.server).ifPresent(open::add);
                port.server = null;
            }
        });
        executor.shutdown();
        return open;
    }

    private void runAndWait(Runnable task) {
        try {
            executor.submit(task).get();
        } catch (RejectedExecutionException | CancellationException expected) {
            // The server has stopped.
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException failure) {
            log.error("event=https_update_failed", failure.getCause());
        }
    }
}
