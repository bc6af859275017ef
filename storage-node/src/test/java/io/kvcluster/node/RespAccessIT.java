package io.kvcluster.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvcluster.node.redis.CommandTable;
import io.kvcluster.node.redis.RedisCommand;
import io.kvcluster.node.redis.Scripts;
import io.kvcluster.node.security.TestVolumes;
import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.proto.security.Permission;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.TlsManagers;
import io.kvcluster.security.Token;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import redis.clients.jedis.Connection;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.exceptions.JedisException;

/** TLS, logins and the permission of every command, on complete nodes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("tier2")
@Tag("security")
class RespAccessIT {
    private static final CertificateAuthority CA = TestVolumes.newCa();

    /** Each command with the permissions that it needs: Read, Write and Admin. KEY is a key in the users' prefix. */
    private static final String MATRIX = """
        R get KEY;R mget KEY KEY2;R strlen KEY;R getrange KEY 0 1;R exists KEY;R touch KEY;R type KEY;R ttl KEY;R pttl KEY
        R expiretime KEY;R pexpiretime KEY;R hget KEY f;R hmget KEY f;R hgetall KEY;R hlen KEY;R hexists KEY f;R hkeys KEY
        R hvals KEY;R hstrlen KEY f;R hscan KEY 0;R smembers KEY;R sismember KEY m;R smismember KEY m;R scard KEY;R sscan KEY 0
        W set KEY v;W set KEY v ex 9;W setex KEY 9 v;W psetex KEY 9000 v;W mset KEY v KEY2 v
        RW set KEY v nx;RW set KEY v xx;RW set KEY v get;RW set KEY v keepttl;RW setnx KEY v;RW msetnx KEY v;RW getset KEY v
        RW getdel KEY;RW getex KEY;RW append KEY v;RW setrange KEY 0 v;RW incr KEY;RW decr KEY;RW incrby KEY 1;RW decrby KEY 1
        RW incrbyfloat KEY 1;RW del KEY;RW unlink KEY KEY2;RW rename KEY KEY2;RW renamenx KEY KEY2;RW expire KEY 9
        RW pexpire KEY 9;RW expireat KEY 9;RW pexpireat KEY 9;RW persist KEY;RW hset KEY f v;RW hmset KEY f v;RW hsetnx KEY f v
        RW hdel KEY f;RW hincrby KEY f 1;RW hincrbyfloat KEY f 1;RW sadd KEY m;RW srem KEY m;RW spop KEY
        R sunion KEY KEY2;R sinter KEY;R sdiff KEY KEY2;R memory usage KEY
        RW sunionstore KEY KEY2;RW sinterstore KEY KEY2;RW sdiffstore KEY KEY2
        RW eval return 1 KEY;R eval_ro return 1 KEY;RW evalsha SHA 1 KEY;R evalsha_ro SHA 1 KEY
        R watch KEY;R scan 0 match KEY*;R keys KEY*;A script flush""";

    /** They need their permissions for a whole database, which no user of the matrix has. */
    private static final List<String> OF_DATABASES = List.of("dbsize", "flushdb", "flushall", "keys *", "scan 0");

    private static final List<String> OF_ANY_USER = List.of(
            "ping",
            "echo x",
            "time",
            "info",
            "command count",
            "config get save",
            "client id",
            "select 0",
            "unwatch",
            "exec",
            "discard",
            "script load return",
            "script exists x",
            "multi",
            "reset");

    private final Map<String, Token> tokens =
            new TreeMap<>(Map.of("R", Token.generate(), "W", Token.generate(), "RW", Token.generate()));
    private Path volume;
    private ThreeNodes nodes;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        volume = directory.resolve("security");
        TestVolumes.write(TestVolumes.volume(CA, PeerTlsStage.ACCEPT, ClientAuthMode.DISABLED), volume);
        nodes = new ThreeNodes(
                directory,
                "127.43.20",
                Map.of(
                        "KV_RESP_PORT",
                        "6379",
                        "KV_RESP_ALLOW_FLUSH_ALL",
                        "true",
                        "KV_RESP_SPLIT_LARGE_TRANSACTIONS",
                        "true",
                        "KV_SECURITY_DIR",
                        volume.toString()));
        nodes.startAll();
        nodes.pushFirstRing("LastWriterWins");
        try (Connection plain = connect(false)) {
            assertThat(send(plain, "auth anything")).as("with Disabled").isEqualTo("OK");
        }
    }

    @BeforeEach
    void requireTokens() throws IOException {
        mount(Set.of());
        String warm =
                IntStream.range(0, 32).mapToObj(i -> " shop/warm" + i + " v").collect(Collectors.joining());
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            try (Connection client = login("RW")) {
                assertThat(send(client, "mset" + warm)).isEqualTo("OK");
            }
        });
    }

    private void mount(Set<String> demoted) throws IOException {
        mount(demoted, tokens.keySet());
    }

    /** @param demoted these users lose Write; the user W loses its rule */
    private void mount(Set<String> demoted, Set<String> withScripts) throws IOException {
        AccessRule[] rules = tokens.keySet().stream()
                .filter(user -> !(user.equals("W") && demoted.contains(user)))
                .map(user -> AccessRule.newBuilder()
                        .setUser(user.toLowerCase(Locale.ROOT))
                        .addTokenSha256(tokens.get(user).sha256())
                        .addPrefixes("shop/")
                        .addAllAllow(withScripts.contains(user) ? List.of(Permission.SCRIPT) : List.of())
                        .addAllAllow(Stream.of(Permission.READ, Permission.WRITE)
                                .filter(each -> (demoted.contains(user) ? "R" : user)
                                        .contains(each.name().substring(0, 1)))
                                .toList())
                        .build())
                .toArray(AccessRule[]::new);
        SecurityVolume next = TestVolumes.volume(CA, PeerTlsStage.STRICT, ClientAuthMode.REQUIRED, rules);
        TestVolumes.write(next, volume);
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            for (int node = 0; node < 3; node++) {
                assertThat(URI.create("http://" + nodes.address(node) + ":8080/metrics")
                                .toURL()
                                .openStream())
                        .asString(UTF_8)
                        .contains("kvstore_security_revision "
                                + (double) next.settings().getRevision() + "\n");
            }
        });
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    @SuppressWarnings("deprecation")
    private Connection connect(boolean tls) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {TlsManagers.trustManager(List.of(CA.certificate()))}, null);
        return new Connection(
                new HostAndPort(nodes.address(0), 6379),
                DefaultJedisClientConfig.builder()
                        .serverDefaultProtocol()
                        .timeoutMillis(30_000)
                        .ssl(tls)
                        .sslSocketFactory(context.getSocketFactory())
                        .sslParameters(new javax.net.ssl.SSLParameters())
                        .build());
    }

    private Connection login(String user) throws GeneralSecurityException {
        Connection client = connect(true);
        assertThat(send(client, "auth ignored " + tokens.get(user).reveal())).isEqualTo("OK");
        return client;
    }

    /** Returns the text of a status or an error. */
    private static String send(Connection client, String line) {
        String[] words = line.split(" ", -1);
        client.sendCommand(() -> words[0].getBytes(UTF_8), Arrays.copyOfRange(words, 1, words.length));
        Object reply = client.getMany(1).getFirst();
        return reply instanceof Exception error
                ? error.getMessage()
                : reply instanceof byte[] text ? new String(text, UTF_8) : String.valueOf(reply);
    }

    private static List<String> rows() {
        return List.of(MATRIX.split("[;\n]"));
    }

    private static String command(String row, String prefix) {
        return row.split(" ", 2)[1]
                .replace("KEY", prefix + "k")
                .replace("SHA", Scripts.nameOf("return".getBytes(UTF_8)));
    }

    @Test
    void theMatrixHasEveryCommand() {
        assertThat(Stream.of(
                                rows().stream().map(row -> command(row, "")).toList(),
                                OF_DATABASES,
                                OF_ANY_USER,
                                List.of("auth", "hello", "quit"))
                        .flatMap(List::stream)
                        .map(line -> line.split(" ", 2)[0]))
                .containsOnly(
                        CommandTable.all().stream().map(RedisCommand::name).toArray(String[]::new));
    }

    @ParameterizedTest
    @CsvSource({"R,shop/", "W,shop/", "RW,shop/", "RW,other/"})
    void eachCommandNeedsItsPermissionsAloneInMultiAndInScripts(String user, String prefix) throws Exception {
        String held = prefix.equals("shop/") ? user : "";
        try (Connection client = login(user)) {
            send(client, "script load return");
            for (String row : rows()) {
                String command = command(row, prefix);
                boolean denied = !held.contains(row.split(" ", 2)[0]);
                assertThat(send(client, command).startsWith("NOPERM"))
                        .as("%s as %s", command, user)
                        .isEqualTo(denied);
                send(client, "unwatch");
                RedisCommand entry = CommandTable.find(command.split(" ", 2)[0].getBytes(UTF_8));
                if (entry.isPure()) {
                    send(client, "multi");
                    assertThat(send(client, command))
                            .as("%s in MULTI", command)
                            .startsWith(denied ? "NOPERM" : "QUEUED");
                    assertThat(send(client, "exec").startsWith("EXECABORT"))
                            .as(command)
                            .isEqualTo(denied);
                }
                if (entry.isPure() && !entry.isScript()) {
                    // The script declares no key. One that may write needs both permissions for each key that it uses.
                    boolean reads = row.startsWith("R ");
                    assertThat(send(client, (reads ? "eval_ro" : "eval") + " redis.pcall(unpack(ARGV)) 0 " + command)
                                    .startsWith("NOPERM"))
                            .as("%s in a script", command)
                            .isEqualTo(!held.contains(reads ? "R" : "RW"));
                }
            }
            OF_DATABASES.forEach(
                    command -> assertThat(send(client, command)).as(command).startsWith("NOPERM"));
            OF_ANY_USER.forEach(
                    command -> assertThat(send(client, command)).as(command).doesNotStartWith("NO"));
            assertThat(send(client, "ping")).as("after RESET").startsWith("NOAUTH");
        }
    }

    @Test
    void scriptsAndInfoRevealOrDeleteNoKeyOutsideTheRule() throws Exception {
        try (Connection client = login("RW")) {
            String many =
                    IntStream.range(0, 200).mapToObj(i -> " shop/warm" + i).collect(Collectors.joining());
            assertThat(send(client, "eval redis.pcall(unpack(ARGV)) 0 del" + many + " other/k"))
                    .startsWith("NOPERM");
            assertThat(send(client, "exists shop/warm0")).isEqualTo("1");
            assertThat(send(client, "eval_ro redis.pcall(unpack(ARGV)) 0 keys *"))
                    .startsWith("NOPERM");
            assertThat(send(client, "info keyspace")).isEqualTo("# Keyspace\r\n");

            assertThat(send(
                            client,
                            "eval return(redis.call('get',ARGV[1]))or(redis.call('get',ARGV[2])) 0 shop/warm0 other/k"))
                    .as("a key that only an incomplete run names")
                    .isEqualTo("v");
        }
    }

    @Test
    void scriptsAreGrantedAndRevokedOnOpenConnections() throws Exception {
        String increment = "eval return(redis.call('incr',KEYS[1])) 1 shop/scripted";
        mount(Set.of(), Set.of());
        try (Connection client = login("RW");
                Connection other = login("R")) {
            assertThat(send(client, increment)).startsWith("ERR").contains("permission Script", "spec.resp.scripts");

            mount(Set.of(), Set.of("RW"));
            assertThat(send(client, increment)).isEqualTo("1");
            assertThat(send(other, "eval_ro return 1 shop/scripted")).contains("scripts are disabled");
            send(client, "multi");
            assertThat(send(client, increment)).isEqualTo("QUEUED");

            mount(Set.of(), Set.of("R"));
            assertThat(send(client, "exec")).startsWith("NOPERM").contains("permission Script");
            Stream.of(increment, "evalsha 0 0", "script load return", "script exists x")
                    .forEach(command -> assertThat(send(client, command)).contains("scripts are disabled"));
            assertThat(send(client, "get shop/scripted")).isEqualTo("1");
        }
    }

    @Test
    void nothingRunsBeforeALoginOverTls() throws Exception {
        try (Connection tls = connect(true);
                Connection plain = connect(false)) {
            Stream.of(
                            rows().stream().map(row -> command(row, "shop/")).toList(),
                            OF_DATABASES,
                            OF_ANY_USER,
                            List.of("hello 3"))
                    .flatMap(List::stream)
                    .forEach(command ->
                            assertThat(send(tls, command)).as(command).startsWith("NOAUTH"));
            assertThat(send(tls, "auth " + Token.generate().reveal())).startsWith("WRONGPASS");
            assertThat(send(plain, "auth " + tokens.get("RW").reveal())).contains("rediss://");
            assertThat(send(plain, "get shop/k")).startsWith("NOAUTH");

            send(tls, "hello 2 auth default " + tokens.get("RW").reveal());
            assertThat(send(tls, "set shop/large " + "v".repeat(1 << 20))).isEqualTo("OK");
        }
    }

    @Test
    void changedRulesApplyAtExecAndARevokedConnectionEnds() throws Exception {
        try (Connection demoted = login("RW");
                Connection revoked = login("W")) {
            send(demoted, "multi");
            assertThat(send(demoted, "set shop/late v")).isEqualTo("QUEUED");
            mount(Set.of("RW", "W"));
            assertThat(send(demoted, "exec")).startsWith("NOPERM");
            assertThat(send(demoted, "exists shop/late")).isEqualTo("0");
            await().untilAsserted(() ->
                    assertThatThrownBy(() -> send(revoked, "ping")).isInstanceOf(JedisException.class));
        }
    }
}
