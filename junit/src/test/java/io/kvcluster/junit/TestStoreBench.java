package io.kvcluster.junit;

import io.kvcluster.client.Kv;
import java.util.Arrays;

/** Times the start of the store, and its emptying after tests of several sizes. {@code bench/standalone} runs it. */
final class TestStoreBench {
    private TestStoreBench() {}

    public static void main(String[] args) {
        long began = System.nanoTime();
        TestStore store = TestStore.shared();
        store.clear();
        System.out.printf("JUnit extension: ready for the first test after %.0f ms", millisSince(began));
        try (Kv kv = store.connect()) {
            kv.put("first", "value");
            System.out.printf(", first put after %.0f ms%n", millisSince(began));
            measure(store, kv, 10, 200);
            measure(store, kv, 100, 30);
            measure(store, kv, 1000, 5);
        }
    }

    /** Each test has its own keys, and writes a tenth of them in transactions. */
    private static void measure(TestStore store, Kv kv, int keys, int tests) {
        double[] millis = new double[tests];
        for (int test = 0; test < tests; test++) {
            for (int i = 0; i < keys; i++) {
                String key = keys + "/" + test + "/" + i;
                if (i % 10 == 0) {
                    kv.increment(key, 1);
                } else {
                    kv.put(key, "value");
                }
            }
            long began = System.nanoTime();
            store.clear();
            millis[test] = millisSince(began);
        }
        Arrays.sort(millis);
        System.out.printf(
                "  emptying after each of %d tests with %d keys: median %.0f ms, slowest %.0f ms%n",
                tests, keys, millis[tests / 2], millis[tests - 1]);
    }

    private static double millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e6;
    }
}
