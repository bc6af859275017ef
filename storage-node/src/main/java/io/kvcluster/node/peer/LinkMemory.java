package io.kvcluster.node.peer;

import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.seams.memory.Priority;

/** The memory of the messages that one link sends. A slow peer can fill only a part of the accounts. Thread-safe. */
final class LinkMemory {
    /** A link with less in flight may always send, so that the backlog of other links cannot stop it. */
    private static final long GUARANTEED_BYTES = 128 << 10;

    final MemoryLease requests;
    final MemoryLease responses;

    private final MemoryAccount requestAccount;
    private final MemoryAccount responseAccount;

    LinkMemory(MemoryBudget budget) {
        this.requestAccount = budget.account(MemoryUse.PEER_OUTPUT);
        this.responseAccount = budget.account(MemoryUse.PEER_READS);
        this.requests = requestAccount.newLease();
        this.responses = responseAccount.newLease();
    }

    boolean tryAddRequest(long bytes) {
        return tryAdd(requests, requestAccount, requestAccount.max() / 4, bytes);
    }

    boolean tryAddResponse(long bytes) {
        return tryAdd(responses, responseAccount, responseAccount.max() / 2, bytes);
    }

    /** @param largeLimit the backlog at which large messages are refused; small ones have half as much again */
    private static boolean tryAdd(MemoryLease lease, MemoryAccount account, long largeLimit, long bytes) {
        if (lease.bytes() < GUARANTEED_BYTES) {
            lease.charge(bytes);
            return true;
        }
        Priority priority = Priority.forSize(bytes);
        if (lease.bytes() >= (priority == Priority.HIGH ? largeLimit + largeLimit / 2 : largeLimit)) {
            account.countRefusal();
            return false;
        }
        return lease.tryAdd(bytes, priority);
    }

    void close() {
        requests.close();
        responses.close();
    }
}
