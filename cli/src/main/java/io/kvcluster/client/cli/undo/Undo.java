package io.kvcluster.client.cli.undo;

import com.google.protobuf.ByteString;
import io.kvcluster.client.KeyPage;
import io.kvcluster.client.bulk.KeySelection;
import io.kvcluster.client.cli.common.KeyPages;
import io.kvcluster.client.cli.common.Units;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** Visits the archived keys and then the other keys of the cluster, several at a time. It stops at the first failure. */
final class Undo {
    private static final int IN_FLIGHT = 64;
    private static final int PAGE = 1_000;

    private record Started(ByteString key, Future<Comparison> comparison) {}

    private final KeyUndo keyUndo;
    private final EarlierState earlier;
    private final UndoReport report;
    private final ArrayDeque<Started> started = new ArrayDeque<>();
    private final AtomicLong finished = new AtomicLong();
    private final int archivedKeys;

    Undo(KeyUndo keyUndo, EarlierState earlier, UndoReport report) {
        this.keyUndo = keyUndo;
        this.earlier = earlier;
        this.report = report;
        this.archivedKeys = earlier.keys().size();
    }

    /** Thread-safe. */
    String progress() {
        return Units.progress(Math.min(1, (double) finished.get() / Math.max(1, archivedKeys)))
                + (keyUndo.undone().isEmpty() ? "Comparing: " : "Restoring: ")
                + Units.count(finished.get(), "key");
    }

    void run(KeySelection selection, boolean prefix) throws IOException, InterruptedException {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (ByteString archived : earlier.keys()) {
                start(archived, threads);
            }
            if (prefix) {
                startOthers(selection, threads);
            } else if (archivedKeys == 0) {
                start(selection.prefix(), threads);
            }
            while (!started.isEmpty()) {
                finishOldest();
            }
        }
    }

    private void startOthers(KeySelection selection, ExecutorService threads) throws IOException, InterruptedException {
        KeyPages pages =
                new KeyPages(keyUndo.client(), selection, keyUndo.options().timeout());
        for (KeyPage page = pages.after(ByteString.EMPTY, PAGE); ; page = pages.after(page.next(), PAGE)) {
            for (ByteString key : page.keys()) {
                if (!earlier.keys().contains(key)) {
                    start(key, threads);
                }
            }
            if (page.last()) {
                return;
            }
        }
    }

    private void start(ByteString key, ExecutorService threads) throws IOException, InterruptedException {
        if (started.size() == IN_FLIGHT) {
            finishOldest();
        }
        started.add(new Started(key, threads.submit(() -> keyUndo.run(key, earlier.siblings(key)))));
    }

    private void finishOldest() throws IOException, InterruptedException {
        Started oldest = started.remove();
        try {
            report.add(oldest.key(), oldest.comparison().get());
            finished.incrementAndGet();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw new IllegalStateException(e);
        }
    }
}
