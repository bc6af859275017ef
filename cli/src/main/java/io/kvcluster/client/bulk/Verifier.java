package io.kvcluster.client.bulk;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;

/**
 * Reads every acknowledged key and compares its value with the log. Optionally also checks each replica at level local.
 */
public final class Verifier {
    private static final int CONCURRENCY = 64;
    private static final int MAX_FINDINGS = 10_000;

    private final KvClient client;
    private final AckFile acknowledged;
    private final RequestOptions request;
    private final boolean replicas;
    private final Semaphore permits = new Semaphore(CONCURRENCY);
    private final LongAdder checked = new LongAdder();
    private final LongAdder reads = new LongAdder();
    private final LongAdder expired = new LongAdder();
    private final LongAdder wrong = new LongAdder();
    private final LongAdder unreadable = new LongAdder();
    private final ConcurrentLinkedQueue<Finding> findings = new ConcurrentLinkedQueue<>();

    /** A difference between a key and its last acknowledgement. */
    public enum Kind {
        /** The key was acknowledged but has no value. */
        MISSING,
        /** The value differs from the last acknowledged one. */
        DIFFERENT,
        /** The read failed, so the key's state is unknown. */
        UNREADABLE
    }

    /** @param node the member whose replica was read, or empty for the read at the requested level */
    public record Finding(ByteString key, Kind kind, String node, String detail) {}

    public Verifier(KvClient client, AckFile acknowledged, RequestOptions request, boolean replicas) {
        this.client = client;
        this.acknowledged = acknowledged;
        this.request = request;
        this.replicas = replicas;
    }

    /** Returns the number of keys checked so far. */
    public long checked() {
        return checked.sum();
    }

    /** Returns the number of reads so far. Checking replicas takes several reads per key. */
    public long reads() {
        return reads.sum();
    }

    /** Returns the number of reads that found no value because the key had expired. */
    public long expired() {
        return expired.sum();
    }

    /** Returns the number of failed reads. */
    public long unreadable() {
        return unreadable.sum();
    }

    /** Returns the number of missing or different values, including those beyond the limit on findings. */
    public long wrong() {
        return wrong.sum();
    }

    /**
     * Checks all keys and blocks until finished.
     *
     * @param ring locates the replicas of each key
     * @return at most 10,000 findings, sorted by key
     */
    public List<Finding> run(Ring ring) throws InterruptedException {
        for (Map.Entry<ByteString, AckFile.Expected> one : acknowledged.keys().entrySet()) {
            permits.acquire();
            ByteString key = one.getKey();
            CompletableFuture<Void> all = read(client.getAsync(key, request), key, one.getValue(), "");
            if (replicas) {
                RequestOptions local = request.at(Level.LOCAL);
                for (Member member : ring.replicas(ring.partitionOf(key.toByteArray()))) {
                    // Runs after the read at the requested level, which may trigger read repair.
                    all = all.thenCompose(_ -> read(
                            client.getFromAsync(member.getStoreId(), key, local),
                            key,
                            one.getValue(),
                            member.getName()));
                }
            }
            all.whenComplete((_, _) -> {
                checked.increment();
                permits.release();
            });
        }
        permits.acquire(CONCURRENCY);
        return findings.stream()
                .sorted(Comparator.comparing((Finding finding) -> KeyText.of(finding.key()))
                        .thenComparing(Finding::node))
                .toList();
    }

    private CompletableFuture<Void> read(
            CompletableFuture<GetOutcome> outcome, ByteString key, AckFile.Expected expected, String node) {
        return outcome.thenAccept(response -> {
            reads.increment();
            switch (response) {
                case GetOutcome.Found found -> compare(found, key, expected, node);
                case GetOutcome.NotFound _
                when expected.mayHaveExpired(System.currentTimeMillis()) -> expired.increment();
                case GetOutcome.NotFound _ -> addFinding(new Finding(key, Kind.MISSING, node, "no value"));
                case GetOutcome.Failed(String reason, String message, boolean _) ->
                    addFinding(new Finding(key, Kind.UNREADABLE, node, reason + ": " + message));
            }
        });
    }

    private void compare(GetOutcome.Found found, ByteString key, AckFile.Expected expected, String node) {
        boolean same = expected.allows(Sha256.of(found.value()))
                || found.siblings().stream()
                        .anyMatch(sibling -> !sibling.deleted() && expected.allows(Sha256.of(sibling.value())));
        if (!same) {
            addFinding(new Finding(
                    key,
                    Kind.DIFFERENT,
                    node,
                    "version " + found.version() + " has a different value from the acknowledged version "
                            + expected.version()));
        }
    }

    private void addFinding(Finding finding) {
        (finding.kind() == Kind.UNREADABLE ? unreadable : wrong).increment();
        if (wrong.sum() + unreadable.sum() <= MAX_FINDINGS) {
            findings.add(finding);
        }
    }
}
