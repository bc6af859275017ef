package io.kvcluster.local.controllers;

import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.resource.Resources;
import io.kvcluster.kubeapi.store.Watch;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs all controllers on one thread after each change, and once per second for time-based transitions. */
public final class Controllers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Controllers.class);
    private static final long IDLE_MILLIS = 1_000;

    private final Resources resources;
    private final List<Controller> controllers;
    private final Thread thread;
    private volatile boolean stopping;

    private Controllers(Resources resources, Path volumes, Clock clock) {
        this.resources = resources;
        EventRecorder events = new EventRecorder(resources, clock, "controllers");
        this.controllers = List.of(
                new NamespaceController(),
                new CrdController(),
                new GarbageCollector(),
                new StatefulSetController(events, clock),
                new VolumeController(volumes, events),
                new Scheduler(events, clock),
                new EndpointsController(),
                new DisruptionController(),
                new QuotaController(),
                new EventExpiry(clock));
        this.thread = Thread.ofPlatform().name("controllers").daemon(true).start(this::loop);
    }

    /** @param volumes parent directory of the directories that back bound PVCs */
    public static Controllers start(Resources resources, Path volumes, Clock clock) {
        VolumeLocations.relocate(resources, volumes);
        return new Controllers(resources, volumes, clock);
    }

    private void loop() {
        while (!stopping) {
            try (Watch watch = resources.watchAll()) {
                while (!stopping && !watch.ended()) {
                    controllers.forEach(this::run);
                    if (watch.poll(IDLE_MILLIS, TimeUnit.MILLISECONDS) != null) {
                        drain(watch);
                    }
                }
            } catch (InterruptedException e) {
                return;
            } catch (ApiError e) {
                LOG.debug("stopping the controllers because the API server is unavailable: {}", e.getMessage());
                return;
            }
        }
    }

    private static void drain(Watch watch) throws InterruptedException {
        while (watch.poll(0, TimeUnit.MILLISECONDS) != null) {
            // Discard the events: controllers list all objects, so one run covers many changes.
        }
    }

    private void run(Controller controller) {
        try {
            controller.reconcile(resources);
        } catch (ApiError e) {
            if (!stopping) {
                LOG.debug("{} failed and will retry: {}", controller.getClass().getSimpleName(), e.getMessage());
            }
        } catch (RuntimeException e) {
            LOG.error("unexpected error in {}", controller.getClass().getSimpleName(), e);
        }
    }

    @Override
    public void close() {
        stopping = true;
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
