package io.kvcluster.node.simulation;

import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.ring.change.DesiredLink;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The identity of one of several clusters in a run.
 *
 * @param secondaryOf the link of a cluster that is created as a secondary
 * @param defaults overrides fields of the first ring's defaults
 */
record Site(
        SimWan wan,
        String name,
        String clusterId,
        Optional<DesiredLink> secondaryOf,
        int partitions,
        Defaults defaults) {
    Site(SimWan wan, String name) {
        this(wan, name, idOf(name), Optional.empty(), SimCluster.PARTITIONS, Defaults.getDefaultInstance());
    }

    /** Returns the default settings of a link to the cluster with this name. */
    static DesiredLink linkTo(String name, List<String> multiWriterPrefixes) {
        return new DesiredLink(address(name), multiWriterPrefixes, false, 20 << 20, false);
    }

    static String address(String name) {
        return name + ".test:50051";
    }

    String address() {
        return address(name);
    }

    /** Returns another cluster with the same name and address. */
    Site recreated() {
        return new Site(wan, name, idOf(clusterId), secondaryOf, partitions, defaults);
    }

    private static String idOf(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
    }

    Site asSecondary(DesiredLink link) {
        return new Site(wan, name, clusterId, Optional.of(link), partitions, defaults);
    }

    Site withPartitions(int count) {
        return new Site(wan, name, clusterId, secondaryOf, count, defaults);
    }

    Site with(Defaults.Builder overrides) {
        return new Site(wan, name, clusterId, secondaryOf, partitions, overrides.build());
    }
}
