package io.kvcluster.node.simulation;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * With a union resolver, a key is a grow-only set. A read must contain every element acknowledged before it, and no
 * element that was never written. A quorum read must also contain every element of an earlier quorum read.
 */
final class SetCheck implements KeyCheck {
    @Override
    public Optional<String> violation(List<SimOperation> operations) {
        Set<String> possible = new HashSet<>();
        for (SimOperation put : operations) {
            if (put.mayHaveHappened()) {
                possible.add(put.value());
            }
        }
        for (SimOperation read : operations) {
            if (!read.isSuccessfulRead()) {
                continue;
            }
            Set<String> seen = new HashSet<>(read.elements());
            Optional<String> invented = seen.stream()
                    .filter(name -> !possible.contains(name))
                    .sorted()
                    .findFirst();
            if (invented.isPresent()) {
                return Optional.of("key " + read.key + ": nobody put " + invented.get() + ": " + read.describe());
            }
            for (SimOperation before : operations) {
                if (before.precedes(read) && !seen.containsAll(promised(before, read))) {
                    return Optional.of("key " + read.key + ": lost: " + read.describe() + " although "
                            + before.describe() + " before");
                }
            }
        }
        return Optional.empty();
    }

    private static Set<String> promised(SimOperation before, SimOperation read) {
        if (before.acknowledged()) {
            return Set.of(before.value());
        }
        return before.isSuccessfulRead() && before.isRegister() && read.isRegister()
                ? Set.copyOf(before.elements())
                : Set.of();
    }
}
