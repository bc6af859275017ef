package io.kvcluster.node.backup;

import java.time.Duration;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The names of one cluster's objects. The last segment of each name, except the descriptor's, starts with a time. */
record ArchiveLayout(String clusterId) {
    private static final int TIME_DIGITS = 15;
    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();

    /** Exact, because some S3 servers list their temporary files, whose names start like those of objects. */
    private static final Pattern TIMED = Pattern.compile("[0-9]{15}((-.+)?-[0-9a-f]{16}(\\.[0-9]+)?)?");

    private static final Pattern BACKUP = Pattern.compile(".*/[0-9]{15}-([^/]+)-[0-9a-f]{16}");

    String descriptor() {
        return clusterId + "/cluster";
    }

    /** Has one folder per hour, so that no listing is long. */
    String logFolder() {
        return clusterId + "/log";
    }

    String hourFolder(long millis) {
        return logFolder() + "/" + time(millis - millis % HOUR_MILLIS);
    }

    String log(long sealedMillis, String storeId, long random) {
        return hourFolder(sealedMillis) + "/" + time(sealedMillis) + "-" + storeId + "-" + hex(random);
    }

    /** Returns the store that wrote a log object. */
    static String storeOf(String log) {
        String[] fields = log.substring(log.lastIndexOf('/') + 1).split("-", -1);
        return fields.length > 1 ? fields[1] : "";
    }

    String snapshotFolder(int partition) {
        return clusterId + "/snapshots/" + partition;
    }

    /** Returns the name of the snapshot's manifest, which also identifies it. */
    String snapshot(int partition, long startedMillis, long random) {
        return snapshotFolder(partition) + "/" + time(startedMillis) + "-" + hex(random);
    }

    static String part(String snapshot, int number) {
        return snapshot + "." + number;
    }

    /** Returns the snapshot to which a manifest or a part belongs. */
    static String snapshotOf(String object) {
        int dot = object.lastIndexOf('.');
        return dot > object.lastIndexOf('/') ? object.substring(0, dot) : object;
    }

    String backupFolder() {
        return clusterId + "/backups";
    }

    String backup(String name, long createdMillis, long random) {
        return backupFolder() + "/" + time(createdMillis) + "-" + name + "-" + hex(random);
    }

    /** Empty if the object is not a backup's manifest. */
    static String backupName(String object) {
        Matcher matcher = BACKUP.matcher(object);
        return matcher.matches() ? matcher.group(1) : "";
    }

    /** Sorts after every manifest, so a listing that lacks it is incomplete. */
    String backupsEnd() {
        return backupFolder() + "/end";
    }

    String horizonFolder() {
        return clusterId + "/horizon";
    }

    String horizon(long millis) {
        return horizonFolder() + "/" + time(millis);
    }

    /** False for a file that some other program has put into the archive. */
    static boolean hasTime(String name) {
        return TIMED.matcher(name.substring(name.lastIndexOf('/') + 1)).matches();
    }

    static long millisOf(String name) {
        int start = name.lastIndexOf('/') + 1;
        return Long.parseLong(name, start, start + TIME_DIGITS, 10);
    }

    private static String time(long millis) {
        return String.format(Locale.ROOT, "%015d", Math.max(0, millis));
    }

    private static String hex(long random) {
        return HexFormat.of().toHexDigits(random);
    }
}
