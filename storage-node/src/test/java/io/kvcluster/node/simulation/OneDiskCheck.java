package io.kvcluster.node.simulation;

import io.kvcluster.node.command.ConsistencyLevel;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Level local guarantees durability on one disk. After any crash or power loss, a node must return a version at least
 * as new as any that it acknowledged or returned before. A record must therefore not be visible before it is durable.
 */
final class OneDiskCheck implements KeyCheck {
    private final Set<String> damaged;

    OneDiskCheck(Set<String> damaged) {
        this.damaged = damaged;
    }

    @Override
    public Optional<String> violation(List<SimOperation> operations) {
        List<SimOperation> local = operations.stream()
                .filter(operation -> operation.level == ConsistencyLevel.LOCAL
                        && !operation.servedBy().isEmpty()
                        && !damaged.contains(operation.servedBy()))
                .toList();
        Deletes deletes = new Deletes(operations);
        for (SimOperation read : local) {
            for (SimOperation before : local) {
                boolean counts = read.isSuccessfulRead()
                        && before.precedes(read)
                        && before.servedBy().equals(read.servedBy());
                long least = before.isSuccessfulRead() ? before.newestVersion() : before.version();
                if (counts && deletes.seenBy(read) < least) {
                    return Optional.of("key " + read.key + ": " + read.servedBy() + " no longer has what it had: "
                            + read.describe() + " although " + before.describe() + " there before");
                }
            }
        }
        return Optional.empty();
    }
}
