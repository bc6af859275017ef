package io.kvcluster.client.bench;

/** Determines when operations start. */
public sealed interface Pace {
    /** The upper limit of operations in flight in any benchmark. */
    int MAX_IN_FLIGHT = 10_000;

    /** Returns the maximum number of operations in flight. */
    int inFlight();

    /** A closed loop: a new operation starts whenever one completes. Measures maximum throughput. */
    record Closed(int inFlight) implements Pace {
        public Closed {
            BenchPlan.check("concurrency", inFlight, 1, MAX_IN_FLIGHT);
        }
    }

    /**
     * An open loop: operations start at a fixed rate, regardless of response times. Measures the latency seen by
     * independent callers.
     *
     * @param perSecond operations per second, 0.1 to 1,000,000
     */
    record Open(double perSecond) implements Pace {
        public Open {
            if (!(perSecond >= 0.1 && perSecond <= 1_000_000)) {
                throw new IllegalArgumentException("rate is " + perSecond + ", but must be 0.1..1000000 per second");
            }
        }

        @Override
        public int inFlight() {
            return MAX_IN_FLIGHT;
        }
    }
}
