package io.kvcluster.node.membership;

import io.kvcluster.node.seams.Loop;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.RingJson;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the ring file that Kubernetes mounts into the pod, as a fallback for when neither the operator nor any peer is
 * reachable. The file lags by about a minute, so an older ring in it is normal.
 */
public final class MountedRing {
    private static final Logger log = LoggerFactory.getLogger(MountedRing.class);

    private final Source source;
    private final RingKeeper keeper;
    private final Loop loop;
    private final Duration pollInterval;
    private String lastRead = "";
    private String lastProblem = "";

    /** Supplies the file's content. */
    public interface Source {
        /**
         * Returns the content, or empty if the file does not exist. May block.
         *
         * @throws IOException if the file cannot be read or is too large
         */
        Optional<String> read() throws IOException;
    }

    /** @param loop the {@link RingKeeper}'s loop, which may block */
    public MountedRing(Source source, RingKeeper keeper, Loop loop, Duration pollInterval) {
        this.source = source;
        this.keeper = keeper;
        this.loop = loop;
        this.pollInterval = pollInterval;
    }

    /** The file's ring, for {@link RingKeeper#open(Optional)}. Blocks. Empty if there is no valid one; polling logs the reason. */
    public Optional<Ring> read() {
        try {
            return source.read()
                    .map(RingJson::read)
                    .flatMap(check ->
                            check instanceof RingCheck.Valid(Ring ring) ? Optional.of(ring) : Optional.empty());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Starts polling, with the first read immediately. */
    public void start() {
        loop.post(this::poll);
    }

    private void poll() {
        loop.schedule(pollInterval.toNanos(), this::poll);
        try {
            source.read().filter(text -> !text.equals(lastRead)).ifPresent(this::offer);
        } catch (IOException failed) {
            logProblem("failed to read it: " + failed.getMessage());
        }
    }

    private void offer(String text) {
        switch (RingJson.read(text)) {
            case RingCheck.Invalid invalid -> {
                lastRead = text;
                logProblem(invalid.message());
            }
            case RingCheck.Valid(Ring ring) ->
                keeper.offer(ring.table(), "the mounted file", decision -> {
                    // If the store was not ready or its disk was full, offer the same content again.
                    boolean retry = decision instanceof RingDecision.Refused(RingDecision.Cause cause, String why)
                            && cause == RingDecision.Cause.NOT_READY;
                    lastRead = retry ? "" : text;
                });
        }
    }

    private void logProblem(String problem) {
        if (!problem.equals(lastProblem)) {
            lastProblem = problem;
            log.warn("Ignoring the mounted ring file: {}", problem);
        }
    }
}
