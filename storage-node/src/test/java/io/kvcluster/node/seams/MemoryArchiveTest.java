package io.kvcluster.node.seams;

class MemoryArchiveTest extends ArchiveContract {
    private final Archive archive = new MemoryArchive();

    @Override
    protected Archive archive() {
        return archive;
    }
}
