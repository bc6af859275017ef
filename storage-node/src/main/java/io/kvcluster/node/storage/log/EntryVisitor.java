package io.kvcluster.node.storage.log;

import java.io.IOException;

/** Receives the indexed entries of a segment in file order. */
public interface EntryVisitor {
    void visit(IndexedEntry entry) throws IOException;
}
