package io.kvcluster.node.peer;

import io.grpc.Status;
import io.kvcluster.node.peer.PeerTls.Denial;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.TlsNames;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The current TLS rules, and the dialled and accepted streams that they apply to. Thread-safe: a stream is added before
 * it is checked, and new rules are published before they are enforced, so no stream escapes both.
 */
final class PeerPortStreams {
    private final Clock clock;
    private final Queue<Entry> entries = new ConcurrentLinkedQueue<>();
    private volatile Optional<PeerTls> tls = Optional.empty();

    PeerPortStreams(Clock clock) {
        this.clock = clock;
    }

    /** Returns empty if the node has no security volume. */
    Optional<PeerTls> tls() {
        return tls;
    }

    /** Applies a volume, and closes the streams that it does not permit. */
    void adopt(SecurityVolume volume) {
        tls = Optional.of(new PeerTls(volume));
        entries.forEach(Entry::enforce);
    }

    /** @param close closes the stream; may be called repeatedly and from any thread */
    Entry addAccepted(ConnectionIdentity connection, String requiredName, Consumer<Status> close) {
        Entry entry = new Entry(connection, requiredName, false);
        entry.close = close;
        entries.add(entry);
        return entry;
    }

    /**
     * Adds a link that is about to be dialled.
     *
     * @return empty if the rules have changed, because the counts for the new rules may have been reported already
     */
    Optional<Entry> addDialled(Optional<PeerTls> rules) {
        ConnectionIdentity connection =
                new ConnectionIdentity(rules.filter(PeerTls::dialsWithTls).map(PeerTls::certificate), List.of());
        Entry entry = new Entry(connection, TlsNames.NODE, true);
        entries.add(entry);
        if (tls.equals(rules)) {
            return Optional.of(entry);
        }
        entry.remove();
        return Optional.empty();
    }

    int plaintextLinks() {
        return countLinks(entry -> !entry.connection.isTls());
    }

    int outdatedLinks() {
        return countLinks(entry -> entry.connection.isTls() && (entry.denied || entry.usesPreviousCertificate()));
    }

    private int countLinks(Predicate<Entry> condition) {
        return (int) entries.stream()
                .filter(entry -> entry.requiredName.equals(TlsNames.NODE) && condition.test(entry))
                .count();
    }

    /** One stream. Its owner removes it when it closes. */
    final class Entry {
        private final String requiredName;
        private final boolean dialled;
        private volatile ConnectionIdentity connection;
        /** Null until a dialled stream has opened. */
        private volatile @Nullable Consumer<Status> close;

        private volatile boolean denied;

        private Entry(ConnectionIdentity connection, String requiredName, boolean dialled) {
            this.connection = connection;
            this.requiredName = requiredName;
            this.dialled = dialled;
        }

        /** Completes a dialled stream. Returns false and closes it if the current rules do not permit it. */
        boolean opened(List<X509Certificate> remote, Consumer<Status> closeStream) {
            connection = new ConnectionIdentity(connection.local(), remote);
            close = closeStream;
            enforce();
            return !denied;
        }

        Optional<Denial> check() {
            return tls.flatMap(
                    rules -> rules.check(connection, requiredName, Instant.ofEpochMilli(clock.wallMillis())));
        }

        private void enforce() {
            Consumer<Status> closeStream = close;
            if (closeStream != null) {
                check().ifPresent(denial -> {
                    denied = true;
                    closeStream.accept(denial.status());
                });
            }
        }

        boolean isDenied() {
            return denied;
        }

        boolean isTls() {
            return connection.isTls();
        }

        /** The stage of the dialling side alone decides between TLS and plaintext, so that two stages cannot alternate. */
        boolean isOutdated() {
            return usesPreviousCertificate()
                    || (dialled && isTls() != tls.filter(PeerTls::dialsWithTls).isPresent());
        }

        private boolean usesPreviousCertificate() {
            return tls.filter(rules -> rules.usesPreviousCertificate(connection))
                    .isPresent();
        }

        void remove() {
            entries.remove(this);
        }
    }
}
