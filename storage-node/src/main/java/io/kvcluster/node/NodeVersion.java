package io.kvcluster.node;

import java.util.Objects;

/** The build version, from the jar manifest. */
final class NodeVersion {
    private NodeVersion() {}

    static String text() {
        return Objects.requireNonNullElse(NodeVersion.class.getPackage().getImplementationVersion(), "development");
    }
}
