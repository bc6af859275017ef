package io.kvcluster.e2e.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ascii;
import com.google.common.collect.Lists;
import io.kvcluster.client.cli.KvMain;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.RespClient;
import io.kvcluster.e2e.cluster.RespClient.Reply;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the port with a real server, imports from one, and runs the framework integrations. See {@code make e2e-redis}. */
@Scenario
@Tag(Ability.NEEDS_LOCAL_MODE)
final class RedisClientsCheck {
    private static final int COMMANDS = 100_000;
    private static final int SESSIONS = 8;

    private final Cluster cluster;

    RedisClientsCheck(Target target) {
        cluster = new Cluster(target, "redis");
    }

    @BeforeEach
    void create() {
        cluster.apply(Spec.of(cluster.target()).with("resp", Map.of("scripts", true, "splitLargeTransactions", true)));
        cluster.awaitSettled();
    }

    private InetSocketAddress node(int index) {
        return cluster.nodes().get(index).address().resp();
    }

    @Test
    void theIntegrationsWorkUnmodified() throws Exception {
        Path log = Path.of("target", "redis-integrations.log");
        Process check = new ProcessBuilder(
                        "redis-integrations/check.sh", node(0).getHostString() + ":" + node(0).getPort())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        assertThat(check.waitFor()).as(Files.readString(log)).isZero();
    }

    @Test
    void randomCommandsGetTheRepliesOfARealServer(@TempDir Path directory) throws Exception {
        try (ReferenceServer reference = new ReferenceServer(directory);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<List<String>>> sessions = IntStream.range(0, SESSIONS)
                    .mapToObj(session -> threads.submit(() -> compare(reference, session)))
                    .toList();
            List<String> differences = new ArrayList<>();
            for (Future<List<String>> session : sessions) {
                differences.addAll(session.get());
            }
            assertThat(differences).isEmpty();
        }
    }

    /** Each session has its own keys, and one connection to each node. Returns its first difference. */
    private List<String> compare(ReferenceServer reference, int session) throws IOException {
        Random random = new Random(Settings.number("redis.seed", 1) * SESSIONS + session);
        RandomCommands commands = new RandomCommands(random, "random" + session + "/", session % (SESSIONS / 2) == 0);
        try (RespClient real = new RespClient(reference.address);
                RespClient a = new RespClient(node(0));
                RespClient b = new RespClient(node(1));
                RespClient c = new RespClient(node(2))) {
            for (RespClient each : List.of(real, a, b, c)) {
                each.call("HELLO", session % 2 == 0 ? "2" : "3");
                each.call("SELECT", session < SESSIONS / 2 ? "0" : "12");
            }
            for (int sent = 0; sent < COMMANDS / SESSIONS; ) {
                List<List<String>> batch = Stream.generate(commands::next)
                        .limit(random.nextBoolean() ? 1 : 1 + random.nextInt(20))
                        .collect(Collectors.toCollection(ArrayList::new));
                sent += batch.size();
                if (random.nextInt(4) == 0 && batch.stream().noneMatch(RandomCommands::listsKeys)) {
                    batch.addFirst(List.of("multi"));
                    batch.add(List.of(random.nextInt(20) == 0 ? "discard" : "exec"));
                    if (random.nextBoolean()) {
                        String watched = commands.key();
                        batch.addAll(
                                0,
                                List.of(
                                        List.of("watch", watched),
                                        List.of(random.nextBoolean() ? "get" : "getdel", watched)));
                    }
                } else if (random.nextInt(50) == 0) {
                    batch.add(List.of("keys", "random" + session + "/[1-4]"));
                }
                List<String> expected = normalize(batch, real.pipeline(batch));
                List<String> actual =
                        normalize(batch, List.of(a, b, c).get(random.nextInt(3)).pipeline(batch));
                for (int i = 0; i < batch.size(); i++) {
                    if (!expected.get(i).equals(actual.get(i))) {
                        return List.of(Stream.of(
                                        batch.get(i), "gave", actual.get(i), "instead of", expected.get(i), "in", batch)
                                .map(part -> Ascii.truncate(
                                        part.toString().replaceAll("(.)\\1{99,}+", "$1..."), 2_000, "..."))
                                .collect(Collectors.joining(" ")));
                    }
                }
            }
        }
        return List.of();
    }

    private static List<String> normalize(List<List<String>> batch, List<Reply> replies) {
        int multi = batch.indexOf(List.of("multi"));
        return IntStream.range(0, batch.size())
                .mapToObj(i -> {
                    Reply reply = replies.get(i);
                    if (batch.get(i).getFirst().equals("exec") && !reply.items().isEmpty()) {
                        return normalize(batch.subList(multi + 1, i), reply.items())
                                .toString();
                    }
                    return normalize(batch.get(i).getFirst(), reply);
                })
                .toList();
    }

    private static String normalize(String command, Reply reply) {
        if (reply.type() == ':'
                && command.matches("p?(ttl|expiretime)")
                && !reply.text().startsWith("-")) {
            return ":some time";
        }
        if (!RandomCommands.UNORDERED.contains(command) || reply.items().isEmpty()) {
            return reply.toString();
        }
        List<Reply> items = command.endsWith("scan") ? reply.items().getLast().items() : reply.items();
        return reply.type()
                + Lists.partition(items, command.matches("hgetall|hscan") ? 2 : 1).stream()
                        .map(List::toString)
                        .sorted()
                        .toList()
                        .toString();
    }

    private record Run(int exitCode, String output) {}

    private Run kv(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                KvMain.class.getName()));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--server", cluster.seeds().getFirst().toString()));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Run(process.waitFor(), output);
    }

    @Test
    void anImportAndAnExportKeepTypesAndExpiry(@TempDir Path directory) throws Exception {
        try (ReferenceServer source = new ReferenceServer(directory, "--requirepass", "secret");
                RespClient real = new RespClient(source.address);
                RespClient ours = new RespClient(node(1))) {
            real.pipeline(List.of(
                    List.of("AUTH", "secret"),
                    List.of("SELECT", "14"),
                    List.of("HSET", "h", "\377", "\0", "f", "\360\237\230\200\""),
                    List.of("SADD", "s", "b", "a"),
                    List.of("PEXPIRE", "h", "9000000"),
                    List.of("SET", "", "empty", "EX", "2147483647"),
                    List.of("SET", "large", "x".repeat((1 << 20) + 1)),
                    List.of("RPUSH", "queue", "job")));
            real.pipeline(IntStream.range(0, 500)
                    .mapToObj(i -> List.of("SET", "k" + i, "v" + i))
                    .toList());
            ours.call("SELECT", "14");
            String url = "redis://:secret@127.0.0.1:" + source.address.getPort() + "/14";
            String changes = real.call("INFO", "persistence").text().replaceAll("(?s).*(rdb_changes\\S+).*", "$1");

            Run dry = kv("import", url, "--dry-run");
            assertThat(dry.output())
                    .contains("does not fit", "RPUSH", "the type list", "more than 1 MiB", "string: 501")
                    .doesNotContain("secret");
            assertThat(dry.exitCode()).isOne();
            assertThat(kv("import", url).output()).contains("--skip-unsupported");
            assertThat(ours.call("DBSIZE").text()).isEqualTo("0");
            String acked = directory.resolve("acked").toString();
            assertSucceeds(kv("import", url, "--skip-unsupported", "--acked", acked));
            assertSucceeds(kv("verify", "--acked", acked));
            assertThat(real.call("INFO", "persistence").text())
                    .as("the source is only read")
                    .contains(changes);

            Reply expiry = ours.call("PEXPIRETIME", "h");
            assertThat(Long.parseLong(real.call("PEXPIRETIME", "h").text()) - Long.parseLong(expiry.text()))
                    .isBetween(-1L, 5_000L);
            assertThat(kv("get", "kvcluster.db.14/s", "-o", "json").output())
                    .contains("valueType", "[\\\"a\\\",\\\"b\\\"]");
            String export = directory.resolve("export.jsonl").toString();
            assertSucceeds(kv("export", export));
            ours.call("FLUSHDB");
            assertSucceeds(kv("import", export));
            assertThat(ours.call("PEXPIRETIME", "h")).isEqualTo(expiry);
            assertThat(ours.call("DBSIZE").text()).isEqualTo("503");
            for (List<String> read : List.of(
                    List.of("hgetall", "h"),
                    List.of("smembers", "s"),
                    List.of("get", "k499"),
                    List.of("get", ""),
                    List.of("persist", ""))) {
                assertThat(normalize(List.of(read), ours.pipeline(List.of(read))))
                        .isEqualTo(normalize(List.of(read), real.pipeline(List.of(read))));
            }
        }
    }

    private static void assertSucceeds(Run run) {
        assertThat(run.exitCode()).as(run.output()).isZero();
    }

    @Test
    void aDryRunNamesTheSettingsAndWhatItHasNotChecked(@TempDir Path directory) throws Exception {
        try (ReferenceServer source = new ReferenceServer(directory);
                RespClient real = new RespClient(source.address)) {
            real.pipeline(List.of(
                    List.of("FLUSHDB"),
                    List.of("MULTI"),
                    List.of("SET", "a", "1"),
                    List.of("EXEC"),
                    List.of("EVAL", "return 1", "0")));
            String url = "redis://127.0.0.1:" + source.address.getPort();

            assertThat(kv("import", url, "--dry-run").output())
                    .contains(
                            "spec.resp.allowFlushAll",
                            "spec.resp.splitLargeTransactions",
                            "spec.resp.scripts",
                            "Not checked: the contents of scripts")
                    .doesNotContain("The application fits");
            assertThat(kv("import", url + "/1", "--dry-run").output())
                    .contains("no obstacle")
                    .doesNotContain("allowFlushAll");
        }
    }

    @Test
    void anImportReadsAFullServerAsAUserThatMayOnlyRead(@TempDir Path directory) throws Exception {
        try (ReferenceServer source = new ReferenceServer(directory, "--requirepass", "s@cret");
                RespClient real = new RespClient(source.address);
                RespClient ours = new RespClient(node(1))) {
            real.pipeline(List.of(
                    List.of("AUTH", "s@cret"),
                    List.of("SELECT", "9"),
                    List.of("HSET", "imported", "f", "v"),
                    List.of("ACL", "SETUSER", "reader", "on", ">word", "~*", "+@read", "+@connection"),
                    List.of("CONFIG", "SET", "maxmemory", "1")));
            ours.call("SELECT", "9");
            String host = "@127.0.0.1:" + source.address.getPort() + "/9";

            for (String login : List.of("s%40cret", "reader:word")) {
                assertSucceeds(kv("import", "redis://" + login + host));
                assertThat(ours.call("HDEL", "imported", "f").text()).isEqualTo("1");
            }
            assertThat(kv("import", "redis://reader:word" + host, "--dry-run").output())
                    .contains("Not checked: the commands of the application");
        }
    }

    @Test
    void anImportRefusesARedisCluster(@TempDir Path directory) throws Exception {
        try (ReferenceServer shard =
                new ReferenceServer(directory, "--cluster-enabled", "yes", "--cluster-port", "16380")) {
            assertThat(kv("import", "redis://127.0.0.1:" + shard.address.getPort())
                            .output())
                    .contains("part of a Redis Cluster");
        }
    }
}
