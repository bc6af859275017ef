package io.kvcluster.operator.resources;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Annotations that keep Argo CD from deleting a PVC. With label tracking, Argo CD assigns an object without an owner to the
 * Application that its {@code app.kubernetes.io/instance} label names, and prunes it because it is not in Git.
 */
public final class PruneProtection {
    private static final String SYNC_OPTIONS = "argocd.argoproj.io/sync-options";
    private static final String COMPARE_OPTIONS = "argocd.argoproj.io/compare-options";

    private PruneProtection() {}

    /** The annotations to write, given the present ones. Options that a user has set are kept. */
    public static Map<String, String> missingFrom(Map<String, String> present) {
        Map<String, String> missing = new TreeMap<>();
        String options = present.getOrDefault(SYNC_OPTIONS, "");
        List<String> completed = new ArrayList<>(options.isBlank() ? List.of() : List.of(options));
        for (String option : List.of("Prune=", "Delete=")) {
            if (!("," + options.replace(" ", "")).contains("," + option)) {
                completed.add(option + "false");
                missing.put(SYNC_OPTIONS, String.join(",", completed));
            }
        }
        if (!present.containsKey(COMPARE_OPTIONS)) {
            missing.put(COMPARE_OPTIONS, "IgnoreExtraneous"); // otherwise the Application stays OutOfSync
        }
        return missing;
    }
}
