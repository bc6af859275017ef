package io.kvcluster.node;

import com.google.common.base.Throwables;
import io.kvcluster.node.config.NodeConfig;
import io.kvcluster.node.seams.NativeLibraries;
import io.kvcluster.node.storage.log.StoreException;
import io.kvcluster.node.telemetry.Logging;
import io.kvcluster.node.warmup.Training;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry point of a storage node. Exit codes: 143 graceful shutdown after SIGTERM, 2 invalid settings, 74 disk error, 75 data
 * directory in use, 1 any other startup failure. With {@code --train DIRECTORY}, it runs the {@link Training} instead.
 *
 * <p>With {@code --temporary}, a standalone node serves the tests of its parent process. It does not sync its files, and
 * exits when its standard input is closed, which also happens if the parent is killed.
 */
public final class NodeMain {
    private static final Logger LOG = LoggerFactory.getLogger(NodeMain.class);
    private static final int EXIT_FAILED = 1;
    private static final int EXIT_CONFIG = 2;
    private static final int EXIT_IO = 74;
    private static final int EXIT_LOCKED = 75;

    private NodeMain() {}

    public static void main(String[] args) {
        // By default the JVM caches addresses for 30 s and failed lookups for 10 s, which would delay reconnects.
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        Logging.install();
        if (args.length == 2 && args[0].equals("--train")) {
            System.exit(train(Path.of(args[1])));
        }
        boolean temporary = List.of(args).equals(List.of("--temporary"));
        if (args.length > 0 && !temporary) {
            System.err.println("the arguments are " + List.of(args)
                    + ", but the node takes its settings only from environment variables");
            System.exit(EXIT_CONFIG);
        }
        NodeConfig config;
        try {
            config = NodeConfig.from(System.getenv());
        } catch (NodeConfig.Invalid invalid) {
            System.err.println(invalid.getMessage());
            System.exit(EXIT_CONFIG);
            return;
        }
        if (temporary && config.standalone().isEmpty()) {
            System.err.println("--temporary is only for a standalone node, but KV_CLUSTER is set");
            System.exit(EXIT_CONFIG);
        }
        try {
            run(config, temporary);
        } catch (StoreException refused) {
            LOG.error("event=start-failed kind={} reason=\"{}\"", refused.kind(), refused.getMessage());
            System.exit(exitCode(refused.kind()));
        } catch (IOException | NativeLibraries.Unavailable failed) {
            LOG.error("event=start-failed reason=\"{}{}\"", failed.getMessage(), portAdvice(config, failed));
            System.exit(EXIT_FAILED);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (Throwable bug) { // includes checked exceptions from Kotlin code, such as MapDB or a resolver
            abortStart(Thread.currentThread(), bug);
        }
    }

    private static String portAdvice(NodeConfig config, Throwable failure) {
        boolean inUse =
                String.valueOf(Throwables.getRootCause(failure).getMessage()).contains("already in use");
        return inUse && config.standalone().isPresent()
                ? "; stop the program that uses the port, or set KV_CLIENT_PORT for gRPC, KV_HTTP_PORT or KV_RESP_PORT for Redis"
                : "";
    }

    private static int train(Path directory) {
        try {
            NativeLibraries.requireTls();
            Training.run(directory, ScratchMember.starter(2, Optional.of(Training.REDIS)));
            return 0;
        } catch (NativeLibraries.Unavailable failed) {
            LOG.error("event=training-failed reason=\"{}\"", failed.getMessage());
            return EXIT_FAILED;
        } catch (Exception failed) {
            LOG.error("event=training-failed", failed);
            return EXIT_FAILED;
        }
    }

    /** Other threads would keep the process alive and unready. Halts even if logging fails, as it can without free memory. */
    private static void abortStart(Thread thread, Throwable bug) {
        try {
            LOG.error("event=start-failed failedThread=\"{}\" reason=\"{}\"", thread.getName(), bug, bug);
        } finally {
            Runtime.getRuntime().halt(EXIT_FAILED);
        }
    }

    /** The main thread may wait forever for a library's thread that died during startup. */
    private static void uncaughtDuringStart(Thread thread, Throwable thrown) {
        if (thrown instanceof Error) {
            abortStart(thread, thrown);
        } else {
            LOG.error("event=thread-failed failedThread=\"{}\"", thread.getName(), thrown);
        }
    }

    private static void run(NodeConfig config, boolean temporary)
            throws StoreException, IOException, InterruptedException {
        Thread.UncaughtExceptionHandler original = Thread.getDefaultUncaughtExceptionHandler();
        Thread.setDefaultUncaughtExceptionHandler(NodeMain::uncaughtDuringStart);
        Optional.ofNullable(config.securityDir()).ifPresent(TlsPreload::start);
        NativeLibraries.epollProblem().ifPresent(problem -> LOG.warn("event=epoll-unavailable reason=\"{}\"", problem));
        Node node = temporary ? new Node(config, NodeSeams.temporary(config)) : Node.start(config);
        Thread.setDefaultUncaughtExceptionHandler(original);
        if (temporary) {
            System.in.transferTo(OutputStream.nullOutputStream());
            Runtime.getRuntime().halt(0);
        }
        CountDownLatch stopped = new CountDownLatch(1);
        // On SIGTERM the JVM waits for this hook, so the store is marked clean before the process exits.
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            node.stop();
                            stopped.countDown();
                        },
                        "stop"));
        stopped.await();
    }

    private static int exitCode(StoreException.Kind kind) {
        return switch (kind) {
            case LOCKED -> EXIT_LOCKED;
            case IO, FAILED -> EXIT_IO;
            case NEWER_FORMAT, DAMAGED -> EXIT_FAILED;
        };
    }
}
