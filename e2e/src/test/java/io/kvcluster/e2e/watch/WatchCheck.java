package io.kvcluster.e2e.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.client.KvClient;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code GET /watch} with curl, Chromium and nginx. {@code make watch-check} runs it in local mode, where pods keep their addresses. */
@Scenario
@Tag(Ability.NEEDS_NODE_LOSS)
final class WatchCheck {
    private static final int SEQUENTIAL_WRITES = 20;

    private final Target target;
    private final Cluster cluster;
    private final NodeClient node;
    private final KvClient client;
    private final WatchedKeys keys;
    private final String path;

    @TempDir
    private Path folder;

    WatchCheck(Target target) {
        this.target = target;
        this.cluster = Cluster.shared(target);
        this.node = cluster.nodes().getFirst();
        this.client = cluster.connect();
        this.keys = new WatchedKeys(client, "check");
        this.path = "/watch?list=true&prefix=" + keys.prefix();
        keys.put("unchanged", "listed");
        keys.put("updated", "listed");
        keys.put("deleted", "listed");
    }

    @BeforeAll
    static void printVersions(@TempDir Path folder) throws IOException, InterruptedException {
        System.out.println(Program.version(folder, "curl", "--version"));
        System.out.println(Program.version(folder, "chromium", "--version"));
        System.out.println(Program.version(folder, "nginx", "-v"));
    }

    @AfterEach
    void closeClient() {
        client.close();
    }

    @Test
    void curlResumesWithLastEventIdAfterItsNodeRestarts() throws IOException, InterruptedException {
        URI uri = node.address().http().resolve(path);
        String token;
        Received[] missed;
        try (Curl first = Curl.start(folder, uri)) {
            first.awaitSynced(1);
            first.awaitCache(keys.entries());
            missed = changeKeysWhileTheNodeIsDown();
            first.program().awaitExit();
            token = first.token();
        }

        try (Curl second = Curl.start(folder, uri, "-H", "Last-Event-ID: " + token)) {
            second.awaitSynced(1);
            assertThat(second.received()).contains(missed).doesNotContain(new Received.Reset());
            second.awaitReceived(keys.put("added", "after the restart"));
        }
    }

    @Test
    void anEventSourceResumesByItselfAfterACrashAndAfterAGracefulRestart() throws IOException, InterruptedException {
        try (BrowserWatch browser = BrowserWatch.start(folder)) {
            browser.open(node.address().http().resolve(path));
            browser.awaitSynced(1);
            browser.awaitCache(keys.entries());

            Received[] missed = changeKeysWhileTheNodeIsDown();
            browser.awaitSynced(2);
            assertThat(browser.received()).contains(missed);

            int synced = Collections.frequency(browser.types(), "synced");
            addKeysDuringAGracefulRestart();
            browser.awaitSynced(synced + 1);
            browser.awaitCache(keys.entries());
            assertThat(browser.types()).contains("error").containsOnlyOnce("reset");
        }
    }

    /** Each write waits for the event of the previous one, so a proxy that holds events until its buffer is full fails this test. */
    @Test
    void nginxForwardsEachEventWithTheDocumentedConfiguration() throws IOException {
        try (Nginx nginx = Nginx.start(folder, cluster.nodes())) {
            URI uri = nginx.uri().resolve(path);
            String token;
            try (Curl first = Curl.start(folder, uri, "--compressed")) {
                first.awaitSynced(1);
                for (int i = 0; i < SEQUENTIAL_WRITES; i++) {
                    first.awaitReceived(keys.put("updated", "value " + i));
                }
                first.awaitCache(keys.entries());
                token = first.token();
            }

            Received missed = keys.delete("deleted");
            try (Curl second = Curl.start(folder, uri, "-H", "Last-Event-ID: " + token)) {
                second.awaitSynced(1);
                assertThat(second.received()).contains(missed).doesNotContain(new Received.Reset());
            }
        }
    }

    /** Kills the node and restarts it. Returns the events of the writes in between. */
    private Received[] changeKeysWhileTheNodeIsDown() {
        Received[] changes;
        target.killNode(node.name());
        try {
            keys.read("added", "updated", "deleted");
            changes = new Received[] {
                keys.put("added", "while down"), keys.put("updated", "while down"), keys.delete("deleted")
            };
        } finally {
            target.startNode(node.name());
        }
        cluster.awaitSettled();
        return changes;
    }

    private void addKeysDuringAGracefulRestart() {
        String before = cluster.pod(node.name()).orElseThrow().getMetadata().getUid();
        target.client()
                .pods()
                .inNamespace(target.namespace())
                .withName(node.name())
                .delete();
        AtomicInteger added = new AtomicInteger();
        await(node.name() + " is replaced")
                .atMost(target.patience())
                .pollInSameThread()
                .until(() -> {
                    keys.put("restart-" + added.incrementAndGet(), "written once");
                    return cluster.pod(node.name())
                            .filter(pod -> !pod.getMetadata().getUid().equals(before) && Cluster.isReady(pod))
                            .isPresent();
                });
        cluster.awaitSettled();
    }
}
