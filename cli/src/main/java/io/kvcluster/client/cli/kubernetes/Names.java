package io.kvcluster.client.cli.kubernetes;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks names before anything is changed. The rules are those of the CRDs. An absent name is valid. */
public final class Names {
    private static final Pattern CLUSTER = Pattern.compile("[a-z]([-a-z0-9]{0,28}[a-z0-9])?");
    private static final Pattern BACKUP =
            Pattern.compile("(?=.{1,63}$)[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*");

    private Names() {}

    public static void checkCluster(String option, @Nullable String name) {
        if (name != null && !CLUSTER.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    option + " is '" + name
                            + "', but must have at most 30 characters of a-z, 0-9 and -, start with a letter, and end with a letter or digit");
        }
    }

    public static void checkBackup(String option, @Nullable String name) {
        if (name != null && !BACKUP.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    option + " is '" + name
                            + "', but must have at most 63 characters of a-z, 0-9, - and ., and start and end with a letter or digit");
        }
    }
}
