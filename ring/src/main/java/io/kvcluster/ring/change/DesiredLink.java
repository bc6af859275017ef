package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.ClusterLink;
import io.kvcluster.proto.ring.LinkRole;
import java.util.List;

/**
 * The settings of a link that the user requests.
 *
 * @param multiWriterPrefixes used only when the link is created
 * @param synchronous becomes the default for writes once the initial copy is complete
 */
public record DesiredLink(
        String address, List<String> multiWriterPrefixes, boolean synchronous, long bytesPerSecond, boolean paused) {
    public DesiredLink {
        multiWriterPrefixes = multiWriterPrefixes.stream().distinct().sorted().toList();
    }

    ClusterLink.Builder unbound(LinkRole role) {
        return ClusterLink.newBuilder()
                .setRole(role)
                .addAllMultiWriterPrefixes(multiWriterPrefixes)
                .setAddress(address)
                .setBytesPerSecond(bytesPerSecond)
                .setPaused(paused);
    }
}
