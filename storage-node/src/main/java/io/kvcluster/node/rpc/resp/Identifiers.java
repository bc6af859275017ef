package io.kvcluster.node.rpc.resp;

import com.google.common.hash.Hashing;
import io.kvcluster.node.command.Transaction;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/** Issues the idempotency keys and the random numbers of one process. Thread-safe. */
final class Identifiers {
    /** JavaScript clients convert cursors to doubles. */
    private static final long MAX_CURSOR = (1L << 53) - 1;

    private final long seed;
    private final String prefix;
    private final AtomicLong counter = new AtomicLong();

    /** The most recent first, so that few keys are in use. Each has a receipt in every partition. */
    private final Deque<String> idleKeys = new ConcurrentLinkedDeque<>();

    Identifiers(RandomGenerator random) {
        this.seed = random.nextLong();
        this.prefix = "resp-" + Long.toHexString(random.nextLong()) + Long.toHexString(random.nextLong()) + "-";
    }

    /** Its sequence exceeds all earlier ones. Call {@link #release} when its request has ended. */
    Transaction.Idempotency acquire() {
        String idle = idleKeys.pollFirst();
        long sequence = counter.incrementAndGet();
        return new Transaction.Idempotency(idle == null ? prefix + Long.toHexString(sequence) : idle, sequence, "");
    }

    void release(Transaction.Idempotency request) {
        idleKeys.addFirst(request.key());
    }

    /** A random number from 1 to {@link #MAX_CURSOR}, for a cursor or a seed. */
    long newNumber() {
        return 1
                + Long.remainderUnsigned(
                        Hashing.sipHash24(seed, 0)
                                .hashLong(counter.incrementAndGet())
                                .asLong(),
                        MAX_CURSOR);
    }
}
