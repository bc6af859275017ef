package io.kvcluster.node.backup;

import java.util.HexFormat;
import java.util.Locale;

/** The names of one cluster's objects. */
record ArchiveLayout(String clusterId) {
    String logFolder() {
        return clusterId + "/log";
    }

    /** Sorts before the log objects that were sealed at this time or later. */
    String logFrom(long millis) {
        return logFolder() + "/" + String.format(Locale.ROOT, "%015d", Math.max(0, millis));
    }

    String log(long sealedMillis, String storeId, long random) {
        return logFrom(sealedMillis) + "-" + storeId + "-" + HexFormat.of().toHexDigits(random);
    }

    /** @return the name of the snapshot's manifest, which also identifies it */
    String snapshot(int partition, long startedMillis, long random) {
        return String.format(Locale.ROOT, "%s/snapshots/%d/%015d-%016x", clusterId, partition, startedMillis, random);
    }

    static String part(String snapshot, int number) {
        return snapshot + "." + number;
    }
}
