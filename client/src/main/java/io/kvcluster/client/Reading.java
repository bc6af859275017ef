package io.kvcluster.client;

import io.kvcluster.proto.kv.GetResponse;
import java.time.Instant;
import java.util.AbstractList;
import java.util.List;
import java.util.Optional;

/**
 * The result of {@link KvClient#read}: an outcome and the expiry times of its values, by the cluster's clock.
 *
 * @param expiresAt the expiry of the value; empty if it never expires or was not found
 * @param siblingsExpireAt the expiry of each of {@link GetOutcome.Found#siblings}, in the same order
 */
public record Reading(GetOutcome outcome, Optional<Instant> expiresAt, List<Optional<Instant>> siblingsExpireAt) {
    public Reading {
        siblingsExpireAt = siblingsExpireAt instanceof Typed ? siblingsExpireAt : List.copyOf(siblingsExpireAt);
    }

    /** Returns the type of the value. */
    public ValueType valueType() {
        return siblingsExpireAt instanceof Typed typed ? typed.type : ValueType.STRING;
    }

    /** Carries the type, because another component would break the record patterns of existing programs. */
    private static final class Typed extends AbstractList<Optional<Instant>> {
        private final ValueType type;
        private final List<Optional<Instant>> expiries;

        Typed(ValueType type, List<Optional<Instant>> expiries) {
            this.type = type;
            this.expiries = expiries;
        }

        @Override
        public Optional<Instant> get(int index) {
            return expiries.get(index);
        }

        @Override
        public int size() {
            return expiries.size();
        }
    }

    static Reading of(GetOutcome withoutValue) {
        return new Reading(withoutValue, Optional.empty(), List.of());
    }

    static Reading of(GetResponse response) {
        return new Reading(
                Messages.found(response),
                instant(response.getExpiresAtMillis()),
                new Typed(
                        ValueType.of(response.getValueType()),
                        response.getSiblingsList().stream()
                                .map(sibling -> instant(sibling.getExpiresAtMillis()))
                                .toList()));
    }

    /** @throws IllegalArgumentException if the read found no value */
    GetOutcome.Found requireFound() {
        if (outcome instanceof GetOutcome.Found found) {
            return found;
        }
        throw new IllegalArgumentException("the outcome is " + outcome + ", but must be Found");
    }

    static Optional<Instant> instant(long millis) {
        return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
    }
}
