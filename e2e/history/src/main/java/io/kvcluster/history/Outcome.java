package io.kvcluster.history;

import java.util.Objects;

/** The result of an operation, as observed by its client. */
public sealed interface Outcome {
    /** A read returned this value. */
    record Found(String value) implements Outcome {
        public Found {
            Objects.requireNonNull(value, "value");
        }
    }

    /** A read found no value. */
    record Absent() implements Outcome {}

    /** A write was acknowledged. */
    record Applied() implements Outcome {}

    /** A write definitely did not take effect, or a read failed. */
    record NotApplied(String reason) implements Outcome {
        public NotApplied {
            Objects.requireNonNull(reason, "reason");
        }
    }

    /** A write may take effect at any time after its invocation, even after its completion, or never. */
    record Unknown(String reason) implements Outcome {
        public Unknown {
            Objects.requireNonNull(reason, "reason");
        }
    }

    static Outcome found(String value) {
        return new Found(value);
    }

    static Outcome absent() {
        return new Absent();
    }

    static Outcome applied() {
        return new Applied();
    }

    static Outcome notApplied(String reason) {
        return new NotApplied(reason);
    }

    static Outcome unknown(String reason) {
        return new Unknown(reason);
    }
}
