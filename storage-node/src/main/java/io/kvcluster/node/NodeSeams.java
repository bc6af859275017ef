package io.kvcluster.node;

import io.kvcluster.node.config.NodeConfig;
import io.kvcluster.node.seams.FileDisk;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.SystemEnvironment;
import io.kvcluster.node.seams.Transport;
import io.kvcluster.node.seams.experiment.Experiment;
import io.kvcluster.proto.peer.PeerFrame;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Chooses, once at startup, between the real clock, disk and network and their fault-injecting wrappers. */
final class NodeSeams {
    private static final int MAILBOX = 1_024;

    private final SystemEnvironment environment;
    private final @Nullable Experiment experiment;

    private NodeSeams(SystemEnvironment environment, @Nullable Experiment experiment) {

        this.environment = environment;
        this.experiment = experiment;
    }

    /** @throws IOException if the data directory is unusable or the fault file is invalid */
    static NodeSeams of(NodeConfig config) throws IOException {
        FileDisk files = new FileDisk(config.dataDir());
        Path faults = config.experimentFile();
        if (faults == null) {
            return new NodeSeams(new SystemEnvironment(files), null);
        }
        Experiment experiment = Experiment.watching(faults, SystemEnvironment.systemClock());
        return new NodeSeams(new SystemEnvironment(experiment.disk(files), experiment.clock()), experiment);
    }

    SystemEnvironment environment() {
        return environment;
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
