package io.kvcluster.e2e.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.e2e.cluster.NodeClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An nginx on a loopback port, with the configuration from the watch guide. Only the addresses are changed. */
record Nginx(Program program, URI uri) implements AutoCloseable {
    private static final Path GUIDE = Path.of("../docs/guides/watch.md");
    private static final Pattern BLOCK = Pattern.compile("(?s)```nginx\n(.*?)```");
    private static final String HOST = "127.0.0.1";

    /** Runs in one process, as the current user, with all of its files in the folder. Compression is enabled as in Debian's default. */
    private static final String MAIN = """
            daemon off;
            master_process off;
            pid nginx.pid;
            error_log stderr;
            events {}
            http {
                access_log off;
                gzip on;
                client_body_temp_path body;
                proxy_temp_path proxy;
                fastcgi_temp_path fastcgi;
                uwsgi_temp_path uwsgi;
                scgi_temp_path scgi;
            %s
            }
            """;

    static Nginx start(Path folder, List<NodeClient> nodes) throws IOException {
        int port = freePort();
        Matcher documented = BLOCK.matcher(Files.readString(GUIDE));
        assertThat(documented.find()).as("%s has an nginx block", GUIDE).isTrue();
        String fragment = replace(documented.group(1), "listen 80;", "listen " + HOST + ":" + port + ";");
        for (int i = 0; i < nodes.size(); i++) {
            fragment = replace(
                    fragment,
                    "node-" + i + ":8080",
                    nodes.get(i).address().http().getAuthority());
        }
        Path config = Files.writeString(folder.resolve("nginx.conf"), MAIN.formatted(fragment));
        Program program = new Program(
                folder,
                List.of(Program.binary("nginx"), "-e", "stderr", "-p", folder.toString(), "-c", config.toString()));
        await("nginx listens")
                .atMost(SseConsumer.TIMEOUT)
                .failFast(
                        () -> assertThat(program.isRunning()).as("%s", program).isTrue())
                .until(() -> accepts(port));
        return new Nginx(program, URI.create("http://" + HOST + ":" + port));
    }

    private static String replace(String fragment, String placeholder, String value) {
        assertThat(fragment).containsOnlyOnce(placeholder);
        return fragment.replace(placeholder, value);
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
            return socket.getLocalPort();
        }
    }

    private static boolean accepts(int port) {
        try (Socket socket = new Socket(HOST, port)) {
            return socket.isConnected();
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void close() {
        program.close();
    }
}
