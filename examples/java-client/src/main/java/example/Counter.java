package example;

import io.kvcluster.client.Kv;

/**
 * Counts visits, and keeps the name of the latest visitor. Other clients can run at the same time, and no visit is lost.
 * For a counter alone, {@link Kv#increment} is enough.
 *
 * <pre>KV_SERVER=localhost:50051 java -cp 'target/classes:target/lib/*' example.Counter</pre>
 */
public final class Counter {
    private Counter() {}

    public static void main(String[] args) {
        try (Kv kv = Kv.connect()) {
            long visits = kv.transactAndGet(transaction -> {
                long next = transaction.get("visits").map(Long::parseLong).orElse(0L) + 1;
                transaction.put("visits", Long.toString(next));
                transaction.put("visitor", System.getProperty("user.name"));
                return next;
            });
            System.out.println("visits: " + visits);
        }
    }
}
