package io.kvcluster.local.kubelet;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.resource.DeleteOptions;
import io.kvcluster.kubeapi.resource.Resources;
import io.kvcluster.kubeapi.resource.WriteOptions;
import io.kvcluster.kubeapi.store.Watch;
import io.kvcluster.local.controllers.EventRecorder;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The kubelet's connection to an API server that may stop and restart. While disconnected, events are dropped and
 * status updates are deferred. Confined to the kubelet thread.
 */
final class ApiConnection {
    private static final Logger LOG = LoggerFactory.getLogger(ApiConnection.class);
    private static final int UNAVAILABLE = 503;
    private static final WriteOptions OPTIONS = WriteOptions.forManager("kubelet");

    /** @param watch delivers every change since the connection was opened */
    record Server(Resources resources, EventRecorder events, Watch watch) {}

    private @Nullable Server server;

    void open(Server connected) {
        server = connected;
    }

    void close() {
        server = null;
    }

    Optional<Resources> resources() {
        return Optional.ofNullable(server).map(Server::resources);
    }

    /** Returns whether any object has changed since the last call. */
    boolean hasChanges() throws InterruptedException {
        Server connected = server;
        if (connected == null) {
            return false;
        }
        boolean any = false;
        while (connected.watch().poll(0, TimeUnit.MILLISECONDS) != null) {
            any = true;
        }
        if (connected.watch().ended()) {
            restartWatch(connected);
            return true;
        }
        return any;
    }

    private void restartWatch(Server connected) {
        try {
            Watch watch = connected.resources().watchAll();
            server = new Server(connected.resources(), connected.events(), watch);
        } catch (ApiError e) {
            LOG.info("the API server is unavailable: {}", e.getMessage());
            server = null;
        }
    }

    void report(ObjectNode pod, boolean normal, String reason, String message) {
        LOG.info("{} {}: {}", PodKey.of(pod), reason, message);
        if (server != null && normal) {
            server.events().normal(pod, reason, message);
        } else if (server != null) {
            server.events().warning(pod, reason, message);
        }
    }

    /** Writes the pod's status if it has changed. */
    void writeStatus(PodWorker worker, Instant now) {
        Server connected = server;
        if (connected == null || worker.isRemoved()) {
            return;
        }
        ObjectNode status = Json.normalised(PodStatus.of(worker, now));
        if (status.equals(worker.pod().path("status"))) {
            return;
        }
        try {
            String uid = worker.uid();
            PodKey key = worker.key();
            ObjectNode written = connected
                    .resources()
                    .edit(BuiltInKinds.POD, key.namespace(), key.name(), "status", OPTIONS, pod -> {
                        if (Json.text(pod, "metadata", "uid").equals(uid)) {
                            pod.set("status", status);
                        }
                    })
                    .object();
            if (Json.text(written, "metadata", "uid").equals(uid)) {
                worker.observe(written);
            }
        } catch (ApiError e) {
            LOG.debug("failed to update the status of pod {}, will retry: {}", worker.key(), e.getMessage());
        }
    }

    /**
     * Completes the deletion of a terminating pod whose process has exited.
     *
     * @return false if the call must be retried
     */
    boolean completeDeletion(PodWorker worker) {
        Server connected = server;
        if (connected == null) {
            return false;
        }
        try {
            PodKey key = worker.key();
            connected
                    .resources()
                    .delete(BuiltInKinds.POD, key.namespace(), key.name(), DeleteOptions.immediate(worker.uid()));
        } catch (ApiError e) {
            LOG.debug("failed to complete the deletion of pod {}: {}", worker.key(), e.getMessage());
            return e.code() != UNAVAILABLE;
        }
        return true;
    }
}
