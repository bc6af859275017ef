package io.kvcluster.operator.resources;

import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * Names of the objects of a cluster. A cluster's name has at most 30 characters, so the longest name here, a controller revision of
 * {@code <cluster>-<zone>-<hex>}, stays within 63.
 */
public final class Names {
    public static final String CONTAINER = "storage-node";
    public static final String DATA_VOLUME = "data";
    public static final String RING_KEY = "ring.json";

    private static final int ZONE_LENGTH = 12;

    private Names() {}

    /**
     * Returns the cluster name, followed for a zone by its sanitized name and a four-digit hash that keeps similar
     * zones distinct.
     */
    public static String statefulSet(String cluster, String zone) {
        if (zone.isEmpty()) {
            return cluster;
        }
        String readable = zone.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9-]", "-");
        readable =
                readable.substring(0, Math.min(ZONE_LENGTH, readable.length())).replaceAll("^-+|-+$", "");
        String hash = Hashing.sha256()
                .hashString(zone, StandardCharsets.UTF_8)
                .toString()
                .substring(0, 4);
        return readable.isEmpty() ? cluster + "-" + hash : cluster + "-" + readable + "-" + hash;
    }

    public static String pod(String statefulSet, int ordinal) {
        return statefulSet + "-" + ordinal;
    }

    public static String claim(String pod) {
        return DATA_VOLUME + "-" + pod;
    }

    /** Returns the name of the pod that uses this PVC. */
    public static String podOfClaim(String claim) {
        return claim.substring(DATA_VOLUME.length() + 1);
    }

    public static String nodesService(String cluster) {
        return cluster + "-nodes";
    }

    public static String clientService(String cluster) {
        return cluster;
    }

    public static String leaderService(String cluster) {
        return cluster + "-leader";
    }

    public static String ringConfigMap(String cluster) {
        return cluster + "-ring";
    }

    public static String restoreConfigMap(String cluster) {
        return cluster + "-restore";
    }

    public static String caSecret(String cluster) {
        return cluster + "-ca";
    }

    public static String nodeSecret(String cluster) {
        return cluster + "-node";
    }

    public static String adminSecret(String cluster) {
        return cluster + "-admin";
    }

    public static String applicationSecret(String cluster) {
        return cluster + "-app";
    }

    public static String trustConfigMap(String cluster) {
        return cluster + "-trust";
    }

    public static String serviceAccount(String cluster) {
        return cluster + "-node";
    }

    /** Returns the pod's stable DNS name, which the ring records. */
    public static String address(ClusterKey cluster, String pod) {
        return pod + "." + nodesService(cluster.name()) + "." + cluster.namespace() + ".svc";
    }

    /** Returns whether the name has the form of a pod of this StatefulSet. */
    public static boolean isPodOf(String pod, String statefulSet) {
        return pod.startsWith(statefulSet + "-")
                && pod.substring(statefulSet.length() + 1).matches("[0-9]{1,9}");
    }
}
