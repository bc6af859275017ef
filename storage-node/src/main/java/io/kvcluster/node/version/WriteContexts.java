package io.kvcluster.node.version;

/** Enforces that a write's timestamp exceeds every timestamp in its context. */
final class WriteContexts {
    private WriteContexts() {}

    /**
     * Returns the record's context after a write.
     *
     * @throws IllegalArgumentException if the write's timestamp is too low
     */
    static Context after(KeyRecord current, Sibling added, Context seen) {
        Context before = current.context().merge(seen);
        if (added.dot().hlc() <= before.greatestHlc()) {
            throw new IllegalArgumentException("the timestamp of " + added.dot()
                    + " must exceed every timestamp that its context " + before + " covers");
        }
        return before.with(added.dot());
    }
}
