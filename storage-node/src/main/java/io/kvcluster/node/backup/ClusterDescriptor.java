package io.kvcluster.node.backup;

import java.io.IOException;

/** Names the cluster that writes to a folder of the archive, so that a restore can find the folder. */
record ClusterDescriptor(String namespace, String name) {
    /** Writes the descriptor unless the archive has an intact one. Blocks. */
    void writeIfMissing(ClusterArchive cluster) throws IOException {
        try {
            read(cluster);
        } catch (DamagedArchiveException _) {
            cluster.archive().put(cluster.layout().descriptor(), new ObjectFormat.Writer().finish(this));
        }
    }

    static ClusterDescriptor read(ClusterArchive cluster) throws IOException {
        return ObjectFormat.open(cluster.archive(), cluster.layout().descriptor(), ClusterDescriptor.class)
                .header();
    }
}
