package io.kvcluster.client.cli;

import static io.kvcluster.client.FakeWatches.delete;
import static io.kvcluster.client.FakeWatches.progress;
import static io.kvcluster.client.FakeWatches.put;
import static io.kvcluster.client.FakeWatches.reset;
import static io.kvcluster.client.FakeWatches.synced;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.kvcluster.client.FakeCluster;
import io.kvcluster.client.FakeWatches;
import io.kvcluster.proto.kv.GetResponse;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.kv.WatchRequest;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(120)
class WatchCommandTest {
    @TempDir
    private Path directory;

    private final FakeCluster cluster = FakeCluster.onLoopback(1);
    private final FakeWatches watches = cluster.watches();
    private final List<Process> processes = new ArrayList<>();

    @AfterEach
    void close() {
        processes.forEach(Process::destroyForcibly);
        cluster.close();
    }

    @Test
    void printsOneLinePerEventAndReconnectsOnStandardError() {
        watches.then(call -> call.send(reset("r"), put("a\tb", "1\n\\\u001b", 1), synced("s"), progress("p"))
                        .fail(Status.Code.UNAVAILABLE, Reason.SHUTTING_DOWN))
                .then(call -> call.fail(Status.Code.UNAVAILABLE, Reason.SHUTTING_DOWN))
                .then(call -> call.send(synced("t"), delete("a", 2), delete("not printed", 3)));

        Kv kv = watch("--prefix", "a", "--list", "--count=2");

        assertThat(kv.out().lines())
                .containsExactly("reset", "put\ta\\tb\t1\\n\\\\\\u001b", "synced", "synced", "delete\ta");
        assertThat(kv.err().lines())
                .containsExactly(
                        "kv: reconnecting: fake says SHUTTING_DOWN [SHUTTING_DOWN]",
                        "kv: reconnected to " + cluster.seed(0));
        assertThat(kv.code()).isZero();
        assertThat(watches.calls().getLast().request)
                .isEqualTo(WatchRequest.newBuilder()
                        .setPrefix(ByteString.copyFromUtf8("a"))
                        .setList(true)
                        .setResume("p")
                        .build());
    }

    @Test
    void aPrefixWithAWildcardGetsAHint() {
        watches.then(call -> call.send(synced("s"), delete("a*1", 2)));

        assertThat(watch("--prefix", "a*", "--count=1").err()).contains("A prefix has no wildcards");
    }

    @Test
    void printsJsonLinesWithTokens() {
        watches.then(call -> call.send(
                synced("s"),
                put(
                        "k",
                        GetResponse.newBuilder()
                                .setValue(ByteString.copyFrom(new byte[] {-1}))
                                .setVersion(5)
                                .setExpiresAtMillis(1000)),
                progress("p"),
                delete("k", 0)));

        assertThat(watch("k", "-o", "json", "--count=2")
                        .out()
                        .replace('"', '\'')
                        .lines())
                .containsExactly(
                        "{'event':'synced','token':'s'}",
                        "{'event':'put','key':'k','value':'/w==','encoding':'base64','version':5,'context':'','expiresAt':'1970-01-01T00:00:01Z','versionString':'5'}",
                        "{'event':'progress','token':'p'}",
                        "{'event':'delete','key':'k'}");
    }

    @Test
    void keysOnlyOmitsValues() {
        watches.always(call -> call.send(put("k", "", 5)));
        assertThat(watch("k", "--keys-only", "--count=1").out().lines()).containsExactly("put\tk");
        assertThat(watch("k", "--keys-only", "--count=1", "-o", "yaml").out())
                .startsWith("---\nevent: \"put\"")
                .doesNotContain("value");
        assertThat(watches.calls()).allMatch(call -> call.request.getOmitValues());
    }

    @Test
    void explainsARejectedToken() {
        watches.then(call -> call.fail(Status.Code.OUT_OF_RANGE, Reason.HISTORY_GONE))
                .then(call -> call.fail(Status.Code.INVALID_ARGUMENT, Reason.INVALID_PARAMETER));

        Kv gone = watch("k", "--resume=old");

        assertThat(gone.code()).isEqualTo(1);
        assertThat(gone.err()).contains("[HISTORY_GONE]", "Add --list");
        assertThat(watch("k", "--resume=bad").code()).isEqualTo(2);
    }

    @Test
    void startsWithoutTheRingAndChecksForwardsWhenItArrives() {
        cluster.node(0).withholdRing();
        watches.then(call -> {
            cluster.node(0).releaseRing();
            call.send(synced("s"));
        });
        StringWriter err = new StringWriter();
        String[] arguments = {
            "watch",
            "k",
            "--count=1",
            "--timeout=60s",
            "--server=" + cluster.seed(0),
            "--forward=fake-9=" + cluster.seed(0)
        };
        CompletableFuture<Integer> code = CompletableFuture.supplyAsync(
                () -> KvMain.run(new PrintWriter(new StringWriter()), new PrintWriter(err), arguments));

        await().atMost(Duration.ofSeconds(60))
                .until(() -> err.toString().contains("fake-9 is not a member of the ring"));

        watches.calls().getLast().send(delete("k", 1));
        assertThat(code.join()).isZero();
    }

    @Test
    @Tag("tier2")
    @Tag("watch")
    void exitsSilentlyWhenThePipeCloses() throws Exception {
        Process kv = start(ProcessBuilder.Redirect.PIPE);
        assertThat(kv.inputReader().readLine()).isEqualTo("synced");
        kv.getInputStream().close();

        watches.calls().getLast().send(put("k", "v", 1));

        assertThat(kv.waitFor()).isZero();
        assertThat(directory.resolve("err")).content().doesNotContain("kv:", "Exception");
    }

    @Test
    @Tag("tier2")
    @Tag("watch")
    void failsWhenTheOutputFileIsFull() throws Exception {
        Process kv = start(ProcessBuilder.Redirect.to(Path.of("/dev/full").toFile()));
        assertThat(kv.waitFor()).isEqualTo(1);
        assertThat(directory.resolve("err")).content().contains("kv: cannot write to standard output");
    }

    @Test
    @Tag("tier2")
    @Tag("watch")
    void printsTheTokenWhenStoppedByASignal() throws Exception {
        watches.then(call -> call.send(synced("s"), progress("latest"), put("k", "v", 1)));
        Process kv = start(ProcessBuilder.Redirect.PIPE);
        assertThat(kv.inputReader().lines().limit(2)).containsExactly("synced", "put\tk\tv");

        kv.toHandle().destroy();

        assertThat(kv.waitFor()).isEqualTo(143);
        assertThat(directory.resolve("err")).content().endsWith("To continue, add --resume=latest\n");
    }

    private Kv watch(String... arguments) {
        return Kv.run(
                Stream.concat(Stream.of("watch", "--server=" + cluster.seed(0), "--timeout=60s"), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    private Process start(ProcessBuilder.Redirect output) throws IOException {
        Process kv = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        KvMain.class.getName(),
                        "watch",
                        "k",
                        "--server=" + cluster.seed(0),
                        "--timeout=60s")
                .redirectOutput(output)
                .redirectError(directory.resolve("err").toFile())
                .start();
        processes.add(kv);
        return kv;
    }
}
