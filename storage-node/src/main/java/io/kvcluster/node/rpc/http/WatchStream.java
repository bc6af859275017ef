package io.kvcluster.node.rpc.http;

import io.kvcluster.node.command.KeyWatcher;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.WatchEvent;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.rpc.WatchBuffer;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * The events of one HTTP watch. The request's virtual thread encodes and writes them, so a slow client blocks no event loop.
 * Confined to that thread.
 */
final class WatchStream implements AutoCloseable {
    private final Semaphore wakeups = new Semaphore(0);
    private final ResponseMemory.Client memory;
    private final boolean values;
    private final HttpOperations operations;
    private final WatchBuffer buffer;
    private volatile boolean disconnected;

    WatchStream(ResponseMemory.Client memory, boolean values, HttpOperations operations) {
        this.memory = memory;
        this.values = values;
        this.operations = operations;
        this.buffer = new WatchBuffer(memory, values, wakeups::release);
    }

    /** Starts the watch and waits for its first event. Returns the error, and closes the stream, if it fails before that. */
    Optional<Outcome.NotApplied> open(KeyWatcher watcher, KeyWatcher.Query query) {
        buffer.subscribe(watcher, query);
        Outcome.NotApplied error = awaitSignal() ? buffer.error() : ResponseMemory.FULL;
        if (error == null || !buffer.isEmpty()) {
            return Optional.empty();
        }
        close();
        return Optional.of(error);
    }

    /** Sends events until the watch fails or the client disconnects. */
    void sendTo(StreamedResponse response) {
        response.onDisconnect(() -> {
            disconnected = true;
            wakeups.release();
        });
        response.write(ServerSentEvents.preamble());
        while (!disconnected) {
            buffer.rearm();
            Outcome.NotApplied error = buffer.error();
            if (!buffer.isEmpty()) {
                if (!sendBatch(response)) {
                    end(ResponseMemory.FULL, response);
                    return;
                }
            } else if (error != null) {
                end(error, response);
                return;
            } else if (!awaitSignal()) {
                return;
            }
        }
    }

    /** Returns false if the encoded events do not fit in the response memory. */
    private boolean sendBatch(StreamedResponse response) {
        WatchBuffer.Batch batch = buffer.take();
        ResponseMemory.Reservation encoded = memory.newReservation();
        try {
            long jsonBytes = batch.events().stream()
                    .mapToLong(event -> event instanceof WatchEvent.Put put ? HttpResults.jsonBytes(put.read()) : 0)
                    .sum();
            Optional<byte[]> bytes =
                    operations.buildResponse(jsonBytes, () -> ServerSentEvents.encode(batch.events(), values));
            // The encoded events replace the batch.
            batch.events().clear();
            if (bytes.isEmpty() || !encoded.tryGrowTo(bytes.get().length - batch.bytes())) {
                return false;
            }
            response.write(bytes.get(), memory::onProgress);
            return true;
        } finally {
            encoded.close();
            buffer.delivered(batch.bytes());
        }
    }

    private void end(Outcome.NotApplied error, StreamedResponse response) {
        close();
        response.write(ServerSentEvents.error(error));
        response.finish();
    }

    /** Returns false if the thread was interrupted to disconnect the client. */
    private boolean awaitSignal() {
        try {
            wakeups.acquire();
            wakeups.drainPermits();
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        buffer.close();
    }
}
