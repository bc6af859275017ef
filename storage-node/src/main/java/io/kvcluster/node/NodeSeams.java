package io.kvcluster.node;

import io.kvcluster.node.config.NodeConfig;
import io.kvcluster.node.seams.FileDisk;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.SystemEnvironment;
import io.kvcluster.node.seams.Transport;
import io.kvcluster.node.seams.experiment.Experiment;
import io.kvcluster.node.security.NodeSecurity;
import io.kvcluster.node.storage.DataDirectoryCheck;
import io.kvcluster.node.warmup.ScratchNode;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.security.SecurityVolume;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Chooses, once at startup, between the real clock, disk and network, their fault-injecting wrappers, and those of a scratch node. */
final class NodeSeams {
    private static final int MAILBOX = 1_024;

    private final SystemEnvironment environment;
    private final @Nullable Experiment experiment;
    private final @Nullable NodeSecurity scratchSecurity;

    private NodeSeams(
            SystemEnvironment environment, @Nullable Experiment experiment, @Nullable NodeSecurity scratchSecurity) {
        this.environment = environment;
        this.experiment = experiment;
        this.scratchSecurity = scratchSecurity;
    }

    /** For a node of the warm-up's scratch cluster. */
    static NodeSeams scratch(Path directory, Optional<SecurityVolume> security, Consumer<Throwable> failed)
            throws IOException {
        return new NodeSeams(
                SystemEnvironment.scratch(FileDisk.scratch(directory), ScratchNode.HEAP_BYTES, failed),
                null,
                security.map(NodeSecurity::of).orElseGet(NodeSecurity::none));
    }

    /** @throws IOException if the data directory is unusable or the fault file is invalid */
    static NodeSeams of(NodeConfig config) throws IOException {
        if (config.standalone().isPresent()) {
            DataDirectoryCheck.require(config.dataDir());
        }
        FileDisk files = new FileDisk(config.dataDir());
        Path faults = config.experimentFile();
        if (faults == null) {
            return new NodeSeams(new SystemEnvironment(files), null, null);
        }
        Experiment experiment = Experiment.watching(faults, SystemEnvironment.systemClock());
        return new NodeSeams(new SystemEnvironment(experiment.disk(files), experiment.clock()), experiment, null);
    }

    /** For a node whose data need not survive a crash. */
    static NodeSeams temporary(NodeConfig config) throws IOException {
        return new NodeSeams(new SystemEnvironment(FileDisk.scratch(config.dataDir())), null, null);
    }

    SystemEnvironment environment() {
        return environment;
    }

    boolean isScratch() {
        return scratchSecurity != null;
    }

    /** Empty unless this is a scratch node. */
    Optional<NodeSecurity> scratchSecurity() {
        return Optional.ofNullable(scratchSecurity);
    }

    /** Call once. */
    Transport<PeerFrame> network(Transport<PeerFrame> real) {
        if (experiment == null) {
            return real;
        }
        Loop loop = environment.newLoop("experiment", MAILBOX);
        Transport<PeerFrame> network = experiment.transport(real, loop, PeerFrame::getSerializedSize);
        experiment.start(loop);
        return network;
    }
}
